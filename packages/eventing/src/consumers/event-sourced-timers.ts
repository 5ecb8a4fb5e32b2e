import { decodeEnvelope, identityOf } from '../core/codec.js';
import type { CloudEvent } from '../core/event.js';
import { type Failure, type Inbox, type Message, type Processor, release, type RetryPolicy } from '../core/ports.js';
import { isFailed } from '../engine/failures.js';
import { createProcessor } from '../engine/processor.js';
import { retriedForever } from '../engine/retry-policy.js';
import type { ServiceLog } from '../outbox/log.js';
import { ClaimLoop } from '../queue/claim-loop.js';
import { QueueReader, type QueueReaderOptions } from '../queue/reader.js';
import { defaultTimersTable, type TimerId, timerOf } from '../queue/timers.js';

/** What a handler receives when a timer is due. */
export type FiredTimer = CloudEvent<{ readonly key: string }>;

export interface TimersOptions {
  readonly log: ServiceLog;
  readonly inbox: Inbox;
  /** Called before the handler, in its transaction. Resolves with false when the timer was cancelled, or fired by another process. */
  readonly begin: (timer: TimerId) => Promise<boolean>;
  /** Its changes and the deletion of the timer commit together. */
  readonly handle: (timer: CloudEvent) => Promise<unknown>;
  /** Whether timers of a type may be slow. Slow timers run separately, so that other timers do not wait for them. */
  readonly isSlow?: (type: string) => boolean;
  /** A timer that keeps failing, even with a permanent error, is tried again after the last delay. */
  readonly policy: RetryPolicy;
  /**
   * How long a claim lasts in milliseconds, default 3,500. After a crash, another process fires the timers at most 1,500 ms after the claim has
   * expired.
   */
  readonly claimMs?: number;
  readonly onFailure?: (
    failure: Failure,
    timer: { readonly key: string; readonly failedDeliveries: number; readonly event?: CloudEvent },
  ) => void;
  /** Called when the timers cannot be read; they are tried again. */
  readonly onError?: (error: unknown) => void;
  /** Shared with other work of the service. Default: a loop of its own. */
  readonly loop?: ClaimLoop;
  /** No timers are claimed while this is true. */
  readonly isPaused?: () => boolean;
  /** How far tests have moved the time. */
  readonly offsetMs?: () => number;
}

const capacities = { slow: 50, fast: 500 };

/**
 * Fires the durable timers of an event-sourced service. Several processes can do this at the same time. Fast timers are handled in batches. Each
 * slow type gets a reader of its own when it is first seen, so that neither fast timers nor other slow types wait for it.
 */
export class Timers extends QueueReader {
  private readonly slowReaders: Map<string, QueueReader>;

  constructor(options: TimersOptions) {
    const slowReaders = new Map<string, QueueReader>();
    super(inBatches(options, slowReaders));
    this.slowReaders = slowReaders;
    options.log.onCommit(({ nextTimer, consumer }) => {
      if (consumer === undefined) this.expectSet(nextTimer);
    });
  }

  /** Claims no more timers, and finishes those that are being handled. */
  override async drain(): Promise<void> {
    await Promise.all([super.drain(), ...[...this.slowReaders.values()].map((reader) => reader.drain())]);
  }

  /** A timer was set that is due at this time, in milliseconds since 1970. */
  override expectSet(due: number): void {
    super.expectSet(due);
    for (const reader of this.slowReaders.values()) reader.expect(due);
  }
}

const readerOptionsOf = (options: TimersOptions, process: Processor): QueueReaderOptions => {
  const { log, policy, claimMs = defaultTimersTable.claimMs, isPaused, offsetMs, onFailure } = options;
  const onError = (error: unknown): void => options.onError?.(error);
  return {
    database: log.database,
    consumer: log.service,
    table: { ...defaultTimersTable, claimMs },
    loop: options.loop ?? new ClaimLoop(log.database, onError),
    process: async (messages, signal) =>
      (await process(messages, signal)).map((outcome) => retriedForever(policy, outcome, ['crashed'])),
    capacity: () => (isPaused?.() ? 0 : capacities.fast),
    offsetMs,
    onSettled: ({ key, rounds }, outcome) => {
      if (isFailed(outcome)) onFailure?.(outcome.failure, { key, failedDeliveries: rounds });
    },
    onError,
  };
};

const inBatches = (options: TimersOptions, slowReaders: Map<string, QueueReader>): QueueReaderOptions => {
  const { inbox, policy, isSlow } = options;
  const handle = async (timer: CloudEvent): Promise<void> => {
    if (await options.begin(timerOf(timer))) await options.handle(timer);
  };
  const common = readerOptionsOf(options, createProcessor({ catalog: {}, handle, inbox, policy, decode: decodeEnvelope }));
  if (!isSlow) return common;
  const typeOf = (message: Message | undefined): string => (message && identityOf(message.body).type) ?? '';
  const addReader = (type: string): void => {
    const reader = new QueueReader({
      ...common,
      capacity: () => Math.min(capacities.slow, common.capacity()),
      hasFreeSlot: () => true,
      filter: () => ({ only_types: [type] }),
    });
    slowReaders.set(type, reader);
    reader.start();
  };
  return {
    ...common,
    filter: () => ({ except_types: [...slowReaders.keys()] }),
    // The first timers of a slow type arrive here. They are released, so that the new reader for that type can claim them.
    process: async (messages, signal) => {
      const types = messages.map(typeOf);
      for (const type of new Set(types)) if (isSlow(type) && !slowReaders.has(type) && !signal.aborted) addReader(type);
      const isFast = types.map((type) => !isSlow(type));
      const fast = messages.filter((_, index) => isFast[index]);
      const outcomes = [...(await common.process(fast, signal))];
      return isFast.map((wasHandled) => (wasHandled ? outcomes.shift() : undefined) ?? release);
    },
    onSettled: (job, outcome) => {
      // `job.due` is in microseconds, and `expect` takes milliseconds.
      if (outcome.type === 'release') slowReaders.get(typeOf(job.message))?.expect(job.due / 1_000);
      common.onSettled?.(job, outcome);
    },
  };
};
