import { withDeadline } from '../core/background.js';
import { groupBy } from '../core/collections.js';
import type { Queryable } from '../core/database-client.js';
import { isInHandler } from '../engine/handler-scope.js';
import { readInstances } from '../postgres/instances.js';
import { unlessTimersAreFake, untilQuiet } from './idle.js';
import { moveStoredTimes, readClock, type StoredClock } from './moved-time.js';
import type { Runtime } from './runtime.js';

interface ClockOptions {
  readonly service: string;
  readonly namespace: string;
  readonly transport: 'process' | 'postgres' | 'rabbitmq';
  readonly database: Queryable;
  /**
   * If true, the service's time moves only in `advance`, and not when another service joins. The shop's services set it, because
   * their orders must not expire just because another database still has the time of an earlier test.
   */
  readonly movesOnlyInAdvance?: boolean;
}

/** A running service whose time can be moved. */
interface Member extends ClockOptions {
  readonly runtime: Runtime;
  schemaId: string;
  offsetMs: number;
  /** Settles when all calls of `advance` that affect this service have ended. */
  turn: Promise<unknown>;
}

const running = new Set<Member>();
/** The clocks that were created since the last `advance`. Some belong to instances that only publish. */
const clocks = new Set<WeakRef<Clock>>();
const clockCleanup = new FinalizationRegistry<WeakRef<Clock>>((reference) => clocks.delete(reference));
/** Until a test has moved the time, the clock runs no extra statements. */
let hasMoved = false;
const quietPollMs = 2;
const followTimeoutMs = 1_000;

/**
 * The time of a service, which tests can move forward.
 *
 * - The offset is stored in the database. So it survives a restart, and ends with the schema.
 * - Services of this process move together when they share a database, or exchange events without a broker.
 * - An instance that does not run follows the time of its database.
 * - Time moves in steps, from one due time to the next, and only while no work is due or running.
 */
export class Clock {
  private member: Member | undefined;

  /** What this instance has last read from its database while it was not running. */
  private stored: StoredClock | undefined;

  constructor(private readonly options: ClockOptions) {
    if (this.refusal) return;
    const reference = new WeakRef(this);
    clocks.add(reference);
    clockCleanup.register(this, reference);
  }

  /** How far the time has been moved. An instance that does not run follows a running one. */
  get offsetMs(): number {
    const { member, stored, options } = this;
    if (member && running.has(member)) return member.offsetMs;
    if (options.movesOnlyInAdvance) return member?.offsetMs ?? 0;
    for (const other of running)
      if (other.database === options.database || other.schemaId === stored?.schemaId || shareProcessBus(other, options))
        return other.offsetMs;
    return (stored ?? member)?.offsetMs ?? 0;
  }

  /** Whether the time may have been moved without this instance. Then call `follow` before you use its time. */
  get mayBeBehind(): boolean {
    return hasMoved && !this.refusal && !(this.member && running.has(this.member));
  }

  async follow(database = this.options.database): Promise<void> {
    this.stored = await readClock(database);
  }

  now(): Date {
    return new Date(Date.now() + this.offsetMs);
  }

  /** Takes the time of the database and of the other services. Call it before the runtime attaches. */
  async join(runtime: Runtime): Promise<void> {
    if (this.refusal) return;
    this.member = { ...this.options, runtime, ...(await readClock(runtime.database)), turn: Promise.resolve() };
    running.add(this.member);
    this.stored = undefined;
    hasMoved ||= this.member.offsetMs > 0;
    if (this.options.movesOnlyInAdvance || groupOf(this.member).every(({ offsetMs }) => offsetMs === this.offsetMs)) return;
    const group = await checkGroup(this.member);
    const protectedSchemas = new Set(group.filter((one) => one.movesOnlyInAdvance).map(({ schemaId }) => schemaId));
    await move(
      group.filter(({ schemaId }) => !protectedSchemas.has(schemaId)),
      0,
    );
  }

  leave(): void {
    if (this.member) running.delete(this.member);
  }

  /** Overlapping calls run one after another. With `untilIdle`, time then moves on for as long as work waits for a retry or a rate limit. */
  async advance(ms: number, { untilIdle = false } = {}): Promise<void> {
    const { member, refusal } = this;
    if (refusal) throw new Error(refusal);
    if (isInHandler()) throw new Error('advance() waits for all handlers, so a handler cannot call it');
    if (!member || !running.has(member)) throw new Error('Call start() before advance()');
    const group = groupOf(member);
    hasMoved = true;
    const advancing = Promise.all(group.map(({ turn }) => turn))
      .then(() => this.inviteOthers())
      .then(() => advance(member, ms, untilIdle));
    const turn = Promise.allSettled([advancing]).then(() => undefined);
    for (const other of group) other.turn = turn;
    await unlessTimersAreFake('advance', advancing);
  }

  /** Lets instances that were never started find out which database they use. One from an earlier test may have a closed or hanging client. */
  private async inviteOthers(): Promise<void> {
    const others = [...clocks].flatMap((reference) => reference.deref() ?? []).filter((clock) => !clock.member);
    clocks.clear();
    await withDeadline(Promise.allSettled(others.map((clock) => clock.follow())), followTimeoutMs, () => undefined);
  }

  /** Why this clock cannot be advanced. Undefined if it can. */
  private get refusal(): string | undefined {
    if (process.env['NODE_ENV'] === 'production') return 'advance() is for tests, and is refused with NODE_ENV=production';
    if (this.options.transport !== 'rabbitmq') return undefined;
    return "advance() cannot move the time of RabbitMQ: in tests, leave out `broker` or set it to 'memory'";
  }
}

