import { AsyncResource } from 'node:async_hooks';
import { setMaxListeners } from 'node:events';
import { pauseBefore, pausedFor } from '../../core/background.js';
import type { DeadLetterStore, Failure, Message, Outcome, Problem, Receiver, Retry, Subscription } from '../../core/ports.js';
import { RefusedCopies } from '../../engine/refused-copies.js';
import type { Delivery, InProcessQueue, QueueListener } from './queue.js';

interface ReceiverOptions {
  readonly queue: InProcessQueue;
  readonly deadLetters: DeadLetterStore;
  /** Called when a dead letter cannot be stored yet, and when a processor rejects. */
  readonly onError: ((error: unknown) => void) | undefined;
}

/** Handles waiting messages in batches, or one by one. */
export class InProcessReceiver implements Receiver, QueueListener {
  readonly isInMemory = true;
  private readonly draining = new AbortController();
  private readonly working = new Set<Promise<void>>();
  private readonly refused = new RefusedCopies();
  /** As with a broker, handlers run in the subscription's asynchronous context, not in the publisher's. */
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

  handOverRetries(store: (retries: readonly Retry[]) => Promise<void>, which: 'all' | 'long'): Promise<void> {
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
    if (outcome?.type === 'retry') this.options.queue.retry(delivery, outcome);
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
