import { lastRelease } from '@ordermill/testbed';
import { erasureAfter, erasureOfReferences } from './erasure.js';
import { itUpdates, useServers } from './support.js';

describe('Erasure after an update', () => {
  useServers();

  itUpdates([erasureAfter(lastRelease), erasureOfReferences]);
});
