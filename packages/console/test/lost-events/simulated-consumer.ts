// A publisher, RabbitMQ and the instances of one consumer, with a clock that the test moves. It assumes of RabbitMQ only what rabbitmq.long.spec.ts
// shows: a queue delivers in order, requeued messages go to its head, and retries and redriven letters go to its end.
import type { Checkpoint, EventKey, LogMark } from '@ordermill/eventing/internal';
import type { ConsumerView } from '../../src/lost-events/consumer-view.js';
import type { Entry, Trail } from '../../src/lost-events/missing-events.js';
import type { PublisherView } from '../../src/lost-events/publisher-view.js';

export const tickMs = 5_000;
const retryDelays = [10_000, 600_000];
const hiddenMs = 180_000;

export interface SimulatedEvent extends EventKey {
  commitsAt: number;
  /** How many more deliveries fail. */
  failures: number;
  deliveries: number;
  publishedAt?: number;
  handledAt?: number;
  redrivenAt?: number;
  /** Its row in eventing.retries. */
  row?: { dueAt: number; isDeadLetter: boolean };
}

interface Instance {
  id: number;
  /** Release 0.8.0 records no retries. */
  isOld: boolean;
  held: SimulatedEvent[];
  /** When it began to handle the first of them. */
  startedAt: number;
  requeues: number;
  isKilled: boolean;
  heartbeat?: { at: number; ids: string[]; requeues: number; recordsRetries: boolean };
}

export class SimulatedConsumer {
  now = 1_000_000;
  readonly log: SimulatedEvent[] = [];
  queue: SimulatedEvent[] = [];
  retries: { event: SimulatedEvent; returnsAt: number }[] = [];
  deadLetters: SimulatedEvent[] = [];
  instances: Instance[] = [];
  handlerMs = 0;
  isPaused = false;
  unboundUntil = 0;
  brokerDownUntil = 0;
  writesFailUntil = 0;
  /** How many rows of the log and of the retries the checks have read. */
  rowsRead = 0;
  /** The events that were lost, and the highest position that was handled. */
  readonly lost: SimulatedEvent[] = [];
  furthest = 0;
  private unpublished: SimulatedEvent[] = [];
  private readonly unwritten: { event: SimulatedEvent; dueAt: number; isDeadLetter: boolean }[] = [];
  private startedAt = 0;

  constructor(private readonly prefetch: number) {}

  get running(): Instance[] {
    return this.instances.filter(({ isKilled }) => !isKilled);
  }

  publish(count: number, { commitAfterMs = 0, failures = 0 } = {}): void {
    for (let index = 0; index < count; index += 1) {
      const position = String(this.log.length + 1);
      const key = { position, source: '/crm', id: position, type: 'a', subject: 'a', time: this.now, appendedAt: this.now };
      const event = { ...key, commitsAt: this.now + commitAfterMs, failures, deliveries: 0 };
      this.log.push(event);
      this.unpublished.push(event);
    }
  }

  start(isOld = false): Instance {
    this.startedAt += 1;
    const instance = { id: this.startedAt, isOld, held: [], startedAt: this.now, requeues: 0, isKilled: false };
    this.instances.push(instance);
    return instance;
  }

  /** The heartbeat of a killed instance stays until it is 30 seconds old. */
  end(instance: Instance, how: 'stop' | 'kill'): void {
    this.requeue(instance);
    instance.isKilled = true;
    if (how === 'stop') this.instances = this.instances.filter((other) => other !== instance);
  }

  pause(): void {
    this.isPaused = true;
    for (const instance of this.running) this.requeue(instance);
  }

  restartBroker(downMs: number): void {
    this.brokerDownUntil = Math.max(this.brokerDownUntil, this.now + downMs);
    for (const instance of this.running) this.requeue(instance);
    for (const retry of this.retries)
      if (retry.returnsAt <= this.brokerDownUntil) retry.returnsAt = this.brokerDownUntil + hiddenMs;
  }

  redrive(): void {
    for (const event of this.deadLetters) Object.assign(event, { redrivenAt: this.now, failures: 0 });
    this.queue.push(...this.deadLetters.splice(0));
  }

  lose(events: readonly SimulatedEvent[]): void {
    this.lost.push(...events);
  }

  tick(): void {
    this.now += tickMs;
    if (this.now >= this.writesFailUntil) this.writeRows();
    if (this.now >= this.brokerDownUntil) this.moveMessages();
    for (const instance of this.running) {
      if (this.now - (instance.heartbeat?.at ?? 0) < 10_000) continue;
      const { held, requeues, isOld } = instance;
      const recordsRetries = !isOld && this.unwritten.length === 0;
      instance.heartbeat = { at: this.now, ids: held.map(({ id }) => id), requeues, recordsRetries };
    }
  }

  private moveMessages(): void {
    const committed = this.unpublished.filter(({ commitsAt }) => commitsAt <= this.now);
    this.unpublished = this.unpublished.filter(({ commitsAt }) => commitsAt > this.now);
    for (const event of committed) {
      event.publishedAt = this.now;
      if (this.now <= this.unboundUntil) this.lose([event]);
      else this.queue.push(event);
    }
    this.queue.push(...this.retries.filter(({ returnsAt }) => returnsAt <= this.now).map(({ event }) => event));
    this.retries = this.retries.filter(({ returnsAt }) => returnsAt > this.now);
    if (!this.isPaused) for (const instance of this.running) this.work(instance);
  }

  private work(instance: Instance): void {
    if (instance.held.length === 0) instance.startedAt = this.now;
    for (;;) {
      instance.held.push(...this.queue.splice(0, this.prefetch - instance.held.length));
      const [event] = instance.held;
      if (!event || this.now - instance.startedAt < this.handlerMs) return;
      instance.held.shift();
      if (event.failures === 0) this.succeed(event, instance);
      else this.fail(event, instance);
      instance.startedAt = this.now;
    }
  }

