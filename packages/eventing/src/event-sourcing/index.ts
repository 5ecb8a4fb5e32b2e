export { decodeEnvelope, decodeEvent, encodeEvent, UnreadableMessage } from '../core/codec.js';
export {
  type Catalog,
  type CloudEvent,
  dataSchemaOf,
  defineInternalEvents,
  type DomainEvent,
  newId,
  ownerOf,
} from '../core/event.js';
export { InProcessEventBus } from '../transports/in-process/bus.js';
export { DeadLetterStore, EventBus, type Failure, Inbox, type Message, type Processor } from '../core/ports.js';
export { PostgresDeadLetterStore } from '../queue/dead-letters.js';
export {
  beginning,
  cursorAt,
  formatCursor,
  isComplete,
  isLater,
  isRead,
  type LogCursor,
  type LogPlace,
  parseCursor,
} from '../outbox/log-cursor.js';
export { LogTail } from '../outbox/log-tail.js';
export { Relay } from '../outbox/relay.js';
export type { FiredTimer } from '../consumers/event-sourced-timers.js';
export { byType, createProcessor, type Handlers } from '../engine/processor.js';
export { longestRetryMs } from '../engine/retry-delays.js';
export { defaultRetryPolicy } from '../engine/retry-policy.js';
export { RabbitMqEventBus } from '../transports/rabbitmq/bus.js';
export { formerServicesOf, namesOf, servicesOf, type Topology } from '../transports/rabbitmq/topology.js';
export { currentTrace } from '../core/tracing.js';
export { Database } from './database.js';
export { EventSourcedRepository, type Projected, type Projection, projectionOf } from './event-sourced-repository.js';
export { type IdempotentResult, IdempotentResponses } from './idempotent-responses.js';
export type { Migration } from './migrations.js';
export { firstEvents, readEvents, toDomainEvent, type StoredEvent } from './streams.js';
export type { StoredResponse, RepeatableRequest, TimerChange } from './transaction.js';
export { PostgresUnitOfWork } from './unit-of-work.js';
export { type Candidates, firstMebibyte, type Found, readPage, toViewRow, type ViewRow, viewTimes } from './views.js';
