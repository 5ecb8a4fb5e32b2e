// The entry `@ordermill/contracts/library`: the console's routes and the shared HTTP types. It loads none of the shop's events and routes.
export * from './console/consumers.js';
export * from './console/controls.js';
export * from './console/dead-letters.js';
export * from './console/jobs.js';
export * from './console/journeys.js';
export * from './console/judge-status.js';
export * from './console/lost-events.js';
export * from './console/replays.js';
export * from './console/retries.js';
export * from './console/sagas.js';
export * from './console/status.js';
export * from './console/system.js';
export * from './fields.js';
export { type EventEnvelope, type HistoryEntry, longestHistory, toHistoryEntry } from './history.js';
export * from './operation.js';
export * from './order.js';
export * from './problems.js';
