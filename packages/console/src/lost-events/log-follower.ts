// Follows a consumer through the log of one publisher, and finds the events that it has left behind without handling them. The backlog lies ahead
// of the consumer, so it is never read.
//
// A log does not say when an event was published, because transactions commit late and subjects overtake each other. So each check takes a
// bookmark: the time, and how far the publisher had come by then.
import type { Checkpoint, EventKey } from '@ordermill/eventing/internal';
import type { HandledEvent } from './consumer-view.js';
import type { Bookmark, Entry, MissingEvents, Progress, Trail } from './missing-events.js';
import type { PublisherView, Whereabouts } from './publisher-view.js';

/** A long backlog needs more bookmarks, so some are dropped. That can delay the report of a loss by a thirtieth of the backlog's duration. */
const maxBookmarks = 32;
/** How long one check reads one log. The next check continues there. */
const maxReadMs = 5_000;

export class LogFollower {
  private constructor(
    readonly view: PublisherView,
    private cursor: Checkpoint,
    private trail: Trail,
  ) {}

  /** Continues where the last check ended. */
  static async resume(view: PublisherView, { cursors, trails }: MissingEvents & Progress): Promise<LogFollower> {
    // With a Map, a service named `constructor` does not find a property that every object inherits.
    const cursor = new Map(Object.entries(cursors)).get(view.service) ?? (await view.findFirstCursor());
    const trail = new Map(Object.entries(trails)).get(view.service) ?? { bookmarks: [], furthest: '0', retriesReadUntil: 0 };
    return new LogFollower(view, cursor, trail);
  }

  saveIn({ cursors, trails, ...record }: MissingEvents & Progress): MissingEvents & Progress {
    const { service } = this.view;
    return { ...record, cursors: { ...cursors, [service]: this.cursor }, trails: { ...trails, [service]: this.trail } };
  }

  async takeBookmark(): Promise<void> {
    const { bookmarks } = this.trail;
    const bookmark = await this.view.readBookmarkAfter(bookmarks.at(-1)?.mark ?? this.cursor.last);
    if (bookmark) this.trail = { ...this.trail, bookmarks: thinOut([...bookmarks, bookmark]) };
  }

  /**
   * Looks in the log for the newest event of this publisher that the consumer has handled, and moves `furthest` there.
   * The search begins at the cursor, or at an earlier suspect, which the event may have overtaken.
   */
  async locateNewest(handled: readonly HandledEvent[], suspects: readonly Entry[]): Promise<EventKey | undefined> {
    const newest = handled.find(({ source }) => source === this.view.source);
    if (!newest) return undefined;

    // A cursor has `next` while it stands between two bookmarks.
    let start = BigInt(this.cursor.next ? this.cursor.position : this.cursor.last.newest);
    for (const { publisher, position } of suspects) {
      if (publisher === this.view.service && BigInt(position) < start) start = BigInt(position);
    }
    const furthest = BigInt(this.trail.furthest);
    const event = await this.view.findAhead(String(start > furthest ? start : furthest), newest);
    if (event) this.trail = { ...this.trail, furthest: event.position };
    return event;
  }

  /** Reads the log up to the last bookmark that the consumer has passed, and on to the furthest event that it has handled. */
  async collectEvents(passedAt: number, room: number): Promise<readonly Entry[]> {
    const found: Entry[] = [];
    const deadline = performance.now() + maxReadMs;
    while (found.length < room && performance.now() < deadline) {
      const [bookmark, ...later] = this.trail.bookmarks;
      if (!bookmark) break;
      const isPassed = bookmark.at <= passedAt;
      const stopAt = isPassed ? bookmark.mark.newest : this.trail.furthest;
      const { unhandled, reached } = await this.view.readUnhandled(this.cursor, bookmark.mark, stopAt);
      found.push(...unhandled.map((event) => this.toSuspect(event, bookmark.at)));
      this.cursor = reached;

      const isBookmarkReached = reached.next === undefined;
      if (isBookmarkReached) this.trail = { ...this.trail, bookmarks: later };
      else if (BigInt(reached.position) >= BigInt(stopAt)) break;
    }
    return found;
  }

  /** Finds the retries that were due by a time, and are not handled. */
  async collectRetries(dueBy: number): Promise<readonly Entry[]> {
    const { unhandled, reached } = await this.view.readUnhandledRetries(this.trail.retriesReadUntil, dueBy);
    this.trail = { ...this.trail, retriesReadUntil: reached };
    return unhandled.map((event) => this.toSuspect(event, dueBy));
  }

  /** Leaves out the entries that need no more watching: their events are handled, safe in a table, or will be collected again as retries. */
  async keepMissing(entries: readonly Entry[]): Promise<readonly Whereabouts[]> {
    const own = entries.filter(({ publisher }) => publisher === this.view.service);
    // A reported loss stays until its event has arrived, even if a retry of that event is still to be collected.
    const willBeCollected = ({ entry, collectableAt }: Whereabouts): boolean =>
      entry.state !== 'lost' && collectableAt !== undefined && collectableAt > this.trail.retriesReadUntil;
    return (await this.view.search(own, this.trail)).filter((event) => !willBeCollected(event));
  }

  private toSuspect({ position, time }: EventKey, since: number): Entry {
    return { publisher: this.view.service, position, time, state: 'suspect', checks: 0, since };
  }
}

/** Removes the bookmark whose neighbours are closest to each other, so that the rest stay evenly spread over a backlog. */
const thinOut = (bookmarks: readonly Bookmark[]): readonly Bookmark[] => {
  if (bookmarks.length <= maxBookmarks) return bookmarks;
  const gaps = bookmarks.map((_, index) => (bookmarks[index + 1]?.at ?? Infinity) - (bookmarks[index - 1]?.at ?? -Infinity));
  return bookmarks.toSpliced(gaps.indexOf(Math.min(...gaps)), 1);
};
