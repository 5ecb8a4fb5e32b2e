import type { Delivery } from './delivery-channel.js';

const milliseconds = { slowCopy: 250, crowdedDelay: 500 };
/** The maximum number of messages that may wait for their copy without counting towards the prefetch. */
const maxExcluded = 200;
/** With this many pending copies, `waitMs` changes the delay, well before `maxExcluded` is reached. */
const crowdedCopies = maxExcluded / 4;

interface PendingCopiesOptions {
  readonly prefetch: () => number;
  /** See `Dispatcher`. */
  readonly excludesSlowCopies: boolean;
  readonly onError: (error: unknown) => void;
}

/**
 * A failed message is copied to a retry or dead-letter queue, and acknowledged once RabbitMQ has confirmed the copy. This tracks
 * the messages that wait for that confirm. While RabbitMQ is short of memory it confirms no copy, so these messages must not fill
 * the prefetch.
 */
export class PendingCopies {
  private readonly copies = new Set<Promise<void>>();
  /** The number of messages whose copy is slow to be confirmed. */
  private slow = 0;
  /** Those of them that still count towards the prefetch. */
  private readonly slowInPrefetch = new Set<Delivery>();

  constructor(private readonly options: PendingCopiesOptions) {}

  /** If `replacing` rejects, the channel is closed, which returns the message to its queue. */
  add(delivery: Delivery, replacing: Promise<void>): void {
    let isSlow = false;
    const timeout = setTimeout(() => {
      isSlow = true;
      this.noteSlow(delivery);
    }, milliseconds.slowCopy);
    const copying = replacing
      .catch((error: unknown) => {
        this.options.onError(error);
        return delivery.channel.close();
      })
      .finally(() => {
        clearTimeout(timeout);
        this.copies.delete(copying);
        this.slowInPrefetch.delete(delivery);
        if (isSlow) this.slow -= 1;
      });
    this.copies.add(copying);
  }

  /**
   * How long a message waits in this process for a delay of `ms`. While many copies are pending, it is always 500 ms, whether `ms` is
   * longer or shorter, so that long delays do not fill the prefetch.
   */
  waitMs(ms: number): number {
    const isCrowded = this.copies.size >= crowdedCopies;
    return isCrowded ? milliseconds.crowdedDelay : ms;
  }

  drain(): Promise<unknown> {
    return Promise.all(this.copies);
  }

  private noteSlow(delivery: Delivery): void {
    const prefetch = this.options.prefetch();
    this.slow += 1;
    this.slowInPrefetch.add(delivery);
    // Making room replaces the consumer at the broker, so it is done for many messages at once.
    const fillsHalfOfPrefetch = this.slowInPrefetch.size >= prefetch / 2;
    // The new room admits a whole prefetch of messages, whose copies may all be slow too.
    const staysWithinLimit = this.slow + prefetch <= maxExcluded;
    if (this.options.excludesSlowCopies && fillsHalfOfPrefetch && staysWithinLimit) {
      this.slowInPrefetch.clear();
      delivery.channel.makeRoom();
    }
  }
}
