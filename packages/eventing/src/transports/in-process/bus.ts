import { AsyncResource } from 'node:async_hooks';
import { setMaxListeners } from 'node:events';
import { pauseBefore, pausedFor } from '../../core/background.js';
import { encodeEvent } from '../../core/codec.js';
import type { CloudEvent } from '../../core/event.js';
import {
  type ConsumerQueue,
  type DeadLetterStore,
  type EarlierFailures,
  EventBus,
  type Failure,
  type Message,
  type Outcome,
  type Problem,
  type Receiver,
  type Retry,
  type Subscription,
  forcedHeader,
} from '../../core/ports.js';
import { attemptsAfter } from '../../engine/attempt-counts.js';
import { RefusedCopies } from '../../engine/refused-copies.js';
import { withRootCause } from '../../queue/stored-messages.js';
import { type Delivery, InProcessQueue, type QueueLengths, type QueueListener } from './queue.js';

interface InProcessOptions {
  /** Called when a dead letter cannot be stored yet, and when a processor rejects. */
  readonly onError?: (error: unknown) => void;
}

export type PatternsByConsumer = Readonly<Record<string, readonly string[]>>;

/**
 * The bus within one process. An event is confirmed when every matching service has handled or dead-lettered it. Until then it is only in memory,
 * and after a crash the relay publishes it again from the log. Services must subscribe before the first event is published.
 */
export class InProcessEventBus extends EventBus {
  protected queues = new Map<string, InProcessQueue>();
  private readonly consumers = new Set<InProcessReceiver>();

  constructor(
    private readonly deadLetters: DeadLetterStore,
    private readonly options: InProcessOptions = {},
  ) {
    super();
  }

  /** Rejects when a matching service has no consumer left to handle the event. */
  override async publish(event: CloudEvent, again = false): Promise<void> {
    const body = encodeEvent(event);
    const matching = [...this.queues.values()].filter((queue) => queue.matches(event.type));
    await Promise.all(matching.map((queue) => queue.put(body, again)));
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

  override subscribe(subscription: Subscription): Promise<Receiver> {
    const { service, patterns, exchange } = subscription;
    const queue = this.queues.get(service) ?? new InProcessQueue(service);
    this.queues.set(service, queue);
    queue.bind(patterns, exchange);
    const consumer = new InProcessReceiver(subscription, { queue, deadLetters: this.deadLetters, ...this.options });
    this.consumers.add(consumer);
    return Promise.resolve(consumer);
  }

  /** The subscriptions that this bus passes events to. */
  listSubscriptions(): PatternsByConsumer {
    const subscriptions = new Map<string, readonly string[]>();
    for (const { service, patterns } of this.listQueues())
      subscriptions.set(service, [...(subscriptions.get(service) ?? []), ...patterns]);
    return Object.fromEntries(subscriptions);
  }

  /** Removes the queue of a service that has no consumer left. */
  forget(service: string): void {
    if (this.lengthsOf(service).consumers === 0) this.queues.delete(service);
  }

  /** Rejects publications that were not handled. Their relay publishes them again after its next start. */
  override async close(): Promise<void> {
    await Promise.all([...this.consumers].map((consumer) => consumer.drain()));
  }

  protected listQueues(): readonly InProcessQueue[] {
    return [...this.queues.values()];
  }

  protected find(service: string): InProcessQueue | undefined {
    return this.queues.get(service);
  }

  private queueOf(service: string): InProcessQueue {
    const queue = this.find(service);
    if (!queue) throw new RangeError(`no service "${service}" has subscribed`);
    return queue;
  }
}

interface ReceiverOptions {
  readonly queue: InProcessQueue;
  readonly deadLetters: DeadLetterStore;
  readonly onError?: (error: unknown) => void;
}

/** Handles waiting messages in batches, or one by one. */
class InProcessReceiver implements Receiver, QueueListener {
  readonly isInMemory = true;
  private readonly draining = new AbortController();
  private readonly working = new Set<Promise<void>>();
  private readonly refused = new RefusedCopies();
  /** As with a broker, handlers run in the asynchronous context of their subscription, not in that of the publisher. */
  private readonly context = new AsyncResource('eventing');
  private isBatchScheduled = false;
  private prefetch: number;

