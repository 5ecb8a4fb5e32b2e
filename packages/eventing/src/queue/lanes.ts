import { randomUUID } from 'node:crypto';
import { withDeadline } from '../core/background.js';
import type { CloudEvent } from '../core/event.js';
import type { Message, Outcome } from '../core/ports.js';
import type { GroupOptions } from '../engine/consumer-types.js';
import { groupsLock } from '../postgres/jobs-schema.js';
import {
  arrayIn,
  arrayOf,
  firstRows,
  indexKeyOf,
  microsecondsOf,
  millisecondsOf,
  millisecondsUntil,
  type Parameter,
  statementOf,
  storable,
  timeOf,
  unflushed,
} from '../postgres/sql.js';
import { type ClaimResult, firstId, type JobRow, JobStore, type JobStoreOptions, lateMicroseconds } from './store.js';
import { type MessageRow, readMessage } from './stored-messages.js';
import type { Job } from './table.js';

export interface LaneOptions {
  readonly group: GroupOptions | undefined;
  readonly priorityBy: string | undefined;
  /** The maximum number of jobs per handler call. */
  readonly batchSize: number;
  readonly isTimers: boolean;
  readonly decode: (message: Message) => CloudEvent;
  /** Called when a group's events have let its timers go first. */
  readonly onYield: () => void;
}

interface Claimed {
  readonly claimed: readonly string[];
  readonly reclaimed: readonly string[];
  readonly hasYielded: boolean;
  readonly nextMs: number | null;
}

interface NewRow extends MessageRow, Record<'due' | 'now' | 'found', number | string> {
  /** Null when there is no new job. */
  readonly id: string | null;
  readonly next: number | string | null;
  /** The last row that the statement could look at, as JSON. Null if there are no more. */
  readonly edge: string | null;
}

/** SQL: the next poll finds the jobs that are due after this time. */
const soon = `now() + interval '2 seconds'`;

const timerPriority = 10;
/** One statement sorts at most `rows`, and scans at most `passed`. Claims wait `longestMs` for a large backlog to be sorted. */
const sorting = { rows: 500, passed: 10_000, bytes: 4 * 1024 * 1024, longestMs: 5_000, pauseMs: 100 };
/** How far thorough polls look back for new events, and how often they look at all of them. */
const lookBack = { microseconds: 60_000_000, whollyEveryMs: 300_000 };
/** How long freed groups wait for this instance's next claim, before other instances are told. */
const wakeMs = 50;

/**
 * Claims the jobs of a consumer by priority, and in turns between groups. The jobs are ordinary rows of eventing.jobs, so any relay can add them
 * and an instance without these options can claim them. Only the consumer knows its options and its message format, so before it claims, it sorts
 * the new rows into lanes: one for each group and priority. The cursor says how far it has sorted.
 */
export class LaneStore extends JobStore {
  private readonly priorities: string;
  /** Groups with a job that was settled since the last claim. */
  private readonly woken = new Set<string>();
  private waking: NodeJS.Timeout | undefined;
  private sortAt = 0;
  private sorted: { readonly nextMs: Promise<number>; readonly waitUntil: number } | undefined;
  private isDraining = false;
  private lookedWhollyAt = performance.now();

  constructor(
    options: JobStoreOptions,
    private readonly lanes: LaneOptions,
  ) {
    super(options);
    this.priorities = lanes.isTimers ? `array[${timerPriority}]` : 'array[9, 8, 7, 6, 5, 4, 3, 2, 1, 0]';
  }

  override firstDue(parameter: Parameter, isThorough: boolean): string {
    // A timer can be set to any time in the past.
    const isWhole = isThorough && (this.lanes.isTimers || performance.now() - this.lookedWhollyAt > lookBack.whollyEveryMs);
    if (isWhole) this.lookedWhollyAt = performance.now();
    const since = isWhole ? 0 : this.cursor.due - (isThorough ? lookBack.microseconds : 0);
    // The result also tells from when to sort, so an overdue lane must not report its own time.
    return `select least((
              select due from ${this.rows(parameter)} and priority is null and due >= ${timeOf(parameter(`${since}`))} and due < ${soon}
              order by due limit 1), (
              select min((
                select greatest(due, now()) from eventing.lanes
                where consumer = ${parameter(this.options.consumer)}::text and priority = wanted and isfinite(due) and due < ${soon}
                order by due limit 1))
              from unnest(${this.priorities}) wanted))`;
  }

