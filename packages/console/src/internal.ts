// For @ordermill/operations and its tests, which are released together with this package.
export { percentileOf } from './status/activity.js';
export { anyApplication, type Application, type Extend, type KnownEvent, type Sources } from './application.js';
export { DeadLetterActions } from './dead-letters/actions.js';
export { type DeadLetter, type DeadLetters, type LetterSelection, readLetters, serviceOf } from './dead-letters/dead-letters.js';
export { readRefusedEvents } from './consumers/held-events.js';
export { boundTo, isDiscarded, readHandled } from './journeys/deliveries.js';
export { LossChecker } from './lost-events/loss-checker.js';
export { resendLostEvents } from './lost-events/actions.js';
export { listLostEvents, readFindings } from './lost-events/findings.js';
export { readQueues } from './queues/queues.js';
export { RabbitMqDeadLetters } from './rabbitmq/dead-letters.js';
export { applyTopology, planTopology, type TopologyItem } from './rabbitmq/topology.js';
export { mountGuarded } from './http/read-only.js';
export { RedriveJobs } from './dead-letters/redrive-jobs.js';
export { countFailingEvents } from './retries/failing-handlers.js';
export { findRetries } from './retries/list.js';
export { openConsole } from './run.js';
export { ServiceDatabase } from './database/service-database.js';
