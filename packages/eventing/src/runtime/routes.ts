// To find lost events, the console must know since when a consumer has been able to receive a publisher's events. This records
// both ends of that route: how the service publishes, and the patterns that its consumers have bound. A restart leaves `since` as
// it is, and a change of the namespace or the transport sets it again.
import type { RunningConsumer } from '../consumers/running-consumer.js';
import type { EventBus } from '../core/ports.js';
import { isAlive } from '../postgres/instances.js';
import { InProcessEventBus } from '../transports/in-process/bus.js';
import type { Part, RuntimeContext } from './parts.js';
import type { Precedence } from './precedence.js';
import { isBound } from './presence.js';

interface RoutesOptions extends Pick<RuntimeContext, 'log' | 'namespace' | 'bus'> {
  readonly hasEncode: boolean;
  readonly consumers: readonly RunningConsumer[];
  /** While this instance yields, nothing is recorded, because the events take the routes of another instance. */
  readonly precedence: Precedence;
  readonly onError: (error: unknown) => void;
}

/** With `custom`, the log does not tell where an event goes, or under which id it arrives. */
type Transport = 'rabbitmq' | 'postgres' | 'process' | 'custom';

const pollMs = 50;

export class Routes implements Part {
  private isRecorded = false;
  private waiting: NodeJS.Timeout | undefined;
  private recording: Promise<void> | undefined;

  constructor(private readonly options: RoutesOptions) {}

  /** A failure does not stop the start, because every heartbeat tries again. */
  register(): Promise<void> {
    return this.record().catch(this.options.onError);
  }

  /**
   * A service can start before its queues are bound. The routes are then recorded as soon as they are bound, without waiting for
   * a heartbeat.
   */
  start(): void {
    if (this.isRecorded) return;
    this.waiting ??= setInterval(() => {
      if (!isBound(this.options.bus, this.options.consumers)) return;
      clearInterval(this.waiting);
      this.recording = this.register();
    }, pollMs).unref();
  }

  onHeartbeat(): Promise<void> {
    return this.record();
  }

  async drain(): Promise<void> {
    clearInterval(this.waiting);
    await this.recording;
  }

  private async record(): Promise<void> {
    const { log, namespace, bus, hasEncode, consumers, precedence } = this.options;
    if (precedence.isYielding) return;
    const areBound = isBound(bus, consumers);
    const bindings = consumers.flatMap(({ definition }) => {
      const { name, patterns, policy, hasDecode, exchange = `${namespace}.events` } = definition;
      const transport = hasDecode || exchange !== `${namespace}.events` ? 'custom' : transportOf(bus);
      return [...new Set(patterns)].map((pattern) => ({ consumer: name, pattern, transport, delays: policy.delays }));
    });
    await log.database.query({
      text: recordRoutes,
      values: [log.service, namespace, hasEncode ? 'custom' : transportOf(bus), JSON.stringify(areBound ? bindings : [])],
    });
    this.isRecorded ||= areBound;
  }
}

const transportOf = (bus: EventBus | undefined): Transport => {
  if (!bus) return 'postgres';
  return bus instanceof InProcessEventBus ? 'process' : 'rabbitmq';
};

/**
 * Touches only rows that are outdated, so a heartbeat usually writes nothing. A pattern ends when no running instance has it any more. `delays`
 * keeps earlier delays, because their retry queues can still hold messages.
 */
const recordRoutes = `
  with declared as (
    select * from json_to_recordset($4::text::json) as declared (consumer text, pattern text, transport text, delays jsonb)),
  bound as (
    insert into eventing.bindings as known (consumer, pattern, namespace, transport, delays)
    select consumer, pattern, $2::text, transport, delays from declared
    where not exists (
      select from eventing.bindings
      where consumer = declared.consumer and pattern = declared.pattern and namespace = $2::text and transport = declared.transport
        and delays @> declared.delays)
    order by consumer, pattern
    on conflict (consumer, pattern) do update
    set namespace = excluded.namespace, transport = excluded.transport,
      delays = case when known.delays @> excluded.delays then known.delays else known.delays || excluded.delays end,
      since = case when (known.namespace, known.transport) = (excluded.namespace, excluded.transport) then known.since else now() end),
  ended as (
    delete from eventing.bindings
    where consumer in (select consumer from declared) and (consumer, pattern) not in (select consumer, pattern from declared)
      and not exists (select from eventing.instances where consumers -> bindings.consumer @> to_jsonb(bindings.pattern) and ${isAlive}))
  insert into eventing.publishers (service, namespace, transport)
  select $1::text, $2::text, $3::text
  where not exists (select from eventing.publishers where service = $1::text and namespace = $2::text and transport = $3::text)
  on conflict (service) do update set namespace = excluded.namespace, transport = excluded.transport, since = now()`;
