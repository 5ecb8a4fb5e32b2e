import { withDeadline } from '../core/background.js';
import { decodeEnvelope } from '../core/codec.js';
import type { CrashCounts } from '../handling/crashes.js';
import type { CloudEvent } from '../core/event.js';
import type { Consumer, EventBus, Inbox, Problem, Processor, Subscription } from '../core/ports.js';
import { createProcessor, type ProcessorOptions } from '../handling/processor.js';
import type { Failed, RetryPolicy } from '../handling/retries.js';
import { Scheduler, type Scheduling, type Work } from '../handling/scheduler.js';
import { countWaitingEvents, hasOpenSubjects } from '../postgres/held-subjects.js';
import type { ServiceLog } from '../outbox/log.js';
import { OrderedQueue } from '../postgres/ordered-queue.js';
import { counterOf, type Labels, recordDuration } from './metrics.js';

interface Queue {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly name: string;
  readonly patterns: readonly string[];
  readonly policy: RetryPolicy;
  readonly inbox: Inbox;
  readonly ordered?: boolean;
  readonly exchange?: string | undefined;
}

/** On the batched store: handlers only decide, and one statement writes a whole batch. */
export interface BatchedConsumer extends Queue, Pick<ProcessorOptions, 'catalog' | 'handle' | 'decode'> {}

/** On the service's own client: handlers can be slow, so each takes a place. */
export interface ScheduledConsumer extends Queue, Pick<Work, 'decode' | 'run'> {
  readonly inbox: Inbox & CrashCounts;
  readonly scheduling: Scheduling;
  /** Handles a timer and deletes it. */
  readonly fire?: Work['run'];
}

export type ConsumerDefinition = BatchedConsumer | ScheduledConsumer;

interface Surroundings {
  readonly log: ServiceLog;
  readonly bus: EventBus;
  readonly onFailure: (outcome: Failed, event: CloudEvent | undefined) => void;
  readonly onError: (error: unknown) => void;
}

const messages = { batch: 200, leastPrefetch: 200, mostPrefetch: 20_000, leastClaimed: 64 };
const brokerTimeoutMs = 1_000;

/** Connects the queue of a consumer to its handlers. */
export class RunningConsumer {
  readonly labels: Labels;
  /** Present when timers take the places of this consumer. */
  readonly timers: { readonly process: Processor; readonly maxSlow: number } | undefined;
  /** Grows whenever handlers have run. */
  revision = 0;
  private readonly delivery: Pick<Subscription, 'process' | 'prefetch'>;
  private readonly scheduler: Scheduler | undefined;
  private readonly ordered: OrderedQueue | undefined;
  private consumer: Consumer | undefined;

  constructor(
    readonly definition: ConsumerDefinition,
    private readonly surroundings: Surroundings,
  ) {
    const { name, policy } = definition;
    const { log, onError } = surroundings;
    const { service, database } = log;
    this.labels = name === service ? { service } : { service, consumer: name };
    const counter = (outcome: string) => counterOf('ordermill_messages_total', { ...this.labels, outcome });
    const counters = { done: counter('done'), retry: counter('retry'), park: counter('park'), release: counter('release') };
    const onFailure: Surroundings['onFailure'] = (outcome, event) => {
      counters[outcome.type].value += 1;
      surroundings.onFailure(outcome, event);
    };
    const onAttempt = (seconds: number): void => {
      this.revision += 1;
      recordDuration(this.labels, seconds);
    };
    const counting =
      (process: Processor): Processor =>
      async (batch, signal) => {
        const began = performance.now();
        const outcomes = await process(batch, signal);
        if (!this.scheduler) onAttempt((performance.now() - began) / 1_000);
        for (const outcome of outcomes) if (!('failure' in outcome)) counters[outcome.type].value += 1;
        return outcomes;
      };
    if (!('scheduling' in definition)) {
      this.delivery = { process: counting(createProcessor({ ...definition, onFailure })) };
      return;
    }
    const { scheduling, inbox, decode, run, fire } = definition;
    this.scheduler = new Scheduler({ ...scheduling, name, policy, crashes: inbox, onAttempt });
    this.timers = fire && {
      process: this.scheduler.processorOf({ decode: ({ body }) => decodeEnvelope({}, body), run: fire, isUrgent: true }),
      maxSlow: scheduling.concurrency,
    };
    const process = counting(this.scheduler.processorOf({ decode, run, onFailure }));
    const inHand = Math.min(2 * scheduling.concurrency * scheduling.batchSize, messages.mostPrefetch);
    if (!definition.ordered) {
      this.delivery = { process, prefetch: Math.max(inHand, messages.leastPrefetch) };
      return;
    }
    const capacity = Math.max(inHand, messages.leastClaimed);
    this.ordered = new OrderedQueue({ database, consumer: name, process, capacity, decode, park: this.park, onFailure, onError });
    this.delivery = { process: this.ordered.receive };
  }

  get attached(): boolean {
    return this.consumer?.attached ?? false;
  }

  get refusal(): Error | undefined {
    return this.consumer?.refusal;
  }

  async attach(): Promise<void> {
    const { name, patterns, policy, ordered = false, exchange } = this.definition;
    const queue = { service: name, patterns, retryDelays: policy.delays, ordered, ...(exchange !== undefined && { exchange }) };
    this.consumer = await this.surroundings.bus.subscribe({ ...queue, ...this.delivery, batchSize: messages.batch });
  }

  start(): void {
    this.ordered?.start();
  }

  async drain(): Promise<void> {
    await Promise.all([this.consumer?.drain(), this.ordered?.drain()]);
  }

  abandon(): void {
    this.scheduler?.abandon();
  }

  /** Counts the messages that wait for a place. Resolves with null when the broker does not answer within a second. */
  waiting(): Promise<number | null> {
    const { bus, log } = this.surroundings;
    const { name } = this.definition;
    const count = async (): Promise<number> =>
      (await bus.waiting(name)) + (this.ordered ? await countWaitingEvents(log.database, name) : 0);
    return withDeadline(count(), brokerTimeoutMs, () => null).catch(() => null);
  }

  async isIdle(): Promise<boolean> {
    if (this.ordered && (await hasOpenSubjects(this.surroundings.log.database, this.definition.name))) return false;
    return this.scheduler?.isIdle ?? true;
  }

  problems(): readonly Problem[] {
    const message = this.refusal?.message ?? `${this.definition.name} is not connected to its queue, and receives no events.`;
    return [...(this.attached ? [] : [{ code: 'consumer_detached', message }]), ...(this.scheduler?.problems() ?? [])];
  }

  private readonly park: NonNullable<Consumer['park']> = async (message, failure, signal) => {
    if (!this.consumer?.park) throw new Error('this bus cannot store dead letters of an ordered consumer');
    await this.consumer.park(message, failure, signal);
  };
}
