import { pauseBefore, pausedFor } from '../../core/background.js';
import type { Copy, Failed, Failure, Message, Subscription } from '../../core/ports.js';
import { RefusedCopies } from '../../engine/refused-copies.js';
import { withRootCause } from '../../queue/stored-messages.js';
import type { Declaration } from './declaration.js';
import type { Delivery, DeliveryChannel } from './delivery-channel.js';
import { buildRetryHeaders, copyTo, deadLetterHeaders } from './messages.js';
import { type Publication, type Publisher, Unroutable } from './publisher.js';

type Retry = Extract<Failed, { type: 'retry' }>;

type Destination =
  /** `NAMESPACE.SERVICE.retry.DELAY` has no consumer. When the copy expires there, RabbitMQ returns it to the service's queue. */
  | { readonly type: 'retry-queue'; readonly retry: Retry }
  /** `NAMESPACE.SERVICE.dlq` keeps the copy until an operator redrives or discards it. */
  | { readonly type: 'dead-letter-queue'; readonly failure: Failure }
  /** For an uncounted delay that has no retry queue. The message waits in this process, and its copy goes to the end of the queue. */
  | { readonly type: 'own-queue'; readonly retry: Retry };

/** Decides where the copy of a failed message goes. `retryDelays` are the delays that have a retry queue. */
export const chooseDestination = (outcome: Failed, retryDelays: readonly number[] | undefined): Destination => {
  if (outcome.type === 'park') return { type: 'dead-letter-queue', failure: outcome.failure };
  const lacksRetryQueue = retryDelays !== undefined && !retryDelays.includes(outcome.delay.tier);
  if (outcome.uncounted && lacksRetryQueue) return { type: 'own-queue', retry: outcome };
  return { type: 'retry-queue', retry: outcome };
};

const describeCopy = (destination: Destination): Copy => {
  if (destination.type === 'dead-letter-queue') return { kind: 'dead letter' };
  const { uncounted, delay, failure } = destination.retry;
  const kind = uncounted ? 'uncounted retry' : 'retry';
  const error = withRootCause(failure);
  return destination.type === 'retry-queue' ? { kind, delay, error } : { kind, error };
};

interface RetryPublisherOptions {
  readonly subscription: Pick<Subscription, 'service' | 'retryDelays' | 'copyListener'>;
  readonly publisher: Publisher;
  readonly declaration: Declaration;
  readonly draining: AbortSignal;
  readonly waitInProcess: (ms: number) => Promise<void>;
  readonly onError: (error: unknown) => void;
}

/**
 * Retries or dead-letters a message: publishes a copy with the failure in its headers, awaits the confirm, and only then acknowledges the original.
 * So a crash in between can duplicate the message, but cannot lose it.
 */
export class RetryPublisher {
  readonly refused = new RefusedCopies();

  constructor(private readonly options: RetryPublisherOptions) {}

  /** Replaces a message with its copy. Tries again until the copy is confirmed, or the original has returned to its queue. */
  async replace({ channel, message, read }: Delivery, outcome: Failed): Promise<void> {
    const { subscription, draining, waitInProcess, onError } = this.options;
    const destination = chooseDestination(outcome, subscription.retryDelays);
    if (destination.type === 'own-queue') await waitInProcess(destination.retry.delay.ms);
    for (let attempt = 0; ; attempt += 1) {
      try {
        await this.sendCopy(read, destination, channel.signal);
        channel.ack(message);
        return channel.sendAcks();
      } catch (error) {
        if (channel.signal.aborted) return;
        onError(error);
        if (draining.aborted) return channel.requeue(message);
        if (error instanceof Unroutable) await this.declare(channel, destination);
        await pausedFor(pauseBefore(attempt, Math.random()), channel.signal);
      }
    }
  }

  /** Reports the copy only after the confirm. Its delay begins when RabbitMQ stores it, which can be much later if RabbitMQ is short of memory. */
  async sendCopy(message: Message, destination: Destination, closed: AbortSignal): Promise<void> {
    await this.publish(this.buildCopy(message, destination), closed);
    await this.options.subscription.copyListener?.onCopied(message, describeCopy(destination));
  }

  private buildCopy(message: Message, destination: Destination): Publication {
    const { queue, deadLetters, retryQueue } = this.options.declaration.namesOf(this.options.subscription.service);
    switch (destination.type) {
      case 'retry-queue': {
        const { tier, ms } = destination.retry.delay;
        return copyTo(retryQueue(tier), message, buildRetryHeaders(message, destination.retry), ms);
      }
      case 'dead-letter-queue':
        return copyTo(deadLetters, message, deadLetterHeaders(message, destination.failure, queue, new Date()));
      case 'own-queue':
        return copyTo(queue, message, buildRetryHeaders(message, destination.retry));
    }
  }

  /**
   * Resolves when RabbitMQ has confirmed the copy. An unsent copy is withdrawn when `closed` aborts. The publisher gets a signal of its own,
   * because its listener on `closed` would keep the body in memory.
   */
  private async publish(copy: Publication, closed: AbortSignal): Promise<void> {
    const waiting = new AbortController();
    const withdraw = (): void => waiting.abort();
    closed.addEventListener('abort', withdraw);
    if (closed.aborted) withdraw();
    try {
      await this.options.publisher.publish(copy, waiting.signal);
      this.refused.accepted(copy.routingKey);
    } catch (error) {
      if (!closed.aborted) this.refused.add(copy.routingKey, error);
      throw error;
    } finally {
      closed.removeEventListener('abort', withdraw);
    }
  }

  /** Declares the queues again after a copy reached none: its queue was deleted, or the retry policy has a delay that was not declared. */
  async declare({ signal, model }: DeliveryChannel, destination: Destination): Promise<void> {
    const { subscription, declaration, onError } = this.options;
    if (destination.type === 'retry-queue') declaration.addDelay(destination.retry.delay.tier);
    if (!signal.aborted) await declaration.declareService(model, subscription.service).catch(onError);
  }
}
