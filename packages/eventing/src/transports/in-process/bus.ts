import { setTimeout as sleep } from 'node:timers/promises';
import { encodeEvent } from '../../core/codec.js';
import type { CloudEvent } from '../../core/event.js';
import {
  type ConsumerQueue,
  type DeadLetterStore,
  type EarlierFailures,
  type Envelope,
  EventBus,
  forcedHeader,
  type Receiver,
  RefusedEvent,
  type Subscription,
} from '../../core/ports.js';
import type { RabbitMqOptions } from '../rabbitmq/bus.js';
import { withoutData } from '../rabbitmq/encode.js';
import { type RoutedMessage, routedMessageOf } from '../routed-message.js';
import { announceChange, awaitService, isAwaited, type LocalService, nextChange, stopAwaiting } from './absences.js';
import { InProcessQueue, type QueueLengths } from './queue.js';
import { InProcessReceiver } from './receiver.js';

export type PatternsByConsumer = Readonly<Record<string, readonly string[]>>;

interface InProcessOptions extends Pick<RabbitMqOptions, 'encode' | 'onUnrouted' | 'onError'> {
  /** Default `ordermill`. */
  readonly namespace?: string;
  /** The service of `createEventing`. Undefined for a shop, whose services share a bus. */
  readonly service?: LocalService;
}

const restartMs = 2_000;

/** The queues of `createEventing`, by namespace. Instances of a service share them. */
const namespaces = new Map<string, Map<string, InProcessQueue>>();
/** The namespace of each shop, by its queues. Two shops in one process have the same names, and must not receive each other's events. */
const shops = new Map<Map<string, InProcessQueue>, string>();

/**
 * A connection to the bus of the process. It routes as RabbitMQ does, by exchange and routing key. An event is confirmed when every matching
 * service has handled or dead-lettered it. Until then it is only in memory, and after a crash the relay publishes it again from the log.
 */
export class InProcessEventBus extends EventBus {
  override readonly confirmsWhenHandled = true;
  readonly namespace: string;
  private readonly queues = new Map<string, InProcessQueue>();
  private readonly receivers = new Set<InProcessReceiver>();
  private readonly createdAt = performance.now();
  private readonly exchange: string;
  private readonly subscribed = new Set<string>();
  private isClosing = false;
  /** The last event of each subject that has not been published yet. */
  private readonly turns = new Map<string, Promise<unknown>>();
  /** Ends 2 s after a restart. Newer events wait too, so that the events of a subject keep their order. */
  private restarted: Promise<unknown> | undefined;

  constructor(
    private readonly deadLetters: DeadLetterStore,
    private readonly options: InProcessOptions = {},
  ) {
    super();
    const { namespace = 'ordermill', service } = options;
    this.namespace = namespace;
    this.exchange = `${namespace}.events`;
    if (!service) return;
    this.queues = namespaces.get(namespace) ?? this.queues;
    namespaces.set(namespace, this.queues);
    awaitService(service, Infinity);
  }

  /**
   * Events of one subject wait for each other, which keeps their order. If an event is refused, the events behind it are refused too.
   * Rejects when a matching service has no consumer left to handle the event.
   */
  override publish(event: CloudEvent, again = false): Promise<void> {
    return this.publishInTurn(withoutData(event), routedMessageOf(event, this.exchange, this.options.encode), again);
  }

  override async send(service: string, event: CloudEvent, again = false, isForced = false): Promise<void> {
    const forced = { exchange: '', routingKey: event.type, properties: { headers: { [forcedHeader]: true } } };
    await this.queueOf(service).put(encodeEvent(event), again, undefined, isForced ? forced : undefined);
  }

  override async waiting(service: string): Promise<number> {
    return this.queueOf(service).length;
  }

  override async findQueue(service: string): Promise<ConsumerQueue | undefined> {
    const queue = this.find(service);
    if (!queue) return undefined;
    const send: ConsumerQueue['send'] = ({ body, envelope }, _subject, again) => queue.put(body, again, undefined, envelope);
    return { ...queue.lengths, patterns: [...queue.patterns], send };
  }

  /** Delivers a message to one service only. Rejects when the service has never subscribed. */
  async deliver(service: string, body: Uint8Array, earlier?: EarlierFailures): Promise<void> {
    await this.queueOf(service).put(body, false, earlier);
  }

  /** Counts the messages that are waiting for a service, or for a retry. */
  lengthsOf(service: string): QueueLengths {
    return this.find(service)?.lengths ?? { waiting: 0, delayed: 0, consumers: 0 };
  }

  /** All consumers of a service must subscribe in the same tick, because publishers stop waiting for the service when the first one subscribes. */
  override subscribe(subscription: Subscription): Promise<Receiver> {
    const { service, onError } = this.options;
    const { service: consumer, patterns, exchange = this.exchange } = subscription;
    this.subscribed.add(consumer);
    if (service) stopAwaiting(({ name }) => name === service.name);
    else shops.set(this.queues, this.namespace);
    const queue = this.queues.get(consumer) ?? new InProcessQueue(consumer);
    this.queues.set(consumer, queue);
    queue.bind(patterns, exchange);
    const receiver = new InProcessReceiver(subscription, { queue, deadLetters: this.deadLetters, onError });
    this.receivers.add(receiver);
    return Promise.resolve(receiver);
  }

  /** The subscriptions that this bus passes events to. */
  listSubscriptions(): PatternsByConsumer {
    const subscriptions = new Map<string, readonly string[]>();
    for (const { service, patterns } of this.listQueues())
      subscriptions.set(service, [...(subscriptions.get(service) ?? []), ...patterns]);
    return Object.fromEntries(subscriptions);
  }

  /** Rejects publications that were not handled. Their relay publishes them again after its next start. */
  override async close(): Promise<void> {
    const { service } = this.options;
    this.isClosing = true;
    // Only the buses that exist now wait for this service to come back.
    if (service) awaitService(service, performance.now());
    announceChange();
    await Promise.all([...this.receivers].map((receiver) => receiver.drain()));
    if (!service) return void shops.delete(this.queues);
    for (const name of this.subscribed) if (this.lengthsOf(name).consumers === 0) this.queues.delete(name);
    // If its queues remain, another instance of the service handles its events, so publishers need not wait.
    const hasOtherInstance = this.subscribed.size > 0 && [...this.subscribed].every((name) => this.queues.has(name));
    if (hasOtherInstance) stopAwaiting((other) => other === service);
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
    if (matching.length === 0) this.options.onUnrouted?.(event);
    await Promise.all(matching.map((queue) => queue.put(body, again, undefined, envelope)));
  }

  private listQueues(): readonly InProcessQueue[] {
    const ofShops = this.listReachedShops().filter((queues) => shops.get(queues) === this.namespace);
    return [namespaces.get(this.namespace) ?? [], ...ofShops].flatMap((queues) => [...queues.values()]);
  }

  /** Through the bus of a shop, operators also reach the other services of its namespace. */
  private find(service: string): InProcessQueue | undefined {
    return this.queues.get(service) ?? namespaces.get(this.namespace)?.get(service);
  }

  private queueOf(service: string): InProcessQueue {
    const queue = this.find(service);
    if (!queue) throw new RangeError(`no service "${service}" has subscribed`);
    return queue;
  }

  /** A service of `createEventing` reaches every shop in the process, and a shop reaches only itself. */
  private listReachedShops(): readonly Map<string, InProcessQueue>[] {
    return this.options.service ? [...shops.keys()] : [this.queues];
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