  override async claim(limit: number, mostBytes: number): Promise<ClaimResult> {
    const [claim, began] = [randomUUID(), Date.now()];
    const sortMs = await this.sort();
    const { claimed, reclaimed, nextMs } = await this.claimFromLanes(claim, limit, mostBytes);
    const rows =
      claimed.length === 0
        ? []
        : await this.build<JobRow>(
            'read',
            (
              parameter,
            ) => `select coalesce(key, id::text) as key, id::text as id, ${microsecondsOf('due')} as due, rounds, postponed as state,
                              ${millisecondsOf('first_failed_at')} as failed, encode(body, 'base64') as body, envelope, group_key from eventing.jobs
                            where id = any (${arrayIn(parameter(arrayOf(claimed)), 'uuid')}) and claim = ${parameter(claim)}::text::uuid`,
          );
    const byId = new Map(rows.map((row) => [row.id, { ...row, was_claimed: Number(reclaimed.includes(row.id)) }]));
    const jobs = this.jobsOf(
      claimed.flatMap((id) => byId.get(id) ?? []),
      claim,
    );
    return { jobs, nextMs: Math.max(0, Math.min(sortMs, nextMs ?? Infinity)), claimedUpTo: began, overdueMs: 0 };
  }

  /** A lane that is not woken continues when the claim would have expired. */
  override settled({ group = '' }: Job, { type }: Outcome): boolean {
    if (type === 'done' && this.lanes.group?.concurrency === undefined) return false;
    this.woken.add(group);
    this.waking ??= setTimeout(() => void this.wake(), wakeMs).unref();
    return true;
  }

  override async drain(): Promise<void> {
    this.isDraining = true;
    await Promise.allSettled([this.sorted?.nextMs, this.wake()]);
  }

  private async wake(): Promise<void> {
    // The next claim reports an outage.
    if (this.woken.size > 0) await Promise.allSettled([this.claimFromLanes(firstId, 0, 0)]);
  }

  private async claimFromLanes(claim: string, limit: number, mostBytes: number): Promise<Claimed> {
    const { consumer, table } = this.options;
    const { group, batchSize, onYield } = this.lanes;
    const woken = arrayOf([...this.woken]);
    this.woken.clear();
    clearTimeout(this.waking);
    this.waking = undefined;
    const spacingMs = group?.rateLimit && group.rateLimit.perMs / group.rateLimit.max;
    const [row] = await this.build<{ claimed: string }>(
      'claim-lanes',
      (parameter) => `select ${unflushed} as setting, eventing.claim_from_lanes(${parameter(consumer)}::text, ${this.priorities},
        ${parameter(woken)}::text::text[], ${parameter(claim)}::text::uuid, ${table.claimMs}, ${parameter(limit)}::integer,
        ${parameter(Math.floor(mostBytes))}::integer, ${parameter(group ? batchSize : limit)}::integer, ${group?.concurrency ?? 'null'},
        ${spacingMs ?? 'null'}) as claimed`,
    );
    const claimed = JSON.parse(row?.claimed ?? '') as Claimed;
    if (claimed.hasYielded) onYield();
    return claimed;
  }

  /** Resolves with the milliseconds until there are more new jobs. Sorting a large backlog continues beside the claims. */
  private async sort(): Promise<number> {
    const now = performance.now();
    if (!this.sorted && this.reported === Infinity && now < this.sortAt) return Infinity;
    this.sorted ??= { nextMs: this.sortAll().finally(() => (this.sorted = undefined)), waitUntil: now + sorting.longestMs };
    return withDeadline(this.sorted.nextMs, Math.max(0, this.sorted.waitUntil - now), () => sorting.pauseMs);
  }

  private async sortAll(): Promise<number> {
    while (!this.isDraining) {
      this.rewind();
      const all = await this.build<NewRow>('find-new', (parameter) => this.findNew(parameter));
      const rows = all.filter(({ id }) => id !== null);
      if (rows.length > 0) await this.build('sort', (parameter) => this.moveToLanes(parameter, rows));
      const [summary, last] = [all[0], rows.at(-1)];
      if (last?.id && (rows.length === sorting.rows || rows.length < Number(summary?.found)))
        this.cursor = { due: Number(last.due), id: last.id };
      else if (summary?.edge) this.cursor = JSON.parse(summary.edge) as { due: number; id: string };
      else {
        const nextMs = Number(summary?.next ?? Infinity);
        this.cursor = { due: Number(summary?.now) - lateMicroseconds, id: firstId };
        this.sortAt = performance.now() + Math.min(nextMs, rows.length > 0 ? 0 : sorting.pauseMs);
        return nextMs;
      }
    }
    return Infinity;
  }

