// With queues in memory, the instance that relays passes an event only to the subscriptions of its own process. So it may relay
// only while it has every subscription of every live instance. If no instance has them all, the events wait in the log.
//
// Services can have separate databases, so each instance also stores the subscriptions of the other services in its process. They
// are in the JSON column `schedules` of eventing.instances, under a key that no consumer can have as its name.
import { queryJson } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';
import { matchesTopic } from '../core/topics.js';
import type { LogPage } from '../outbox/log.js';
import { heartbeatMs, isAlive, thisProcess } from '../postgres/instances.js';
import type { Parameter } from '../postgres/sql.js';
import { InProcessEventBus, type PatternsByConsumer } from '../transports/in-process/bus.js';
import type { RuntimeContext } from './parts.js';
import { reachesLessThan } from './precedence.js';

interface OtherInstance {
  readonly id: string;
  readonly service: string;
  readonly hasBroker: boolean;
  readonly subscriptions: PatternsByConsumer;
}

interface Subscription {
  readonly consumer: string;
  readonly pattern: string;
}

const key = 'status: subscriptions';

/** An instance that waits reads the others every second, so a longer gap means that the database was down. */
const outageMs = 5_000;
const maxNamed = 10;

/** What the other services of this process subscribe to, for this instance's row. Empty unless the queues are in memory. */
export const describeNeighbours = ({ bus }: Pick<RuntimeContext, 'bus'>, ownConsumers: readonly string[]): object => {
  if (!(bus instanceof InProcessEventBus)) return {};
  const others = Object.entries(bus.listSubscriptions()).filter(([consumer]) => !ownConsumers.includes(consumer));
  return { [key]: Object.fromEntries(others) };
};

/** Knows whether the bus in memory reaches all subscriptions that this service's events are meant for. */
export class Coverage {
  private others: readonly OtherInstance[] = [];
  /** The revision that `others` was read for. */
  private readFor: string | undefined;
  /** The types of the events that had to wait. */
  private readonly heldTypes = new Set<string>();
  /** These two times are by the clock of `performance.now()`. */
  private readAt = Infinity;
  private outageGraceEndsAt = 0;

  constructor(
    private readonly context: Pick<RuntimeContext, 'log' | 'namespace'>,
    private readonly bus: InProcessEventBus,
    private readonly instanceId: () => string,
    /** How many of the shop's built-in services run in this process. */
    private readonly builtInServices: number,
  ) {}

  /** SQL: a text that changes whenever another instance starts, writes its row or ends. Reading it with each page saves a round trip. */
  readonly revision = (parameter: Parameter): string =>
    `(select coalesce(string_agg(xmin::text, ' '), '') from eventing.instances where ${isAlive} and ${isOther(
      parameter(this.context.namespace),
      parameter(this.instanceId()),
      parameter(thisProcess),
    )})`;

  /** Whether the other instances are the same as when they were last read. `page.beside` is the value of `revision`. */
  isCurrent(page: LogPage | undefined): boolean {
    return page !== undefined && page.beside === this.readFor;
  }

  /** Call it with the page that is about to be published, or without one before taking the lease. */
  async mayPublish(page?: LogPage): Promise<boolean> {
    if (!this.isCurrent(page)) {
      await this.refresh();
      this.readFor = page?.beside;
    }
    if (this.others.length === 0) return true;
    const own = this.bus.listSubscriptions();
    const missing = this.others.flatMap(({ subscriptions }) => listMissing(subscriptions, own));
    if (missing.length === 0) return true;
    for (const { event } of page?.entries ?? [])
      if (missing.some(({ pattern }) => matchesTopic(pattern, event.type))) this.heldTypes.add(event.type);
    return this.listBlocking(own).length === 0;
  }

  /** As of the last `refresh`. Reports nothing if another instance can relay. */
  problems(): readonly Problem[] {
    const { service } = this.context.log;
    const own = this.bus.listSubscriptions();
    const missing = this.listBlocking(own);
    const canRelay = (other: OtherInstance): boolean =>
      other.hasBroker ||
      (this.listBlocking(other.subscriptions).length === 0 && listMissing(own, other.subscriptions).length === 0);
    if (missing.length === 0 || this.others.some((other) => other.service === service && canRelay(other))) return [];
    const names = [...new Set(missing.map(({ consumer, pattern }) => `${pattern} in ${consumer}`))].slice(0, maxNamed);
    const message = `The events of ${service} wait in its log, because its queues are in memory and none of its processes has all handlers. This process lacks: ${names.join(', ')}. Finish the deploy, or set broker: 'postgres' in all processes. A shop needs AMQP_URL instead.`;
    return [{ code: 'handler_missing', message }];
  }

  async refresh(): Promise<void> {
    const { log, namespace } = this.context;
    // After an outage every instance looks ended, so those that were live get the time to write another heartbeat.
    if (performance.now() - this.readAt > outageMs && this.listBlocking(this.bus.listSubscriptions()).length > 0)
      this.outageGraceEndsAt = performance.now() + 2 * heartbeatMs;
    const awaited = performance.now() < this.outageGraceEndsAt ? this.others.map(({ id }) => id) : [];
    this.others = await queryJson<OtherInstance>(log.database, {
      name: 'read-other-instances',
      text: readOthers,
      values: [namespace, this.instanceId(), thisProcess, JSON.stringify(awaited), String(this.builtInServices)],
    });
    this.readAt = performance.now();
    this.readFor = undefined;
  }

  /**
   * The subscriptions of other instances that are missing in `present`. Those of another service count only if an event has matched
   * them, so that unrelated services can share a database.
   */
  private listBlocking(present: PatternsByConsumer): readonly Subscription[] {
    const isHeld = ({ pattern }: Subscription): boolean => [...this.heldTypes].some((type) => matchesTopic(pattern, type));
    return this.others.flatMap(({ service, subscriptions }) => {
      const missing = listMissing(subscriptions, present);
      return service === this.context.log.service ? missing : missing.filter(isHeld);
    });
  }
}

const listMissing = (wanted: PatternsByConsumer, present: PatternsByConsumer): readonly Subscription[] =>
  Object.entries(wanted).flatMap(([consumer, patterns]) => {
    const own = Object.hasOwn(present, consumer) ? (present[consumer] ?? []) : [];
    return patterns.filter((pattern) => !own.some((one) => includes(one, pattern))).map((pattern) => ({ consumer, pattern }));
  });

/** Whether `wide` matches every type that `narrow` matches. In doubt it says no, which only makes events wait. */
const includes = (wide: string, narrow: string): boolean =>
  wide === narrow || wide === '#' || (!narrow.includes('#') && matchesTopic(wide, narrow));

/** SQL. Services of `createEventing` with queues in this process's memory are left out, because every bus in memory reaches them. */
const isOther = (namespace: string, instanceId: string, process: string): string =>
  `namespace = ${namespace}::text and id <> ${instanceId}::text and (process, transport) <> (${process}::text, 'process')`;

/** An embedded service that leaves its work to this shop is left out, so that it cannot stop the shop. Its own error names the remedy. */
const readOthers = `
  select json_build_object('id', id, 'service', service,
    'hasBroker', transport in ('postgres', 'rabbitmq') or (transport = 'own' and schedules -> '${key}' is null),
    'subscriptions', coalesce(schedules -> '${key}', '{}') || consumers)::text as instance
  from eventing.instances
  where ${isOther('$1', '$2', '$3')} and (${isAlive} or id in (select json_array_elements_text($4::text::json)))
    and not ${reachesLessThan('$5::text::integer')}`;
