import type { EarlierFailures, Envelope, Failed, Message, Retry } from '../../core/ports.js';
import { matchesTopic } from '../../core/topics.js';
import { attemptsAfter } from '../../engine/attempt-counts.js';
import { withRootCause } from '../../queue/stored-messages.js';

/** A message in memory. It is settled when it is handled or dead-lettered, or when no consumer is left. */
export interface Delivery extends Message {
  /** Its position in the queue. */
  readonly number: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

interface Delayed {
  readonly message: Delivery;
  readonly error: string;
  /** By the clock of `performance.now()`. */
  readonly dueAt: number;
  readonly isLong: boolean;
}

/**
 * While a retry waits in memory, its publisher's checkpoint cannot move, and a restart forgets its count. That is acceptable for
 * about as long as the default delays take. A retry beyond these limits counts as long, and moves to PostgreSQL.
 */
const maxMsInMemory = { delay: 60_000, sinceFirstFailure: 90_000 };

export interface QueueLengths {
  readonly waiting: number;
  readonly delayed: number;
  readonly consumers: number;
}

/** A consumer that is notified of new messages. */
export interface QueueListener {
  /** Whether the consumer is temporarily taking no messages. */
  readonly isPaused?: boolean;
  notify(): void;
}

/**
 * The queue of one service, shared by its consumers. When the last consumer leaves, the remaining messages are rejected. Their
 * publisher still has them.
 */
export class InProcessQueue {
  private count = 0;
  private exchange: string | undefined;
  readonly patterns = new Set<string>();
  private readonly consumers = new Set<QueueListener>();
  private readonly delayed = new Map<NodeJS.Timeout, Delayed>();
  private readonly waiting: Delivery[] = [];

  constructor(readonly service: string) {}

  get length(): number {
    return this.waiting.length;
  }

  get lengths(): QueueLengths {
    return { waiting: this.waiting.length, delayed: this.delayed.size, consumers: this.consumers.size };
  }

  bind(patterns: readonly string[], exchange: string): void {
    this.exchange = exchange;
    for (const pattern of patterns) this.patterns.add(pattern);
  }

  matches(routingKey: string, exchange: string): boolean {
    return exchange === this.exchange && [...this.patterns].some((pattern) => matchesTopic(pattern, routingKey));
  }

  /** Only the first consumer takes the messages of an ordered queue. */
  isFirst(consumer: QueueListener): boolean {
    return [...this.consumers].find(({ isPaused }) => !isPaused) === consumer;
  }

  attach(consumer: QueueListener): void {
    this.consumers.add(consumer);
  }

  detach(consumer: QueueListener): void {
    this.consumers.delete(consumer);
    if (this.consumers.size > 0) return this.notify();
    const left = [...this.waiting.splice(0), ...this.takeDelayed().map(({ message }) => message)];
    for (const { reject } of left) reject(this.noConsumer());
  }

  /** Resolves when the message is handled or dead-lettered. Rejects if it is requeued and no other consumer is left. */
  put(body: Uint8Array, redelivered = false, earlier?: EarlierFailures, envelope?: Envelope): Promise<void> {
    this.count += 1;
    return new Promise((resolve, reject) =>
      this.add({ number: this.count, body, failedDeliveries: 0, redelivered, earlier, envelope, resolve, reject }),
    );
  }

  /** Takes up to `size` messages, the oldest first. */
  take(size: number): readonly Delivery[] {
    return this.waiting.splice(0, size);
  }

  /** Returns messages that `consumer` did not handle to the front of the queue. Rejects them if no consumer is left to take them. */
  requeue(deliveries: readonly Delivery[], consumer: QueueListener): void {
    // A consumer that has only paused can take the messages again later.
    const takers = [...this.consumers].filter((other) => other !== consumer || other.isPaused);
    if (takers.length === 0) for (const { reject } of deliveries) reject(this.noConsumer());
    else if (deliveries.length > 0) {
      this.waiting.unshift(...deliveries);
      this.waiting.sort((a, b) => a.number - b.number);
    }
    for (const taker of takers) taker.notify();
  }

  /** Delivers a failed message again after its delay. */
  retry(delivery: Delivery, outcome: Extract<Failed, { type: 'retry' }>): void {
    const { delay, uncounted, failure } = outcome;
    const attempts = attemptsAfter(delivery, outcome);
    const { firstFailedAt = new Date() } = delivery;
    const message = { ...delivery, failedDeliveries: delivery.failedDeliveries + (uncounted ? 0 : 1), attempts, firstFailedAt };
    const sinceFirstFailure = Date.now() + delay.ms - firstFailedAt.getTime();
    // An uncounted retry stays in memory, because its delay is short and its cause may be that the database is down.
    const isLong = !uncounted && (delay.tier > maxMsInMemory.delay || sinceFirstFailure > maxMsInMemory.sinceFirstFailure);
    this.delay({ message, error: withRootCause(failure), dueAt: performance.now() + delay.ms, isLong }, delay.ms);
  }

  /** If `store` rejects, the messages keep waiting in memory. */
  async handOverRetries(store: (retries: readonly Retry[]) => Promise<void>, which: 'all' | 'long'): Promise<void> {
    const taken = this.takeDelayed(which);
    const msUntil = (time: number): number => Math.max(0, time - performance.now());
    try {
      await store(taken.map(({ message, error, dueAt }) => ({ message, error, ms: msUntil(dueAt) })));
    } catch (error) {
      for (const delayed of taken) this.delay(delayed, msUntil(delayed.dueAt));
      throw error;
    }
    for (const { message } of taken) message.resolve();
  }

  notify(): void {
    for (const consumer of this.consumers) consumer.notify();
  }

  private delay(delayed: Delayed, ms: number): void {
    if (this.consumers.size === 0) return delayed.message.reject(this.noConsumer());
    const timeout = setTimeout(() => {
      this.delayed.delete(timeout);
      this.add(delayed.message);
    }, ms);
    this.delayed.set(timeout, delayed);
  }

  private takeDelayed(which: 'all' | 'long' = 'all'): readonly Delayed[] {
    const taken: Delayed[] = [];
    for (const [timeout, delayed] of this.delayed) {
      if (which === 'long' && !delayed.isLong) continue;
      clearTimeout(timeout);
      this.delayed.delete(timeout);
      taken.push(delayed);
    }
    return taken;
  }

  private add(delivery: Delivery): void {
    if (this.consumers.size === 0) return delivery.reject(this.noConsumer());
    this.waiting.push({ ...delivery, receivedAt: performance.now() });
    this.notify();
  }

  private noConsumer(): Error {
    return new Error(`${this.service} stopped before it handled the message`);
  }
}
