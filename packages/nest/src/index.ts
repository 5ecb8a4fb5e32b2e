export { Consumer, Handle, HandleBatch, HandleDeadLetter, Recurring } from './decorators.js';
export { EventingHealthIndicator, type EventingHealth } from './health.js';
export { EventingModule, type EventingModuleAsyncOptions, type EventingModuleOptions } from './module.js';
