import { account } from './suites/account.js';
import { backOffice } from './suites/back-office.js';
import { backlog, held, timers } from './suites/backlog.js';
import { consume } from './suites/consume.js';
import { consumerSuites } from './suites/consumers.js';
import { fairness } from './suites/fairness.js';
import { firstStart } from './suites/first-start.js';
import { growth } from './suites/growth.js';
import { handle } from './suites/handle.js';
import { idle } from './suites/idle.js';
import { distant, drain, jobs } from './suites/jobs.js';
import { lifecycle } from './suites/lifecycle.js';
import { place } from './suites/place.js';
import { publish } from './suites/publish.js';
import { relay } from './suites/relay.js';
import { sagas } from './suites/sagas.js';
import { replicas, shop } from './suites/shop.js';
import { snapshot } from './suites/snapshot.js';
import { survivors } from './suites/survivors.js';
import { transaction } from './suites/transaction.js';
import { wake } from './suites/wake.js';

export { hasBlock, updateDocument } from './report.js';
export { runSuites } from './run.js';

export const suites = {
  ...consumerSuites,
  wake,
  snapshot,
  backlog,
  held,
  timers,
  fairness,
  jobs,
  drain,
  distant,
  survivors,
  shop,
  replicas,
  lifecycle,
  place,
  publish,
  consume,
  relay,
  transaction,
  handle,
  sagas,
  growth,
  account,
  'back-office': backOffice,
  idle,
  'first-start': firstStart,
};
