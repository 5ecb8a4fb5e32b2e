import { setTimeout as sleep } from 'node:timers/promises';
import type { CloudEvent } from '../../core/event.js';
import { type DeadLetterStore, type Envelope, RefusedEvent, type Receiver, type Subscription } from '../../core/ports.js';
import type { RabbitMqOptions } from '../rabbitmq/bus.js';
import { withoutData } from '../rabbitmq/encode.js';
import { type RoutedMessage, routedMessageOf } from '../routed-message.js';
import { announceChange, awaitService, isAwaited, type LocalService, nextChange, stopAwaiting } from './absences.js';
import { InProcessEventBus } from './bus.js';
import type { InProcessQueue } from './queue.js';

interface LocalOptions extends Pick<RabbitMqOptions, 'encode' | 'onUnrouted' | 'onError'> {
  readonly namespace: string;
  /** The service of `createEventing`. Undefined for a shop, whose services share a bus. */
  readonly service?: LocalService;
}

const restartMs = 2_000;

/** The queues of `createEventing`, by namespace. Instances of a service share them. */
const namespaces = new Map<string, Map<string, InProcessQueue>>();
/** The namespace of each shop, by its queues. Two shops in one process have the same names, and must not receive each other's events. */
const shops = new Map<Map<string, InProcessQueue>, string>();

/** A connection to the bus of the process. It routes as RabbitMQ does, by exchange and routing key. */
export class LocalBus extends InProcessEventBus {
  /** Tells the relay that an event stays unconfirmed while it waits for a handler or a retry. */
  readonly confirmsWhenHandled = true;
  private readonly createdAt = performance.now();
  private readonly exchange: string;
  private readonly subscribed = new Set<string>();
  private isClosing = false;
  /** The last event of each subject that has not been published yet. */
  private readonly turns = new Map<string, Promise<unknown>>();
  /** Ends 2 s after a restart. Newer events wait too, so that the events of a subject keep their order. */
  private restarted: Promise<unknown> | undefined;

  constructor(
    deadLetters: DeadLetterStore,
    private readonly local: LocalOptions,
  ) {
    super(deadLetters, local);
    const { namespace, service } = local;
    this.exchange = `${namespace}.events`;
    if (!service) return;
    this.queues = namespaces.get(namespace) ?? this.queues;
    namespaces.set(namespace, this.queues);
    awaitService(service, Infinity);
  }

  get namespace(): string {
    return this.local.namespace;
  }

  /** Events of one subject wait for each other, which keeps their order. If an event is refused, the events behind it are refused too. */
  override publish(event: CloudEvent, again = false): Promise<void> {
    return this.publishInTurn(withoutData(event), routedMessageOf(event, this.exchange, this.local.encode), again);
  }

  private async publishInTurn(event: CloudEvent, encoded: RoutedMessage | RefusedEvent, again: boolean): Promise<void> {
    const { subject } = event;
    const take = async (): Promise<RoutedMessage> => {
      if (encoded instanceof RefusedEvent) throw encoded;
      await this.untilPresent(event, encoded.envelope, again);
      return encoded;
    };
    const turn = this.turns.get(subject)?.then(take) ?? take();
    this.turns.set(subject, turn);
    let message: RoutedMessage;
    try {
      message = await turn;
    } finally {
      if (this.turns.get(subject) === turn) this.turns.delete(subject);
    }
    const { body, envelope } = message;
    const reached = [...namespaces.values(), ...this.listReachedShops()].flatMap((queues) => [...queues.values()]);
    const matching = reached.filter((queue) => queue.matches(envelope.routingKey, envelope.exchange));
    if (matching.length === 0) this.local.onUnrouted?.(event);
    await Promise.all(matching.map((queue) => queue.put(body, again, undefined, envelope)));
  }

  /** All consumers of a service must subscribe in the same tick, because publishers stop waiting for the service when the first one subscribes. */
  override subscribe(subscription: Subscription): Promise<Receiver> {
    const { service } = this.local;
    this.subscribed.add(subscription.service);
    if (service) stopAwaiting(({ name }) => name === service.name);
    else shops.set(this.queues, this.namespace);
    return super.subscribe({ exchange: this.exchange, ...subscription });
  }

  override async close(): Promise<void> {
    const { service } = this.local;
    this.isClosing = true;
    // Only the buses that exist now wait for this service to come back.
    if (service) awaitService(service, performance.now());
    announceChange();
    await super.close();
    if (!service) return void shops.delete(this.queues);
    for (const name of this.subscribed) this.forget(name);
    // If its queues remain, another instance of the service handles its events, so publishers need not wait.
    const hasOtherInstance = this.subscribed.size > 0 && [...this.subscribed].every((name) => this.queues.has(name));
    if (hasOtherInstance) stopAwaiting((other) => other === service);
  }

  protected override listQueues(): readonly InProcessQueue[] {
    const ofShops = this.listReachedShops().filter((queues) => shops.get(queues) === this.namespace);
    return [namespaces.get(this.namespace) ?? [], ...ofShops].flatMap((queues) => [...queues.values()]);
  }

  /** Through the bus of a shop, operators also reach the other services of its namespace. */
  protected override find(service: string): InProcessQueue | undefined {
    return super.find(service) ?? namespaces.get(this.local.namespace)?.get(service);
  }

  /** A service of `createEventing` reaches every shop in the process, and a shop reaches only itself. */
  private listReachedShops(): readonly Map<string, InProcessQueue>[] {
    return this.local.service ? [...shops.keys()] : [this.queues];
  }

  /** Waits for services that handle the event and are starting or stopping. */
  private async untilPresent(event: CloudEvent, { exchange, routingKey }: Envelope, again: boolean): Promise<void> {
    // After a restart, waits up to 2 seconds before it publishes old events, so that services that are created a little later receive them too.
    const isOld = again && Date.parse(event.time) < performance.timeOrigin + this.createdAt;
    if (isOld) this.restarted ??= sleep(Math.max(0, this.createdAt + restartMs - performance.now()));
    await this.restarted;
    while (!this.isClosing && isAwaited(exchange, routingKey, this.createdAt)) await nextChange();
    if (this.isClosing) throw new Error('the bus is closed');
  }
}
