import { groupOf } from '../core/extensions.js';
import type { Processor } from '../core/ports.js';
import type { Hand, Prefetch } from './prefetch.js';
import { isLate, release } from './retries.js';
import { type Job, mostBatchBytes, type ReadJob, type Scheduler, type Work } from './scheduler.js';

interface PlacesOptions {
  readonly scheduler: Scheduler;
  readonly prefetch: Prefetch;
  /** The number of places. */
  readonly concurrency: number;
  /** The most events in one place. */
  readonly batchSize: number;
  /** The events in a place have equal values for these extensions. */
  readonly batchBy?: readonly string[] | undefined;
  readonly onError: (error: unknown) => void;
}

interface Waiting {
  readonly job: Job;
  /** Undefined when it was dropped to save memory. The message is then read again. */
  readonly read: ReadJob | undefined;
  /** Its values for `batchBy`. */
  readonly group: string | undefined;
}

/** The messages of a place. */
interface Taken {
  readonly jobs: ReadJob[];
  readonly subjects: string[];
  bytes: number;
  group: string | undefined;
}

/** Bodies lie outside the heap, but a parsed event can take 20 times their size in it. */
const mostParsedBytes = 2 * 1024 * 1024;
/** Larger messages and batches take the room of several places. */
const bytesOfPlace = 1024 * 1024;

/**
 * Gives the messages of a consumer to its places.
 *
 * - A free place takes the next message at once, or as many as have gathered.
 * - A subject is in one place at a time, and its messages begin in the order of their arrival.
 */
export class Places implements Hand {
  /** The waiting messages of each subject that waits or has a place. */
  private readonly subjects = new Map<string, Waiting[]>();
  /** Subjects that wait for a place. */
  private readonly ready = { urgent: [] as string[], others: [] as string[] };
  private readonly watched = new WeakSet<AbortSignal>();
  private readonly bytes = { waiting: 0, inPlaces: 0 };
  private waiting = 0;
  private occupied = 0;
  private isGathering = false;

  constructor(private readonly options: PlacesOptions) {}

  /** The returned processor can be called again before it has resolved. */
  processorOf(work: Work): Processor {
    return (messages, signal) => {
      if (!this.watched.has(signal)) {
        signal.addEventListener('abort', () => this.release((job) => job.deadline.signal === signal), { once: true });
        this.watched.add(signal);
      }
      return this.options.scheduler.accept(
        work,
        messages,
        ({ releaseAt = Infinity }) => ({ signal, endsAt: releaseAt }),
        this.add,
      );
    };
  }

  get isIdle(): boolean {
    return this.subjects.size === 0;
  }

  get held(): number {
    return this.options.scheduler.held;
  }

  get following(): number {
    return Math.max(0, this.waiting - this.ready.urgent.length - this.ready.others.length);
  }

  get hasFreePlace(): boolean {
    const { concurrency } = this.options;
    return this.occupied < concurrency && this.bytes.inPlaces < concurrency * bytesOfPlace && !this.isGathering;
  }

  /** Whether a message has waited for a place since before this time. */
  hasWaitedSince(time: number): boolean {
    for (const list of this.subjects.values()) if (list.some(({ job }) => job.since < time)) return true;
    return false;
  }

  /** Returns waiting messages, by default all. */
  release(matches: (job: Job) => boolean = () => true, lists: Iterable<Waiting[]> = this.subjects.values()): void {
    const { scheduler } = this.options;
    for (const list of lists)
      for (const waiting of list.splice(0))
        if (matches(waiting.job)) scheduler.settle(this.leave(waiting), scheduler.returned(waiting.job));
        else list.push(waiting);
  }

