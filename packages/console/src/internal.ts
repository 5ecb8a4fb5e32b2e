// For @ordermill/operations and its tests, which are released together with this package.
// A released export stays forever, so add only what that package needs.
export { percentileOf } from './activity.js';
export { anyApplication, type Application, type Extend, type KnownEvent, type Sources } from './application.js';
export { DeadLetterActions } from './dead-letter-actions.js';
export { type DeadLetter, type DeadLetters, type LetterSelection, readLetters, serviceOf } from './dead-letters.js';
export { readRefusedEvents } from './held-events.js';
export { boundTo, isDiscarded, readHandled } from './journey.js';
// `Accounts` is the name under which 0.7.0 exported it.
export { LossChecker, LossChecker as Accounts } from './lost-events/loss-checker.js';
export { resendLostEvents } from './lost-events/actions.js';
export { listLostEvents, readFindings } from './lost-events/findings.js';
export { readQueues } from './queues.js';
export { RabbitMqDeadLetters } from './rabbitmq/dead-letters.js';
export { applyTopology, planTopology, type TopologyItem } from './rabbitmq/topology.js';
export { mountGuarded } from './read-only.js';
export { RedriveJobs } from './redrive-jobs.js';
export { namespaceOf, openConsole, readFlags, usageOf } from './run.js';
export { ServiceDatabase } from './service-database.js';
