import { lastRelease } from '@ordermill/testbed';
import { releasesOf } from './dumps.js';
import { invoices } from './library-scenarios.js';
import { libraryUpdatesFrom } from './library-updates.js';
import { itUpdates, onRabbitmq, useServers } from './support.js';

describe('createEventing after an update from an older release', () => {
  useServers();

  for (const release of releasesOf(invoices)) if (release !== lastRelease) itUpdates(libraryUpdatesFrom(release).map(onRabbitmq));
});
