export { type DatabaseClient, type Loan, type Statement, TransactionRequiredError } from './core/database-client.js';
export type { ConnectionEvents, OwnConnection, Queryable, TransactionOptions } from './core/database-client.js';
export type { ErrorContext } from './core/errors.js';
export type { CloudEvent, Extensions, VersionedSchema } from './core/event.js';
export type { ExtensionValue, ExtensionValues, NewExtensions, WithExtensions } from './core/extensions.js';
export { createEventing, Eventing, type StrictEventing } from './eventing.js';
export type { Middleware, MiddlewareCall } from './engine/middleware.js';
export type {
  DataToPublish,
  EventToPublish,
  NewEvent,
  NewRepeatingTimer,
  NewTimer,
  NewTimerIn,
  TimerToSchedule,
} from './consumers/new-events.js';
export type { EraseFilter } from './features/jobs/erase-filter.js';
export type { EraseResult } from './features/jobs/erase.js';
export type { JobId, JobQuery, JobStatus, JobStatusOf } from './features/jobs/results.js';
export type { EventingStatus } from './runtime/status.js';
export type {
  EventOf,
  KnownPattern,
  NewEventOf,
  NewTimerOf,
  PatternMatches,
  StrictConsumer,
  StrictConsumerWithoutTransaction,
  TypesOf,
} from './consumers/strict.js';
export { PermanentError } from './engine/failures.js';
export { RetryAfter, type RetryAfterOptions } from './engine/retry-after.js';
export type { ReplayOptions, ReplayResult } from './features/replays/replay.js';
export type { PauseOptions } from './postgres/pauses.js';
export type { MessageProperties, Problem } from './core/ports.js';
export type {
  BatchContext,
  ConsumerOptions,
  ContextWithoutTransaction,
  CronEvent,
  CronOptions,
  DataToHandle,
  DeadLetterContext,
  DeadLetterHandler,
  DecodedEvent,
  EventConsumer,
  EventConsumerWithoutTransaction,
  EventSchemas,
  EventToHandle,
  GroupOptions,
  HandlerContext,
  HandlingOptions,
  JobContext,
  RateLimit,
  ReceivedMessage,
  RetryOptions,
  SchemaOf,
  Schemas,
} from './engine/consumer-types.js';
export type { EventingOptions, StopOptions, Subscribers } from './runtime/options.js';
export { matchesTopic } from './core/topics.js';
export type { EncodedMessage } from './transports/rabbitmq/encode.js';
export {
  type InputOf,
  InvalidValue,
  type OutputOf,
  type Schema,
  type SchemaIssue,
  type SchemaResult,
} from './core/validation.js';
export type {
  BeginSaga,
  EndedSaga,
  RunningSaga,
  Saga,
  SagaContext,
  SagaListOptions,
  SagaOptions,
  SagaPage,
  SagaStatus,
  SagaTypes,
  StateToRead,
  StateToStore,
  StrictSaga,
} from './features/sagas/saga.js';
