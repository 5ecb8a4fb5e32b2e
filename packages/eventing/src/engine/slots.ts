import type { CloudEvent } from '../core/event.js';
import { type Processor, release, type Turn } from '../core/ports.js';
import type { MessageTest } from './attempt.js';
import { ByteBudget, smallBytes } from './byte-budget.js';
import { isLate } from './deadline.js';
import type { Load, Prefetch } from './prefetch.js';
import type { Scheduler } from './scheduler.js';
import { type DecodedTask, maxBatchBytes, type Task, type Work } from './tasks.js';
import type { TimerPriority } from './timer-priority.js';

interface SlotsOptions {
  readonly scheduler: Scheduler;
  readonly prefetch: Prefetch;
  readonly timerPriority: TimerPriority;
  /** The number of slots. */
  readonly concurrency: number;
  /** The maximum number of events in one slot. */
  readonly batchSize: number;
  /** The events in a slot have equal keys. */
  readonly batchKeyOf?: ((event: CloudEvent) => string) | undefined;
  /** Called when `isSaturated` has changed. */
  readonly onSaturation: () => void;
  /** Called when a slot has finished messages that occupied it for `ms`. */
  readonly onFinished?: ((messages: number, ms: number) => void) | undefined;
  readonly onError: (error: unknown) => void;
}

interface Waiting {
  readonly task: Task;
  /** Undefined when it was dropped to save memory. The message is then decoded again. */
  readonly decoded: DecodedTask | undefined;
  readonly batchKey: string | undefined;
  /** See `Work.nameHandlers`. */
  readonly handlers: string | undefined;
  /** Since when the message has been waiting only for a slot, on the clock of `performance.now()`. */
  readyAt?: number;
  /** A message is reserved only once, because the slot that had reserved it may still lock its inbox record. */
  wasReserved?: true;
}

/** An occupied slot, with the messages that it has taken. */
interface Slot {
  readonly tasks: DecodedTask[];
  readonly subjects: string[];
  /** On the clock of `performance.now()`. */
  readonly takenAt: number;
  bytes: number;
}

/** A message or batch above this size counts as several slots. */
const bytesPerSlot = 1024 * 1024;
/**
 * Bodies are stored outside the heap, but a parsed event can take 20 times their size on it. Beyond this budget, waiting messages
 * are kept unparsed.
 */
const waitingBytes = new ByteBudget(2 * bytesPerSlot);
/** The budget for the messages in all slots of the process. Its limit is set by the consumer with the most slots. */
const runningBytes = new ByteBudget(0);
/** After saturation, a free slot waits this long, so that both timers and events have arrived before it chooses between them. */
const refillMs = 100;
/** A commit can be slow or fail. After this time, any slot may take the message that was reserved to follow it. */
const reservationMs = 250;

/**
 * Assigns the messages of a consumer to its slots.
 *
 * - A free slot takes the next message at once, or a batch of those that are waiting.
 * - A subject is in one slot at a time, and its messages begin in the order of their arrival.
 * - A turn of a group with limits is in one slot at a time too, because those limits count turns. See queue/lanes.ts.
 */
export class Slots implements Load {
  /** Whether messages were released because all slots were busy for too long. Reset when a slot becomes free. */
  isSaturated = false;
  /** The waiting messages by subject. A subject has an entry while it has waiting messages or occupies a slot. */
  private readonly subjects = new Map<string, Waiting[]>();
  /** Subjects that wait for a slot. */
  private readonly ready = { timers: [] as string[], events: [] as string[] };
  private readonly watched = new WeakSet<AbortSignal>();
  private readonly bytes = { waiting: waitingBytes.share(), running: runningBytes.share() };
  private waitingCount = 0;
  private readonly occupied = new Set<Slot>();
  /** The group of each turn that is in a slot, by the turn's id. */
  private readonly runningTurns = new Map<string, string>();
  /** Subjects that have left `ready` for a slot that is about to become free. See postgres/chain.ts. */
  private readonly reserved = new Map<Slot, { readonly subject: string; readonly expiry: NodeJS.Timeout }>();
  /** Whether a call of `fill` is scheduled, in which case slots must stay free until then. */
  private isFillPending = false;
  private lacksMemory = false;