  constructor(
    private readonly subscription: Subscription,
    private readonly options: ReceiverOptions,
  ) {
    this.prefetch = subscription.prefetch ?? 1;
    setMaxListeners(0, this.draining.signal);
    options.queue.attach(this);
  }

  get attached(): boolean {
    return !this.draining.signal.aborted;
  }

  get isPaused(): boolean {
    return this.prefetch === 0;
  }

  /** Batches always run one at a time, whatever the limit. */
  limit(prefetch: number): void {
    this.prefetch = this.subscription.prefetch === undefined ? Math.min(1, prefetch) : prefetch;
    this.options.queue.notify();
  }

  problems(): readonly Problem[] {
    return this.refused.problems();
  }

  handOverRetries(store: (retries: readonly Retry[]) => Promise<void>, which?: 'all' | 'long'): Promise<void> {
    return this.options.queue.handOverRetries(store, which);
  }

  /** Waits one turn of the event loop, so that events that are published together are handled together. */
  notify(): void {
    if (this.isBatchScheduled || this.options.queue.length === 0) return;
    this.isBatchScheduled = true;
    setImmediate(() => this.context.runInAsyncScope(() => this.take()));
  }

  async drain(): Promise<void> {
    this.draining.abort();
    await Promise.all(this.working);
    this.options.queue.detach(this);
  }

  async park({ body, envelope, earlier, firstFailedAt = new Date() }: Message, failure: Failure): Promise<void> {
    const { queue, deadLetters } = this.options;
    const tries = (earlier?.tries ?? 0) + failure.tries;
    const table = 'eventing.dead_letters';
    try {
      await deadLetters.park(queue.service, body, { ...failure, tries }, earlier?.firstFailedAt ?? firstFailedAt, envelope);
      this.refused.accepted(table);
    } catch (error) {
      this.refused.add(table, error);
      throw error;
    }
  }

  private take(): void {
    const { queue } = this.options;
    // A subscription without a prefetch takes batches. `this.prefetch` limits how many batches or single messages run at once.
    const { prefetch, batchSize, ordered } = this.subscription;
    this.isBatchScheduled = false;
    if (!this.attached || (ordered && !queue.isFirst(this))) return;
    while (queue.length > 0 && this.working.size < this.prefetch) {
      const working: Promise<void> = this.handle(queue.take(prefetch === undefined ? batchSize : 1)).then(() => {
        this.working.delete(working);
        this.notify();
      });
      this.working.add(working);
    }
  }

  private async handle(deliveries: readonly Delivery[]): Promise<void> {
    const outcomes = await this.process(deliveries);
    await Promise.all(deliveries.map((delivery, index) => this.settle(delivery, outcomes[index])));
    this.options.queue.requeue(
      deliveries.filter((_delivery, index) => isReleased(outcomes[index])),
      this,
    );
  }

  private async process(deliveries: readonly Delivery[]): Promise<readonly Outcome[]> {
    try {
      return await this.subscription.process(deliveries, this.draining.signal);
    } catch (error) {
      this.options.onError?.(error);
      return [];
    }
  }

  private async settle(delivery: Delivery, outcome: Outcome | undefined): Promise<void> {
    if (outcome?.type === 'done') delivery.resolve();
    if (outcome?.type === 'retry') {
      const { delay, uncounted, failure } = outcome;
      this.options.queue.retry(
        delivery,
        delay.ms,
        uncounted,
        withRootCause(failure),
        attemptsAfter(delivery, outcome),
        delay.tier,
      );
    }
    if (outcome?.type === 'park') await this.deadLetterOrRequeue(delivery, outcome.failure);
  }

  /** Retries until the dead letter is stored or the consumer is drained. */
  private async deadLetterOrRequeue(delivery: Delivery, failure: Failure): Promise<void> {
    const { queue, onError } = this.options;
    const { signal } = this.draining;
    for (let attempt = 0; ; attempt += 1) {
      try {
        await this.park(delivery, failure);
        return delivery.resolve();
      } catch (error) {
        onError?.(error);
        if (signal.aborted) return queue.requeue([delivery], this);
        await pausedFor(pauseBefore(attempt, 1), signal);
      }
    }
  }
}

const isReleased = (outcome: Outcome | undefined): boolean => outcome === undefined || outcome.type === 'release';
