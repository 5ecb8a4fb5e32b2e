import { randomUUID } from 'node:crypto';
import type { Outcome } from '../core/ports.js';
import type { GroupOptions } from '../engine/consumer-types.js';
import { arrayIn, arrayOf, microsecondsOf, millisecondsOf, type Parameter, storable, skipDiskFlush } from '../postgres/sql.js';
import { LaneSorter, type LaneSorterOptions } from './lane-sorter.js';
import { StartReports } from './start-reports.js';
import { type ClaimResult, type JobRow, JobStore, type JobStoreOptions } from './store.js';
import type { Job } from './table.js';

/** What this instance can start soon. */
export interface SubjectLimits {
  /** Jobs of these subjects would wait for a handler that is running here. */
  readonly busySubjects: readonly string[];
  /** The maximum number of jobs of one subject in a claim. */
  readonly maxPerSubject: number;
}

export interface LaneOptions extends Pick<LaneSorterOptions, 'loop' | 'isTimers' | 'priorityBy' | 'decode' | 'onError'> {
  readonly group: GroupOptions | undefined;
  /** The maximum number of jobs per handler call. */
  readonly batchSize: number;
  /** Whether two copies of an event id must not run at the same time. */
  readonly hasUniqueIds: boolean;
  readonly subjectLimits: () => SubjectLimits;
  /** Called when a claim may now find jobs. */
  readonly onReady: () => void;
  /** Called when a group's events have let its timers go first, or the reverse. */
  readonly onYield: () => void;
}

/** The result of `eventing.claim_lanes`. */
interface Claimed {
  readonly claimed: readonly string[];
  readonly reclaimed: readonly string[];
  readonly hasYielded: boolean;
  /** Whether the claim skipped a job because its subject or its id is busy. */
  readonly hasSkipped: boolean;
  readonly nextMs: number | null;
}

interface LaneRow extends JobRow {
  readonly group_key: string;
  readonly turn: string;
}

/**
 * The next claim tells the database which groups have changed. If no claim comes within this time, the changes are sent
 * alone, because other instances may be waiting for them.
 */
const groupChangesMs = 50;
/** While jobs keep ending after a full claim, the next claim is near. For this long, each of them therefore restarts that wait. */
const extendsWaitMs = 200;
/** For this long after a claim has skipped a job, each finished job wakes its group. */
const skippingMs = 1_000;

/**
 * Claims the jobs of a consumer by priority, and in turns between groups, with the functions in postgres/functions/lanes.sql. A
 * lane is the jobs of one group with one priority, such as those of the tenant `acme` with priority 5. A turn is what one lane
 * gets for one handler call. A group's limits count turns, so if a turn needs several calls, they run one after another
 * (engine/slots.ts), and under a rate limit the later ones return to the queue (engine/scheduler.ts).
 *
 * The jobs are ordinary rows of eventing.jobs, so any relay can add them, and an instance without these options can claim them.
 */
export class LaneStore extends JobStore {
  private readonly sorter: LaneSorter;
  private readonly starts: StartReports | undefined;
  /** Groups whose waiting jobs may be able to start, and groups with a job that has returned to the queue, since the last claim. */
  private readonly freedGroups = new Set<string>();
  private readonly returnedGroups = new Set<string>();
  private changesInFlight = 0;
  private skippedAt = -Infinity;
  private wasClaimFull = false;
  private firstChangeAt = 0;
  private changesTimer: NodeJS.Timeout | undefined;

  constructor(
    options: JobStoreOptions,
    private readonly lanes: LaneOptions,
  ) {
    super(options);
    const { database, consumer } = options;
    this.sorter = new LaneSorter({ ...lanes, database, consumer, groupBy: lanes.group?.by, onSorted: lanes.onReady });
    if (lanes.group?.rateLimit)
      this.starts = new StartReports((group) => {
        this.noteChange(this.freedGroups, group);
        lanes.onReady();
      });
  }

  override start(): void {
    this.sorter.start();
  }

  override async drain(): Promise<void> {
    await Promise.all([this.sorter.drain(), this.sendChanges()]);
  }

  override firstDue(parameter: Parameter): string {
    return `select eventing.first_due_lanes(${parameter(this.options.consumer)}::text, ${this.lanes.isTimers})`;
  }

  override noteWritten(due: number): void {
    this.sorter.expect(due);
  }

  override async claim(limit: number, maxBytes: number): Promise<ClaimResult> {
    const claim = randomUUID();
    const began = Date.now();
    await this.sorter.catchUp();
    const { claimed, reclaimed, nextMs } = await this.claimLanes(claim, limit, maxBytes);
    this.wasClaimFull = claimed.length >= limit;
    const rows = await this.read(claimed, claim);
    const { group, batchSize } = this.lanes;
    // Under a rate limit, every call needs a turn of its own.
    const wantedTurns = group?.rateLimit ? Infinity : group?.concurrency;
    const jobs = rows.map((row) => {
      const job = this.toJob(Object.assign(row, { was_claimed: Number(reclaimed.includes(row.id)) }), claim);
      if (batchSize > 1 && wantedTurns && job.message)
        Object.assign(job.message, { turn: { id: row.turn, group: row.group_key, wantedTurns } });
      return this.starts?.follow(job, row.turn) ?? job;
    });
    return { jobs, nextMs: Math.max(0, nextMs ?? Infinity), claimedUpTo: began, overdueMs: 0 };
  }

