// For @ordermill/operations and its tests, which are released together with this package.
export { anyApplication, type Application, type Extend, type KnownEvent, type Sources } from './application.js';
export { type DeadLetter, readLetters, serviceOf } from './dead-letters/dead-letters.js';
export { readRefusedEvents } from './consumers/held-events.js';
export { boundTo, isDiscarded, readHandled } from './journeys/deliveries.js';
export { LossChecker } from './lost-events/loss-checker.js';
export { resendLostEvents } from './lost-events/actions.js';
export { listLostEvents, readFindings } from './lost-events/findings.js';
export { readQueues } from './queues/queues.js';
export { applyTopology, planTopology, type TopologyItem } from './rabbitmq/topology.js';
export { mountGuarded } from './http/read-only.js';
export { countFailingEvents } from './retries/failing-handlers.js';
export { findRetries } from './retries/list.js';
export { openConsole } from './run.js';
export { ServiceDatabase } from './database/service-database.js';
export { InProcessBroker } from './queues/in-process.js';
