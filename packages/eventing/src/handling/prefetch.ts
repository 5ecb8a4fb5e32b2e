export interface PrefetchOptions {
  readonly concurrency: number;
  readonly batchSize: number;
  /** Set by the user. It never changes. */
  readonly prefetch?: number | undefined;
}

/** What a consumer has in hand. */
export interface Hand {
  readonly held: number;
  /** Messages that wait for an earlier one of their subject. */
  readonly following: number;
  readonly hasFreePlace: boolean;
}

const aheadMs = 2_000;
const limits = { usual: 200, highest: 20_000, bytes: 64 * 1024 * 1024 };

/**
 * How many messages an instance takes ahead: twice what its places hold, so that instances share a backlog of slow events. It takes more for
 * 2 seconds of measured work, and while places are empty because messages wait for their subject. It takes fewer large messages.
 * A change costs round trips to the broker, so the number changes only in large steps.
 */
export class Prefetch {
  value: number;
  private readonly least: number;
  private readonly most: number;
  private finished = 0;
  /** When the first of `finished` was counted. */
  private since = 0;
  private averageBytes: number | undefined;

  constructor(
    private readonly options: PrefetchOptions,
    private readonly onChange: () => void,
  ) {
    const { concurrency, batchSize, prefetch } = options;
    this.value = this.least = prefetch ?? Math.min(2 * concurrency * batchSize, limits.highest);
    this.most = prefetch ?? Math.max(this.least, limits.usual);
  }

  /** Call it when a message has arrived, and has taken a place if it can. */
  arrived(bytes: number, hand: Hand): void {
    this.averageBytes = ((this.averageBytes ?? bytes) * 15 + bytes) / 16;
    if (this.value >= 2 * this.fitting) this.change(this.value);
    else this.fillEmptyPlaces(hand);
  }

  /** Call it when a place has finished messages, and has taken the next ones if it can. */
  count(messages: number, hand: Hand): void {
    if (this.finished === 0) this.since = performance.now();
    this.finished += messages;
    if (this.value < this.most && this.finished >= 2 * this.value) this.grow(this.measured);
    else this.fillEmptyPlaces(hand);
  }

  /** Call it every second. */
  review(hand: Hand): void {
    this.fillEmptyPlaces(hand);
    if (performance.now() - this.since < aheadMs) return;
    const needed = this.measured + 2 * hand.following;
    if (needed <= this.value / 2) this.change(needed);
    this.finished = 0;
  }

  private get measured(): number {
    return (this.finished * aheadMs) / Math.max(1, performance.now() - this.since);
  }

  private get fitting(): number {
    const { concurrency, prefetch } = this.options;
    return prefetch ?? Math.max(2 * concurrency, Math.floor(limits.bytes / (this.averageBytes ?? 1)));
  }

  /** Up to a quarter of the prefetch can be acknowledgements on their way. */
  private fillEmptyPlaces({ held, following, hasFreePlace }: Hand): void {
    if (hasFreePlace && following > 0 && held >= 0.75 * this.value && held < this.most) this.grow(2 * this.value);
  }

  private grow(wanted: number): void {
    if (Math.min(wanted, this.fitting) >= Math.min(2 * this.value, this.most)) this.change(wanted);
  }

  private change(wanted: number): void {
    const value = Math.min(Math.max(Math.round(wanted), this.least), this.most, this.fitting);
    if (value === this.value) return;
    this.value = value;
    this.onChange();
  }
}
