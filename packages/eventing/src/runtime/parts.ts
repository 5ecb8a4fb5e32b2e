import type { Timers } from '../consumers/event-sourced-timers.js';
import type { RunningConsumer } from '../consumers/running-consumer.js';
import type { ConsumerContext, ConsumerExtension } from '../consumers/sources.js';
import type { Labels, Reading } from '../core/metrics.js';
import type { EventBus, RetryPolicy } from '../core/ports.js';
import type { ServiceLog } from '../outbox/log.js';
import type { Relay } from '../outbox/relay.js';
import type { Expiry } from '../outbox/retention.js';
import type { ClaimLoop } from '../queue/claim-loop.js';
import type { QueueTable } from '../queue/table.js';
import type { PostgresBus } from '../transports/postgres/bus.js';

/** What a feature can use of its service. */
export interface RuntimeContext {
  readonly log: ServiceLog;
  readonly namespace: string;
  /** Undefined when all queues are in the database. */
  readonly bus: EventBus | undefined;
  /** Fills the queues in the database. */
  readonly tables: PostgresBus | undefined;
  readonly loop: ClaimLoop;
  /** How far tests have moved the time. */
  readonly offsetMs: () => number;
  /** The id of this instance in eventing.instances, which is also its relay's name in the lease. */
  readonly instanceId: string;
}

/** What a feature adds to the runtime. Every member is optional. */
export interface Part {
  /** Tables with waiting work. `status()`, `idle()` and `advance` cover them. */
  readonly queueTables?: readonly QueueTable[];
  /** For `advance`: a statement that makes its other stored times earlier. */
  readonly moveTimes?: QueueTable['moveTimes'];
  /** Rows that retention deletes. */
  readonly expiries?: readonly Expiry[];
  /** Called once for each consumer. */
  extend?(consumer: ConsumerContext): ConsumerExtension | undefined;
  /** The names that this instance declares for a consumer. They are stored in eventing.instances. */
  namesOf?(consumer: string): readonly string[];
  /** Stores its settings before the service starts. */
  register?(): Promise<void>;
  /** Called after every heartbeat, so that stored settings can follow the instances that are alive. */
  onHeartbeat?(): Promise<void>;
  readGauges?(labelsOf: (consumer: string) => Labels): Promise<readonly Reading[]>;
  start?(): void;
  drain?(): Promise<void>;
}

/** Registers a feature, such as schedules, with a runtime. */
export type Feature = (context: RuntimeContext) => Part;

/** The parts of a service that hold its work. */
export interface ServiceParts extends RuntimeContext {
  readonly policy: RetryPolicy;
  readonly relay: Relay;
  readonly consumers: readonly RunningConsumer[];
  readonly timers: Timers | undefined;
  readonly queueTables: readonly QueueTable[];
  readonly parts: readonly Part[];
}