  private readonly add = (jobs: readonly Job[]): void => {
    const { scheduler, prefetch, batchBy } = this.options;
    for (const job of jobs) {
      const read = scheduler.read(job);
      if (!read) continue;
      const { subject } = read.event;
      const { length } = job.message.body;
      const waiting = {
        job,
        read: this.bytes.waiting < mostParsedBytes ? read : undefined,
        group: batchBy && groupOf(read.event, batchBy),
      };
      const earlier = this.subjects.get(subject);
      this.waiting += 1;
      this.bytes.waiting += length;
      if (earlier) earlier.push(waiting);
      else {
        this.subjects.set(subject, [waiting]);
        this.lineUp(subject);
        this.gather();
      }
      if (!job.work.isUrgent) prefetch.arrived(length, this);
    }
  };

  private leave({ job }: Waiting): Job {
    this.waiting -= 1;
    this.bytes.waiting -= job.message.body.length;
    return job;
  }

  private lineUp(subject: string): void {
    const next = this.subjects.get(subject)?.[0];
    if (next) this.ready[next.job.work.isUrgent ? 'urgent' : 'others'].push(subject);
    else this.subjects.delete(subject);
  }

  /** Messages of one turn of the event loop share a batch. */
  private gather(): void {
    if (this.options.batchSize === 1) return this.fill();
    if (!this.isGathering) setImmediate(() => this.fill());
    this.isGathering = true;
  }

  private fill(): void {
    this.isGathering = false;
    while (this.hasFreePlace && this.ready.urgent.length + this.ready.others.length > 0) {
      const taken = this.take();
      this.occupied += 1;
      this.bytes.inPlaces += taken.bytes;
      this.options.scheduler.run(taken.jobs).then(
        () => this.free(taken),
        (error: unknown) => this.fail(taken, error),
      );
    }
  }

  /** All places share the bytes of one batch, but each can take one message. */
  private take(): Taken {
    const { batchSize, scheduler } = this.options;
    const taken: Taken = { jobs: [], subjects: [], bytes: 0, group: undefined };
    const isOfGroup = ({ group }: Waiting): boolean => taken.jobs.length === 0 || group === taken.group;
    const fits = ({ job }: Waiting): boolean =>
      taken.jobs.length === 0 ||
      (taken.jobs.length < batchSize &&
        job.work === taken.jobs[0]?.job.work &&
        this.bytes.inPlaces + taken.bytes + job.message.body.length <= mostBatchBytes);
    // Subjects of other groups are passed over, and keep their turn.
    for (let passed = 0; ;) {
      const ready = this.ready.urgent.length > 0 ? this.ready.urgent : this.ready.others;
      const subject = ready[passed];
      const list = subject === undefined ? undefined : this.subjects.get(subject);
      if (subject === undefined || !list || (list[0] && !fits(list[0]))) return taken;
      if (list[0] && !isOfGroup(list[0])) {
        passed += 1;
        continue;
      }
      if (passed === 0) ready.shift();
      else ready.splice(passed, 1);
      taken.subjects.push(subject);
      for (let next = list[0]; next && fits(next) && isOfGroup(next); next = list[0]) {
        taken.group = next.group;
        list.shift();
        const job = this.leave(next);
        const read = next.read ?? scheduler.read(job);
        if (read) taken.jobs.push(read);
        taken.bytes += job.message.body.length;
      }
    }
  }

  private free({ jobs, subjects, bytes }: Taken): void {
    this.occupied -= 1;
    this.bytes.inPlaces -= bytes;
    for (const { job, event } of jobs)
      // Later messages of the subject must not overtake one that has waited for too long.
      if (isLate(job.deadline)) this.release(() => true, [this.subjects.get(event.subject) ?? []]);
    for (const subject of subjects) this.lineUp(subject);
    this.fill();
    if (jobs[0] && !jobs[0].job.work.isUrgent) this.options.prefetch.count(jobs.length, this);
  }

  private fail(taken: Taken, error: unknown): void {
    this.options.onError(error);
    for (const { job } of taken.jobs) this.options.scheduler.settle(job, release);
    this.free(taken);
  }
}