  private findNew(parameter: Parameter): string {
    const rows = this.rows(parameter);
    const ahead = `select id, due, priority, body, envelope from ${rows} and due <= now()
                     and (due, id) >= (${timeOf(parameter(`${this.cursor.due}`))}, ${parameter(this.cursor.id)}::text::uuid) order by due, id`;
    const passed = `(${firstRows(ahead, sorting.passed)}) passed`;
    return `with found as (select * from ${passed} where priority is null limit ${sorting.rows})
            select summary.*, id::text as id, ${microsecondsOf('due')} as due, encode(body, 'base64') as body, envelope from (
              select ${microsecondsOf('now()')} as now, count(*)::integer as found, (
                select ceil(${millisecondsUntil('due')}) from ${rows} and priority is null and due > now() and due < ${soon}
                order by due limit 1) as next, case when count(*) < ${sorting.rows} then (
                select json_build_object('due', ${microsecondsOf('due')}, 'id', id)::text
                from (select due, id from ${passed} offset ${sorting.passed - 1}) last) end as edge
              from found) summary
            left join (
              select *, sum(octet_length(body)) over (order by due, id rows between unbounded preceding and 1 preceding) as earlier from found
            ) sized on coalesce(earlier, 0) < ${sorting.bytes} order by sized.due, sized.id`;
  }

  /**
   * The lock keeps a claim from deleting a lane as empty while this statement adds jobs to it. The lane is written even if its time stays the same,
   * so that a claim under REPEATABLE READ, which cannot see the new jobs, fails and is repeated.
   */
  private moveToLanes(parameter: Parameter, rows: readonly NewRow[]): string {
    const consumer = `${parameter(this.options.consumer)}::text`;
    const lanes = JSON.stringify(Object.fromEntries(rows.map((row) => [row.id, this.laneOf(row)])));
    const ids = arrayIn(parameter(arrayOf(rows.map(({ id }) => id ?? ''))), 'uuid');
    return `with sorted as (
              update eventing.jobs set (priority, group_key, source) = (
                select (lane ->> 0)::smallint, lane ->> 1, lane ->> 2 from (select (select ${parameter(lanes)}::text::jsonb) -> id::text as lane) entry)
              where id = any (array(select id from eventing.jobs where id = any (${ids}) and priority is null for update skip locked))
              returning priority, group_key, due),
            lane as materialized (select group_key, priority, min(due) as due from sorted group by group_key, priority),
            locked as materialized (select pg_advisory_xact_lock(${groupsLock}, hashtext(${consumer}))::text, ${unflushed} from (select count(*) from lane) done)
            insert into eventing.lanes as known select ${consumer}, lane.* from locked, lane
            on conflict (consumer, group_key, priority) do update
            set due = case when known.due > clock_timestamp() then excluded.due else known.due end`;
  }

  /** The priority, group and source of a job. A message that cannot be read becomes a dead letter when it is claimed. */
  private laneOf(row: NewRow): readonly [number, string, string | null] {
    const { group, priorityBy, isTimers } = this.lanes;
    const event = this.read(row);
    const textOf = (name: string | undefined): string => {
      const value: unknown = event && name !== undefined ? Reflect.get(event, name) : undefined;
      return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
    };
    const key = indexKeyOf(textOf(group?.by));
    if (isTimers) return [timerPriority, key, null];
    const priority = textOf(priorityBy);
    return [/^\s*\d\s*$/.test(priority) ? Number(priority) : 0, key, event ? storable(event.source) : null];
  }

  private rows(parameter: Parameter): string {
    return `eventing.jobs where consumer = ${parameter(this.options.consumer)}::text and key is ${this.lanes.isTimers ? 'not null' : 'null'}`;
  }

  private build<Row extends object>(step: string, build: (parameter: Parameter) => string): Promise<Row[]> {
    const { text, values } = statementOf(build);
    return this.query<Row>(step, text, values);
  }

  private read(row: NewRow): CloudEvent | undefined {
    try {
      const content = readMessage(row);
      return content && this.lanes.decode({ ...content, failedDeliveries: 1, redelivered: false });
    } catch {
      return undefined;
    }
  }
}
