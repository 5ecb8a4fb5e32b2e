import { smallBytes } from './byte-budget.js';

export interface PrefetchOptions {
  readonly concurrency: number;
  readonly batchSize: number;
  /** Set by the user. It never changes. */
  readonly prefetch?: number | undefined;
}

/** The current load of a consumer. */
export interface Load {
  /** Messages that have arrived, and are not settled yet. */
  readonly held: number;
  /** Messages that wait for an earlier one of their subject. */
  readonly following: number;
  readonly hasFreeSlot: boolean;
  /** The size of the messages that wait in the other consumers of the process. */
  readonly bytesOfOthers?: number;
}

const windowMs = 2_000;
/** `usual` caps the growth, `highest` caps the starting value, and `bytes` is the memory for the waiting messages of the process. */
const limits = { usual: 200, highest: 20_000, bytes: 64 * 1024 * 1024 };

/**
 * Decides how many messages an instance prefetches. It starts with twice what its slots can run, so that instances share a backlog
 * of slow events. It grows to cover 2 seconds of measured work, or when slots are free because messages wait behind others of their
 * subject, and it shrinks for large messages. A change costs round trips to the broker, so the number only changes in large steps.
 */
export class Prefetch {
  value: number;
  private readonly min: number;
  private readonly max: number;
  private finished = 0;
  /** When the first of `finished` was counted. */
  private since = 0;
  private averageBytes: number | undefined;
  private bytesOfOthers = 0;

  constructor(
    private readonly options: PrefetchOptions,
    private readonly onChange: () => void,
  ) {
    const { concurrency, batchSize, prefetch } = options;
    this.min = prefetch ?? Math.min(2 * concurrency * batchSize, limits.highest);
    this.value = this.min;
    this.max = prefetch ?? Math.max(this.min, limits.usual);
  }

  /** Call it when a message has arrived, and has taken a slot if it can. */
  arrived(bytes: number, load: Load): void {
    // A moving average, in which the newest message weighs one sixteenth.
    this.averageBytes = ((this.averageBytes ?? bytes) * 15 + bytes) / 16;
    this.bytesOfOthers = load.bytesOfOthers ?? 0;
    const isFarOverMemory = this.value >= 2 * this.maxByMemory;
    // `change` lowers the value to what fits into memory.
    if (isFarOverMemory) this.change(this.value);
    else this.fillEmptySlots(load);
  }

  /** Call it when a slot has finished messages, and has taken the next ones if it can. */
  count(messages: number, load: Load): void {
    if (this.finished === 0) this.since = performance.now();
    this.finished += messages;
    if (this.value < this.max && this.finished >= 2 * this.value) this.grow(this.messagesPerWindow);
    else this.fillEmptySlots(load);
  }

  /** Call it every second. */
  review(load: Load): void {
    this.fillEmptySlots(load);
    if (performance.now() - this.since < windowMs) return;
    const needed = this.messagesPerWindow + 2 * load.following;
    if (needed <= this.value / 2) this.change(needed);
    this.finished = 0;
  }

  /** How many messages the consumer finishes in 2 seconds at its present rate. */
  private get messagesPerWindow(): number {
    return (this.finished * windowMs) / Math.max(1, performance.now() - this.since);
  }

  /** How many messages of the average size fit into the memory that other consumers leave. Two per slot are always allowed. */
  private get maxByMemory(): number {
    const { concurrency, prefetch } = this.options;
    return (
      prefetch ??
      Math.max(2 * concurrency, Math.floor(Math.max(smallBytes, limits.bytes - this.bytesOfOthers) / (this.averageBytes ?? 1)))
    );
  }

  /**
   * If slots are free although the prefetch is full, the held messages are waiting behind others of their subjects, so this
   * fetches more. Three quarters count as full, because the broker may not have received the latest acknowledgements yet.
   */
  private fillEmptySlots({ held, following, hasFreeSlot }: Load): void {
    const isBlockedBySubjects = hasFreeSlot && following > 0 && held >= 0.75 * this.value;
    if (isBlockedBySubjects && held < this.max) this.grow(2 * this.value);
  }

  /** Grows only if the number can at least double, or reach its maximum. */
  private grow(wanted: number): void {
    if (Math.min(wanted, this.maxByMemory) >= Math.min(2 * this.value, this.max)) this.change(wanted);
  }

  private change(wanted: number): void {
    const value = Math.min(Math.max(Math.round(wanted), this.min), this.max, this.maxByMemory);
    if (value === this.value) return;
    this.value = value;
    this.onChange();
  }
}