const shareProcessBus = (a: ClockOptions, b: ClockOptions): boolean =>
  a.transport === 'process' && b.transport === 'process' && a.namespace === b.namespace;

/** The services that move together with this one, and itself. */
const groupOf = (member: Member): readonly Member[] => {
  const group = new Set([member]);
  for (const one of group)
    for (const other of running) if (other.schemaId === one.schemaId || shareProcessBus(one, other)) group.add(other);
  return [...group];
};

/** Like `groupOf`, but leaves out services that an earlier test left running with a closed client or a dropped schema. */
const checkGroup = async (member: Member): Promise<readonly Member[]> => {
  const checks = groupOf(member).map(async (one) => {
    try {
      one.schemaId = (await readClock(one.runtime.database)).schemaId;
      return [one];
    } catch (error) {
      if (one === member) throw error;
      return [];
    }
  });
  return (await Promise.all(checks)).flat();
};

const advance = async (member: Member, ms: number, untilIdle: boolean): Promise<void> => {
  const known = new Set(groupOf(member));
  const reachable = new Set(await checkGroup(member));
  /** Services can start and stop meanwhile, so this returns the current group, without the services that failed `checkGroup`. */
  const group = (): readonly Member[] => {
    if (!running.has(member)) throw new Error(`${member.service} stopped during advance()`);
    return groupOf(member).filter((one) => reachable.has(one) || !known.has(one));
  };
  await checkNoneOutside(group());
  let left = ms;
  while (left > 0) {
    const { nextMs } = await untilQuiet(() => readNextDueOf(group()), quietPollMs);
    const step = Math.min(left, Math.ceil(nextMs));
    if (await moveIfIdle(group(), step)) left -= step;
  }
  // Wait for the work that is due at the new time. Only with `untilIdle` can `hasOpenWork` be true, and then time moves further.
  for (;;) {
    const { nextMs, hasOpenWork } = await untilQuiet(() => readNextDueOf(group(), untilIdle), quietPollMs);
    if (!hasOpenWork) return;
    if (Number.isFinite(nextMs)) await moveIfIdle(group(), Math.ceil(nextMs));
  }
};

/** A service in another process, or on RabbitMQ, would not learn of the moved time. */
const checkNoneOutside = async (group: readonly Member[]): Promise<void> => {
  const instances = await Promise.all(group.map(({ runtime }) => readInstances(runtime.database)));
  const outside = instances.flat().find(({ service }) => !group.some((one) => one.service === service));
  if (outside)
    throw new Error(
      `advance() cannot move the time of ${outside.service}, which uses the same database in another process or with RabbitMQ. Run it in this process without RabbitMQ, or give this test a database of its own`,
    );
};

/** `nextMs` is the time until work is due. The instances of a consumer share its rate limit, so if one of them must wait, all do. */
const readNextDueOf = async (group: readonly Member[], looksForOpenWork = false) => {
  // Open work is read first, because work that falls due between the two reads must show in `nextMs`.
  const open = looksForOpenWork ? await Promise.all(group.map(({ runtime }) => runtime.pendingWork.hasOpenWork())) : [];
  const states = await Promise.all(group.map(({ runtime }) => runtime.pendingWork.lookAhead()));
  const consumers = groupBy(
    states.flatMap((state) => state.consumers),
    ({ consumer }) => consumer,
  );
  const waits = [...consumers.values()].map((instances) => {
    if (instances.some(({ isBusy }) => isBusy)) return 0;
    return Math.max(Math.min(...instances.map(({ dueMs }) => dueMs)), ...instances.map(({ limitedMs }) => limitedMs));
  });
  const nextMs = Math.min(...waits);
  const isIdle = nextMs > 0 && states.every(({ isPublishing }) => !isPublishing);
  const revision = group.map(({ runtime }) => runtime.pendingWork.revision).join();
  return { isIdle, nextMs, hasOpenWork: open.includes(true), revision };
};

/**
 * Real time passes too, so work may have become due since the last check. In that case nothing moves, and this resolves with
 * false.
 */
const moveIfIdle = (group: readonly Member[], ms: number): Promise<boolean> =>
  move(group, ms, async () => (await readNextDueOf(group)).isIdle);

/**
 * Moves all services to `ms` after the one that is furthest ahead, so 0 only aligns them. No claim runs meanwhile, because it
 * would mix old and new times.
 */
const move = async (group: readonly Member[], ms: number, mayMove?: () => Promise<boolean>): Promise<boolean> => {
  const furthest = (members: readonly Member[]): number => Math.max(...members.map(({ offsetMs }) => offsetMs));
  const offsetMs = furthest(group) + ms;
  await Promise.all(group.map(({ runtime }) => runtime.loop.hold()));
  try {
    if (mayMove && !(await mayMove())) return false;
    for (const members of groupBy(group, ({ schemaId }) => schemaId).values()) {
      const [first] = members;
      const behindMs = offsetMs - furthest(members);
      if (first && behindMs > 0)
        await moveStoredTimes(first.runtime.database, [...first.runtime.queueTables, ...first.runtime.parts], behindMs, offsetMs);
      for (const member of members) member.offsetMs = offsetMs;
    }
    return true;
  } finally {
    for (const { runtime } of group) runtime.loop.goOn();
  }
};