  constructor(private readonly options: SlotsOptions) {
    runningBytes.limit = Math.max(runningBytes.limit, options.concurrency * bytesPerSlot);
  }

  /** The returned processor can be called again before it has resolved. */
  processorOf(work: Work): Processor {
    return (messages, signal) => {
      if (!this.watched.has(signal)) {
        signal.addEventListener('abort', () => this.release((task) => task.deadline.signal === signal), { once: true });
        this.watched.add(signal);
      }
      return this.options.scheduler.inFlight.accept(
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
    return this.options.scheduler.inFlight.held;
  }

  /** The number of messages that wait behind an earlier message of their subject. */
  get following(): number {
    return Math.max(0, this.waitingCount - this.ready.timers.length - this.ready.events.length - this.reserved.size);
  }

  get bytesOfOthers(): number {
    return waitingBytes.used - this.bytes.waiting.bytes;
  }

  get hasFreeSlot(): boolean {
    const { concurrency } = this.options;
    return (
      this.occupied.size < concurrency &&
      this.bytes.running.bytes < concurrency * bytesPerSlot &&
      !this.isFillPending &&
      !this.lacksMemory
    );
  }

  /** Whether a message has waited since before this time, for a slot or for its subject. */
  hasWaitedSince(time: number): boolean {
    for (const list of this.subjects.values()) if (list.some(({ task }) => task.since < time)) return true;
    return false;
  }

  /** The subjects that have occupied a slot since before this time. */
  subjectsRunningSince(time: number): readonly string[] {
    return [...this.occupied].flatMap(({ takenAt, subjects }) => (takenAt < time ? subjects : []));
  }

  /**
   * If a subject has waited for a slot since before `time`, this instance is overloaded, so it releases its waiting messages to
   * other instances. It releases all subjects that are waiting for a slot, so that they keep their order.
   */
  shed(time: number): void {
    const { timers, events } = this.ready;
    const hasWaited = (subject: string): boolean => (this.subjects.get(subject)?.[0]?.readyAt ?? Infinity) < time;
    // With a slot free, messages wait only for memory. That is no saturation, which ends only when a slot of this consumer finishes.
    if (this.occupied.size < this.options.concurrency || !(timers.some(hasWaited) || events.some(hasWaited))) return;
    for (const subject of [...timers.splice(0), ...events.splice(0)]) {
      this.release(() => true, [this.subjects.get(subject) ?? []]);
      this.subjects.delete(subject);
    }
    this.isSaturated = true;
    this.options.onSaturation();
  }

  /** Releases waiting messages, by default all. */
  release(matches: (task: Task) => boolean = () => true, lists: Iterable<Waiting[]> = this.subjects.values()): void {
    const { scheduler } = this.options;
    for (const list of lists)
      for (const waiting of list.splice(0))
        if (matches(waiting.task)) scheduler.inFlight.settle(this.leave(waiting), scheduler.inFlight.returned(waiting.task));
        else list.push(waiting);
  }

  private readonly add = (tasks: readonly Task[]): void => {
    const { scheduler, prefetch, batchKeyOf } = this.options;
    for (const task of tasks) {
      const decoded = scheduler.inFlight.decodeOrSettle(task);
      if (!decoded) continue;
      const { subject } = decoded.event;
      const { length } = task.message.body;
      const waiting: Waiting = {
        task,
        decoded: this.bytes.waiting.admits(length) ? decoded : undefined,
        batchKey: batchKeyOf?.(decoded.event),
        handlers: task.work.nameHandlers?.(decoded.event),
      };
      const earlier = this.subjects.get(subject);
      this.waitingCount += 1;
      this.bytes.waiting.add(length);
      if (earlier) {
        if (earlier.length === 0) waiting.readyAt = performance.now();
        earlier.push(waiting);
      } else {
        this.subjects.set(subject, [waiting]);
        this.lineUp(subject);
        this.scheduleFill();
      }
      prefetch.arrived(length, this);
    }
  };

  /** Takes a message out of the counts of waiting messages and bytes. */
  private leave({ task }: Waiting): Task {
    this.waitingCount -= 1;
    this.bytes.waiting.remove(task.message.body.length);
    return task;
  }

  /** Puts a subject at the end of the line for a slot, or forgets it if none of its messages is waiting. */
  private lineUp(subject: string): void {
    const next = this.subjects.get(subject)?.[0];
    if (!next) {
      this.subjects.delete(subject);
      return;
    }
    next.readyAt = performance.now();
    this.ready[next.task.work.isUrgent ? 'timers' : 'events'].push(subject);
  }

  /** Messages that arrive in one iteration of the event loop share a batch. */
  private scheduleFill(): void {
    if (this.options.batchSize === 1) return this.fill();
    if (!this.isFillPending) setImmediate(this.fillNow);
    this.isFillPending = true;
  }

  private readonly fillNow = (): void => {
    this.isFillPending = false;
    this.lacksMemory = false;
    this.fill();
  };

  /** Gives waiting messages to the free slots. */
  private fill(): void {
    const { scheduler, timerPriority, batchSize } = this.options;
    const { timers, events } = this.ready;
    while (this.hasFreeSlot) {
      const hasTimers = timers.some(this.canStart);
      const hasEvents = events.some(this.canStart);
      if (!hasTimers && !hasEvents) return;
      const ready = hasTimers && (!hasEvents || timerPriority.favoursTimers) ? timers : events;
      this.lacksMemory = !this.bytes.running.admits(this.subjects.get(ready[0] ?? '')?.[0]?.task.message.body.length ?? 0);
      if (this.lacksMemory) return runningBytes.whenFree(this.fillNow);
      const slot = this.take(ready);
      this.occupied.add(slot);
      this.bytes.running.add(slot.bytes);
      const [first] = slot.tasks;
      if (first?.task.message.turn) this.beginTurns(slot, first.task.message.turn);
      if (first && batchSize === 1) first.reserveNext = this.reserveNext.bind(this, slot, first);
      scheduler.run(slot.tasks).then(
        () => this.free(slot),
        (error: unknown) => this.fail(slot, error),
      );
    }
  }

  private readonly canStart = (subject: string): boolean => !this.isTurnRunning(this.subjects.get(subject)?.[0]?.task);

  private isTurnRunning(task: Task | undefined): boolean {
    return task?.message.turn !== undefined && this.runningTurns.has(task.message.turn.id);
  }

  /** The leftovers of these turns wait for this slot, but are released if their group runs fewer turns than it could. A slot has one group. */
  private beginTurns({ tasks }: Slot, { group, wantedTurns }: Turn): void {
    for (const { task } of tasks) if (task.message.turn) this.runningTurns.set(task.message.turn.id, group);
    const running = [...this.runningTurns.values()].filter((other) => other === group).length;
    if (running < wantedTurns) this.release((task) => task.message.turn?.group === group && this.isTurnRunning(task));
  }

  /** Takes the messages for one slot. All slots of the process share the memory budget of one batch, but each can always take one message. */
  private take(ready: string[]): Slot {
    const { batchSize, scheduler } = this.options;
    const slot: Slot = { tasks: [], subjects: [], takenAt: performance.now(), bytes: 0 };
    let last: Waiting | undefined;
    let maxSize = batchSize;
    const maxSizeWith = ({ message }: Task): number => Math.min(maxSize, message.postponed?.maxBatchSize ?? Infinity);
    const mayJoin = ({ task, batchKey, handlers }: Waiting): boolean => {
      if (this.isTurnRunning(task)) return false;
      return !last || (batchKey === last.batchKey && handlers === last.handlers && slot.tasks.length < maxSizeWith(task));
    };
    const fits = ({ task }: Waiting): boolean => {
      if (slot.tasks.length === 0) return true;
      const bytes = slot.bytes + task.message.body.length;
      const hasMemory = runningBytes.used + bytes <= maxBatchBytes || this.bytes.running.bytes + bytes <= smallBytes;
      return slot.tasks.length < maxSize && task.work === slot.tasks[0]?.task.work && hasMemory;
    };
    // Subjects that may not join this batch are skipped, and keep their place in the line.
    let skipped = 0;
    for (;;) {
      const subject = ready[skipped];
      const list = subject === undefined ? undefined : this.subjects.get(subject);
      if (subject === undefined || !list || (list[0] && !fits(list[0]))) return slot;
      if (list[0] && !mayJoin(list[0])) {
        skipped += 1;
        continue;
      }
      if (skipped === 0) ready.shift();
      else ready.splice(skipped, 1);
      slot.subjects.push(subject);
      for (let next = list[0]; next && fits(next) && mayJoin(next); next = list[0]) {
        list.shift();
        const task = this.leave(next);
        const decoded = next.decoded ?? scheduler.inFlight.decodeOrSettle(task);
        slot.bytes += task.message.body.length;
        if (!decoded) continue;
        slot.tasks.push(decoded);
        last = next;
        maxSize = maxSizeWith(task);
      }
    }
  }

  /** Implements `ReserveNext` for a slot that is handling `present`. It reserves nothing while timers wait or the consumer is saturated. */
  private reserveNext(slot: Slot, present: DecodedTask, test: MessageTest): CloudEvent | undefined {
    const { timers, events } = this.ready;
    const [subject] = events;
    if (subject === undefined || timers.length > 0 || this.isSaturated || this.reserved.has(slot)) return undefined;
    const next = this.subjects.get(subject)?.[0];
    if (!next?.decoded || next.wasReserved || next.task.work !== present.task.work) return undefined;
    if (!test(present.task.message, present.event) || !test(next.task.message, next.decoded.event)) return undefined;

    events.shift();
    next.wasReserved = true;
    const expiry = setTimeout(() => {
      this.endReservation(slot);
      this.fill();
    }, reservationMs);
    this.reserved.set(slot, { subject, expiry });
    return next.decoded.event;
  }

  /** Puts the subject first in line again. */
  private endReservation(slot: Slot): void {
    const reservation = this.reserved.get(slot);
    if (!reservation) return;
    clearTimeout(reservation.expiry);
    this.reserved.delete(slot);
    this.ready.events.unshift(reservation.subject);
  }

  private free(slot: Slot): void {
    const { tasks, subjects, takenAt, bytes } = slot;
    const { prefetch, onSaturation, onFinished } = this.options;
    this.occupied.delete(slot);
    for (const { task } of tasks) if (task.message.turn) this.runningTurns.delete(task.message.turn.id);
    this.endReservation(slot);
    onFinished?.(tasks.length, performance.now() - takenAt);
    for (const { task, event } of tasks)
      // Later messages of the subject must not overtake one that has waited for too long.
      if (isLate(task.deadline)) this.release(() => true, [this.subjects.get(event.subject) ?? []]);
    for (const subject of subjects) this.lineUp(subject);
    if (this.isSaturated) {
      this.isSaturated = false;
      this.isFillPending = true;
      setTimeout(this.fillNow, refillMs).unref();
      onSaturation();
    }
    this.bytes.running.remove(bytes);
    this.lacksMemory = false;
    this.fill();
    if (tasks.length > 0) prefetch.count(tasks.length, this);
  }

  private fail(slot: Slot, error: unknown): void {
    this.options.onError(error);
    for (const { task } of slot.tasks) this.options.scheduler.inFlight.settle(task, release);
    this.free(slot);
  }
}