  /**
   * The job's subject is free now, before its outcome is stored. Its group must wake at once, or a less urgent lane might get the
   * turn.
   */
  override handled({ group = '' }: Job): void {
    if (this.isSkipping) this.noteChange(this.freedGroups, group);
  }

  /** Returns whether the job's group has changed, so that a claim may now find jobs that had to wait. */
  override settled(job: Job, { type }: Outcome): boolean {
    const { group = '' } = job;
    this.starts?.settled(job);
    if (type !== 'done') this.noteChange(this.returnedGroups, group);
    else if (this.isSkipping || this.lanes.group?.concurrency !== undefined) this.noteChange(this.freedGroups, group);
    else return false;
    return true;
  }

  override isSettling(): boolean {
    return this.changesTimer !== undefined || this.changesInFlight > 0;
  }

  private get isSkipping(): boolean {
    return performance.now() - this.skippedAt < skippingMs;
  }

  private noteChange(groups: Set<string>, group: string): void {
    groups.add(group);
    const now = performance.now();
    if (!this.changesTimer) this.firstChangeAt = now;
    this.changesTimer ??= setTimeout(() => void this.sendChanges(), groupChangesMs).unref();
    // With a rate limit, the group gets no turn until the start of its handler is reported, so that must not wait.
    if (this.wasClaimFull && !this.starts && now - this.firstChangeAt < extendsWaitMs) this.changesTimer.refresh();
  }

  /** Sends the changed groups as a claim of no jobs. An error is ignored, because the next real claim reports an outage. */
  private async sendChanges(): Promise<void> {
    if (this.freedGroups.size + this.returnedGroups.size === 0) return;
    this.changesInFlight += 1;
    await Promise.allSettled([this.claimLanes(randomUUID(), 0, 0)]);
    this.changesInFlight -= 1;
  }

  private async claimLanes(claim: string, limit: number, maxBytes: number): Promise<Claimed> {
    const { consumer, table } = this.options;
    const { group, batchSize, isTimers, hasUniqueIds, subjectLimits, onYield } = this.lanes;
    const { busySubjects, maxPerSubject } = subjectLimits();
    const reports = this.starts?.unsent() ?? [];
    // The fields of eventing.lane_request.
    const request = {
      consumer,
      is_timers: isTimers,
      claim,
      lease_ms: table.claimMs,
      max_jobs: limit,
      max_bytes: Math.floor(maxBytes),
      max_per_turn: group ? batchSize : limit,
      max_per_subject: Math.min(maxPerSubject, limit),
      busy_subjects: busySubjects.map(storable),
      max_running: group?.concurrency,
      spacing_ms: group?.rateLimit && group.rateLimit.perMs / group.rateLimit.max,
      has_unique_ids: hasUniqueIds,
      freed_groups: [...this.freedGroups, ...reports.map((report) => report.group_key)],
      returned_groups: [...this.returnedGroups],
      starts: reports,
    };
    this.freedGroups.clear();
    this.returnedGroups.clear();
    clearTimeout(this.changesTimer);
    this.changesTimer = undefined;
    const [row] = await this.query<{ claimed: string }>(
      'claim-lanes',
      `select ${skipDiskFlush} as setting, eventing.claim_lanes(json_populate_record(null::eventing.lane_request, $1::text::json)) as claimed`,
      [JSON.stringify(request)],
    );
    this.starts?.markSent(reports);
    const claimed = JSON.parse(row?.claimed ?? '') as Claimed;
    if (claimed.hasSkipped) this.skippedAt = performance.now();
    if (claimed.hasYielded) onYield();
    return claimed;
  }

  /** Reads the claimed jobs in the order of their ids. A job that was changed or deleted during the claim is missing. */
  private async read(ids: readonly string[], claim: string): Promise<readonly LaneRow[]> {
    if (ids.length === 0) return [];
    const rows = await this.query<LaneRow>(
      'read',
      `select coalesce(key, id::text) as key, id::text as id, ${microsecondsOf('due')} as due, rounds, postponed as state,
         ${millisecondsOf('first_failed_at')} as failed, encode(body, 'base64') as body, envelope, group_key, coalesce(turn, id)::text as turn
       from eventing.jobs where id = any (${arrayIn('$1', 'uuid')}) and claim = $2::text::uuid`,
      [arrayOf(ids), claim],
    );
    const byId = new Map(rows.map((row) => [row.id, row]));
    return ids.flatMap((id) => byId.get(id) ?? []);
  }
}