  /** An inbox record has the time at which its transaction began. */
  private succeed(event: SimulatedEvent, { startedAt }: Instance): void {
    event.handledAt = startedAt;
    this.furthest = Math.max(this.furthest, Number(event.position));
  }

  private fail(event: SimulatedEvent, { isOld }: Instance): void {
    const delay = retryDelays[event.deliveries];
    event.failures -= 1;
    event.deliveries += 1;
    if (delay === undefined) this.deadLetters.push(event);
    else this.retries.push({ event, returnsAt: this.now + delay });
    if (!isOld) this.unwritten.push({ event, dueAt: this.now + (delay ?? 0), isDeadLetter: delay === undefined });
    if (this.now >= this.writesFailUntil) this.writeRows();
  }

  private writeRows(): void {
    for (const { event, dueAt, isDeadLetter } of this.unwritten.splice(0))
      event.row = { dueAt: Math.max(dueAt, this.now), isDeadLetter };
  }

  private requeue(instance: Instance): void {
    this.queue.unshift(...instance.held.splice(0));
    instance.requeues += 1;
  }

  /** What a console can see of the system. */
  view(): ConsumerView {
    const view: Pick<ConsumerView, keyof ConsumerView> = {
      publishers: [this.viewPublisher()],
      maxRetryMs: Math.max(...retryDelays),
      now: () => this.now,
      wasUpdated: async () => false,
      readDeadLetterIds: async () => new Set(this.deadLetters.map(({ id }) => id)),
      readInstances: async () => {
        const alive = this.instances.flatMap(({ id, heartbeat }) =>
          heartbeat && this.now - heartbeat.at < 30_000 ? { id, ...heartbeat } : [],
        );
        if (alive.length === 0) return undefined;
        return {
          inFlight: new Set(alive.flatMap(({ ids }) => ids)),
          unlisted: 0,
          epoch: alive.map(({ id, requeues }) => `${id} ${requeues}`).join(),
          lastStart: { at: this.startedAt, isRunning: alive.some(({ id }) => id === this.startedAt) },
          recordsRetries: alive.every(({ recordsRetries }) => recordsRetries),
        };
      },
      readQueue: async () => {
        // A saturated instance cancels its subscription.
        const isAttached = !this.isPaused && this.running.some(({ held }) => held.length < this.prefetch);
        return { readAt: this.now, isEmpty: isAttached && this.queue.length === 0, deadLetters: this.deadLetters.length };
      },
      readNewestHandled: async (after) => {
        const recent = this.log.filter(({ handledAt = 0 }) => handledAt > after);
        return { events: recent.slice(-1), handledUntil: Math.max(after, ...recent.map(({ handledAt = 0 }) => handledAt)) };
      },
    };
    return view as ConsumerView;
  }

  private viewPublisher(): PublisherView {
    const isIn = ({ publishedAt = Infinity }: SimulatedEvent, mark: LogMark): boolean => publishedAt <= Number(mark.snapshot);
    const isUnhandled = ({ handledAt }: SimulatedEvent): boolean => handledAt === undefined;
    const view: Pick<PublisherView, keyof PublisherView> = {
      service: 'crm',
      source: '/crm',
      findFirstCursor: async () => ({ last: { snapshot: '0', newest: '0' }, position: '0' }),
      readBookmarkAfter: async (known) => {
        const published = this.log.filter(({ publishedAt }) => publishedAt !== undefined);
        if (published.every((event) => isIn(event, known))) return undefined;
        return { at: this.now, mark: { snapshot: String(this.now), newest: published.at(-1)?.position ?? '0' } };
      },
      findAhead: async (position, { id }) => (Number(id) > Number(position) ? this.log[Number(id) - 1] : undefined),
      readUnhandled: async ({ last, ...cursor }, next, lastPosition) => {
        const isNew = (event: SimulatedEvent): boolean => isIn(event, next) && !isIn(event, last);
        const start = cursor.next ? Number(cursor.position) : this.log.findIndex(isNew);
        const edge = Math.max(start, Math.min(Number(lastPosition), Number(next.newest)));
        const events = this.log.slice(start, edge).filter(isNew);
        this.rowsRead += events.length;
        const reached: Checkpoint =
          edge >= Number(next.newest) ? { last: next, position: '0' } : { last, next, position: String(edge) };
        return { unhandled: events.filter(isUnhandled), reached };
      },
      readUnhandledRetries: async (after, until) => {
        const due = this.log.filter(({ row }) => row && row.dueAt > after && row.dueAt <= until);
        this.rowsRead += due.length;
        return { unhandled: due.filter(isUnhandled), reached: Math.max(after, ...due.map(({ row }) => row?.dueAt ?? 0)) };
      },
      search: async (entries: readonly Entry[], { furthest }: Trail) =>
        entries.flatMap((entry) => {
          const event = this.log[Number(entry.position) - 1];
          this.rowsRead += 1;
          if (!event || !isUnhandled(event)) return [];
          const { id, appendedAt, row, redrivenAt } = event;
          const collectableAt = row && !row.isDeadLetter ? row.dueAt : undefined;
          const retryDueAt = Math.max(collectableAt ?? 0, redrivenAt ?? 0) || undefined;
          const isOvertaken = Number(id) < Number(furthest);
          return {
            entry,
            id,
            appendedAt,
            retryDueAt,
            collectableAt,
            isOvertaken,
            isReplaying: false,
            isRefused: false,
            wasDeadLettered: false,
          };
        }),
    };
    return view as PublisherView;
  }
}
