import { olderReleases } from './dumps.js';
import { libraryUpdatesFrom } from './library-updates.js';
import { itUpdates, onRabbitmq, useServers } from './support.js';

// A dump has no messages of RabbitMQ, so these tests have to run each release.
describe('createEventing after an update from an older release', () => {
  useServers();

  for (const release of olderReleases) itUpdates(libraryUpdatesFrom(release).map(onRabbitmq));
});
