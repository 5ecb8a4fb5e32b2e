export { type DatabaseClient, type Loan, type Statement, TransactionRequiredError } from './core/database-client.js';
export type { ConnectionEvents, OwnConnection } from './core/database-client.js';
export type { CloudEvent } from './core/event.js';
export { createEventing, Eventing, type EventingStatus, type NewEvent, type NewTimer, type NewTimerIn } from './eventing.js';
export type { EventToPublish } from './eventing.js';
export { PermanentError } from './handling/retries.js';
export { RetryAfter, type RetryAfterOptions } from './handling/retry-after.js';
export type { PauseOptions } from './postgres/pauses.js';
export type { MessageProperties, Problem } from './core/ports.js';
export type {
  BatchContext,
  ConsumerOptions,
  ContextWithoutTransaction,
  CronEvent,
  CronOptions,
  DecodedEvent,
  EventConsumer,
  EventConsumerWithoutTransaction,
  EventSchemas,
  EventToHandle,
  HandlerContext,
  HandlingOptions,
  RateLimit,
  ReceivedMessage,
  RetryOptions,
} from './consumer.js';
export type { EventingOptions, StopOptions, Subscribers } from './options.js';
export type { EncodedMessage } from './transports/rabbitmq/encode.js';
export { InvalidValue, type Schema } from './core/validation.js';
export * from './deprecated.js';
