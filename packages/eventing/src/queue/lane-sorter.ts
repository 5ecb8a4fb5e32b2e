import { withDeadline } from '../core/background.js';
import type { Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { extensionsOf } from '../core/extensions.js';
import type { Message } from '../core/ports.js';
import { indexKeyOf, microsecondsOf, type Parameter, storable, timeOf, skipDiskFlush } from '../postgres/sql.js';
import type { ClaimLoop, Source } from './claim-loop.js';
import { Cursor } from './cursor.js';
import { type MessageRow, readMessage } from './stored-messages.js';
import { usualClaimMs } from './table.js';

export interface LaneSorterOptions {
  readonly database: Queryable;
  readonly loop: ClaimLoop;
  readonly consumer: string;
  readonly isTimers: boolean;
  /** `'subject'`, or the name of an extension. */
  readonly groupBy: string | undefined;
  readonly priorityBy: string | undefined;
  readonly decode: (message: Message) => CloudEvent;
  /** Called when lanes have received jobs. */
  readonly onSorted: () => void;
  readonly onError: (error: unknown) => void;
}

/** A row of `eventing.find_unsorted`. The times are in microseconds since 1970. */
interface UnsortedRow extends MessageRow {
  readonly id: string | null;
  readonly due: number | string | null;
  readonly now: number | string;
}

interface Lane {
  readonly priority: number;
  readonly group: string;
  readonly source: string | null;
}

interface Page {
  /** The lanes of its jobs, by their ids. */
  readonly lanes: ReadonlyMap<string, Lane>;
  /** Where the next page begins. The last page has none. */
  readonly next: Position | undefined;
  /** When it was read, in microseconds since 1970. */
  readonly now: number;
  /** For the last page: the time until another unsorted job is due. */
  readonly nextMs: number;
}

type Position = Readonly<Pick<Cursor, 'due' | 'id'>>;

/** One run through the unsorted jobs. */
interface Pass {
  /** Resolves at the end of the pass, with the milliseconds until there may be more new jobs. */
  readonly finished: Promise<number>;
  /** Resolves when claims may begin: after the whole pass or, if there is only one lane, as soon as one page is sorted. */
  readonly claimable: Promise<unknown>;
  /** Until when claims wait for `claimable`, by the clock of `performance.now()`. */
  readonly waitUntil: number;
}

/** Timers have lanes of their own, above the priorities 0 to 9 of events. */
const timerPriority = 10;
/** How long claims wait for a backlog to be sorted, so that its priorities hold from the first job on. */
const maxWaitMs = 5_000;
/** While jobs keep arriving, the next search follows after this time, even if nothing has announced them. */
const followUpMs = 50;
/** After this many events without the grouping extension, and none with it, its name is probably misspelt. */
const eventsBeforeWarning = 10;
/** A thorough poll looks back a minute for unsorted events, and at all of them every five minutes. */
const lookBack = { microseconds: 60_000_000, allEveryMs: 300_000 };

/**
 * Sorts a consumer's new jobs into lanes (see lanes.ts): it decodes each job, and stores its group and priority. It runs as a
 * source of the claim loop, whether or not the consumer has a free slot.
 */
export class LaneSorter implements Source {
  readonly claimMs = usualClaimMs;
  readonly hasRoom = true;
  readonly consumer: string;
  readonly onError: (error: unknown) => void;
  private readonly cursor = new Cursor();
  private pass: Pass | undefined;
  /** Whether due jobs were announced since the last read at the cursor began. `found` can set it at any `await` of a running pass. */
  private hasAnnouncedJobs = true;
  private isDraining = false;
  /** Undefined once an event has had the grouping extension, or its absence has been reported. */
  private eventsWithoutGroup: number | undefined = 0;
  private scannedAllAt = performance.now();

  constructor(private readonly options: LaneSorterOptions) {
    this.consumer = options.consumer;
    this.onError = options.onError;
  }

  start(): void {
    this.options.loop.add(this);
  }

  drain(): Promise<void> {
    this.isDraining = true;
    return this.options.loop.remove(this, () => Promise.allSettled([this.pass?.finished]));
  }

  /** A job was written that is due at this time, in milliseconds since 1970. */
  expect(due: number): void {
    const inMs = due - Date.now();
    this.found(due, inMs);
    this.options.loop.expect(this, inMs);
  }

  /** Resolves when the jobs that are known to be new are sorted. The sorting of a large backlog continues beside the claims. */
  async catchUp(): Promise<void> {
    if (this.pass) await waitFor(this.pass);
    // Jobs that were announced after the last search of that pass need another one.
    if (this.hasAnnouncedJobs) await waitFor(this.beginPass());
  }

  firstDue(parameter: Parameter, isThorough: boolean): string {
    const { consumer, isTimers } = this.options;
    // A timer can be set to any time in the past.
    const scansAll = isThorough && (isTimers || performance.now() - this.scannedAllAt > lookBack.allEveryMs);
    if (scansAll) this.scannedAllAt = performance.now();
    const since = this.cursor.due - (isThorough ? lookBack.microseconds : 0);
    const from = scansAll ? `'-infinity'` : timeOf(parameter(`${since}`));
    return `select eventing.first_due_unsorted(${parameter(consumer)}::text, ${isTimers}, ${from})`;
  }

  found(due: number, inMs: number): void {
    this.cursor.report(due);
    if (inMs <= 0) this.hasAnnouncedJobs = true;
  }

  claim(): Promise<number> {
    return this.beginPass().finished;
  }

  /** Sorting claims nothing. */
  renew(): Promise<void> {
    return Promise.resolve();
  }

  private beginPass(): Pass {
    if (this.pass) return this.pass;
    const { groupBy, priorityBy, loop } = this.options;
    const hasOneLane = groupBy === undefined && priorityBy === undefined;
    let onFullPage = ignore;
    // A page is full if another one follows it. A pass without a full page never resolves this promise, but `finished` does resolve.
    const firstFullPage = new Promise<void>((resolve) => (onFullPage = resolve));
    const finished = this.sortAll(onFullPage).finally(() => (this.pass = undefined));
    const claimable = hasOneLane ? Promise.race([finished, firstFullPage]) : finished;
    // The callers report a failure, and the next poll finds the jobs again.
    void finished.then((ms) => loop.expect(this, ms), ignore);
    void claimable.catch(ignore);
    this.pass = { finished, claimable, waitUntil: performance.now() + maxWaitMs };
    return this.pass;
  }

  /** Resolves with the milliseconds until there may be more new jobs. The cursor passes a page only when that page is sorted. */
  private async sortAll(onFullPage: () => void): Promise<number> {
    let hasSorted = false;
    let ahead: Page | undefined;
    while (!this.isDraining) {
      const page = ahead ?? (await this.readAtCursor());
      ahead = await this.sortAndReadAhead(page);
      hasSorted ||= page.lanes.size > 0;
      if (page.next) {
        this.cursor.moveTo(page.next.due, page.next.id);
        onFullPage();
        continue;
      }
      this.cursor.advance(page.now);
      // Jobs that were announced during this pass may lie behind the cursor, so another pass is due at once.
      if (this.hasAnnouncedJobs) return 0;
      return Math.min(page.nextMs, hasSorted ? followUpMs : Infinity);
    }
    return Infinity;
  }

  /** Reads and decodes the next page while PostgreSQL sorts this one, unless a job was announced that may lie behind the cursor. */
  private async sortAndReadAhead({ lanes, next }: Page): Promise<Page | undefined> {
    const sorting = this.sort(lanes);
    const reading = next && !this.hasAnnouncedJobs ? this.readPage(next) : undefined;
    // Neither statement may outlive the pass when the other fails.
    await Promise.allSettled([sorting, reading]);
    await sorting;
    return reading;
  }

  private readAtCursor(): Promise<Page> {
    this.hasAnnouncedJobs = false;
    this.cursor.rewind();
    return this.readPage(this.cursor);
  }

  private async readPage(from: Position): Promise<Page> {
    const { database, consumer, isTimers } = this.options;
    const jobs = await database.query<UnsortedRow>({
      name: 'find-unsorted',
      text: `select job_id::text as id, ${microsecondsOf('job_due')} as due, job_body as body, job_envelope as envelope,
               (select ${microsecondsOf('now()')}) as now
             from eventing.find_unsorted($1::text, $2::text::boolean, ${timeOf('$3')}, $4::text::uuid)`,
      values: [consumer, `${isTimers}`, `${from.due}`, from.id],
    });
    // The last row is not a job. It says where the next page begins or, without an id, when another job is due.
    const last = jobs.pop();
    const now = Number(last?.now);
    const due = Number(last?.due ?? Infinity);
    return {
      lanes: new Map(jobs.map((job) => [job.id ?? '', this.chooseLane(job)])),
      next: last?.id ? { due, id: last.id } : undefined,
      now,
      nextMs: Math.ceil((due - now) / 1_000),
    };
  }

  private async sort(lanes: Page['lanes']): Promise<void> {
    if (lanes.size === 0) return;
    const { database, consumer } = this.options;
    await database.query({
      name: 'sort-jobs',
      text: `select eventing.sort_jobs($1::text, $2::text::jsonb)::text as sorted, ${skipDiskFlush} as setting`,
      values: [consumer, JSON.stringify(Object.fromEntries(lanes))],
    });
    this.options.onSorted();
  }

  /** A message that cannot be read becomes a dead letter when it is claimed. */
  private chooseLane(row: MessageRow): Lane {
    const { groupBy, priorityBy, isTimers } = this.options;
    const event = this.read(row);
    const textOf = (name: string | undefined): string => {
      const value: unknown = event && name !== undefined ? Reflect.get(event, name) : undefined;
      return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
    };
    const group = indexKeyOf(textOf(groupBy));
    if (isTimers) return { priority: timerPriority, group, source: null };
    if (event) this.checkGrouping(event);
    const priority = textOf(priorityBy);
    return { priority: /^\s*\d\s*$/.test(priority) ? Number(priority) : 0, group, source: event ? storable(event.source) : null };
  }

  private checkGrouping(event: CloudEvent): void {
    const { consumer, groupBy } = this.options;
    if (this.eventsWithoutGroup === undefined || groupBy === undefined) return;
    this.eventsWithoutGroup = groupBy in event ? undefined : this.eventsWithoutGroup + 1;
    if (this.eventsWithoutGroup !== eventsBeforeWarning) return;
    this.eventsWithoutGroup = undefined;
    const names = Object.keys(extensionsOf(event)).join(', ') || 'none';
    this.onError(
      new Error(
        `${consumer} groups its jobs by "${groupBy}", but none of its first ${eventsBeforeWarning} events has that extension, so they share the limits of one group. Check group.by. Extensions of the last event: ${names}.`,
      ),
    );
  }

  private read(row: MessageRow): CloudEvent | undefined {
    try {
      const content = readMessage(row);
      return content && this.options.decode({ ...content, failedDeliveries: 1, redelivered: false });
    } catch {
      return undefined;
    }
  }
}

const waitFor = async ({ claimable, waitUntil }: Pass): Promise<void> => {
  const waitMs = waitUntil - performance.now();
  if (waitMs > 0) await withDeadline(claimable, waitMs, () => 0);
};

const ignore = (): void => undefined;
