import { randomUUID } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { isError } from '../core/realms.js';
import { endSilentStatements } from '../postgres/silent-statements.js';
import { type Parameter, statementOf, skipDiskFlush } from '../postgres/sql.js';
import type { ServiceLog } from './log.js';
import { type Checkpoint, currentOrigin, firstCheckpoint } from './log-mark.js';
import { assignCheckpoint, type CheckpointRow, derivedMarks, storedMarks, toCheckpoint } from './relay-checkpoint.js';

type Log = Pick<ServiceLog, 'database' | 'service'>;

export const leaseMs = 5_000;
const leaseEnd = `now() + interval '${leaseMs} milliseconds'`;

/** The lease has ended in an ordinary way: by `republish`, a new server, or another leader. */
export class LeaseLost extends Error {
  override readonly name = 'LeaseLost';
}

/**
 * The right to publish a service's log and to store its checkpoint. A lease is only valid on one origin, because a promoted replica
 * or a restored backup may lack rows that the leader has read, and will reuse their transaction ids and positions. The checkpoint
 * stored on such a server is the correct one to continue from.
 */
export class Lease {
  private isRenewing = false;

  private constructor(
    readonly log: Log,
    private readonly leader: string,
    readonly origin: string,
    /** The stored checkpoint when the lease was taken. */
    readonly start: Checkpoint,
  ) {}

  /** Resolves with undefined while another process has the lease. */
  static async take(log: Log, leader: string): Promise<Lease | undefined> {
    try {
      return await Lease.tryToTake(log, leader);
    } catch (error) {
      // A leader renews its lease in the statement that reads a page. If it never receives the page, the row stays locked.
      const text = 'backend_xid = (select xmax from eventing.relays where service = $1::text)';
      await Promise.allSettled([endSilentStatements(log.database, { text, values: [log.service] })]);
      throw error;
    }
  }

  /**
   * `crashed` names a leader whose lease may be taken at once. With `derivesMarks`, a row that has no valid marks gets them (see
   * relay-checkpoint.ts). That is slow to plan, so it is only the second attempt.
   */
  private static async tryToTake(log: Log, leader: string, crashed = '', derivesMarks = false): Promise<Lease | undefined> {
    const isFree = '(leader is null or leader in ($2::text, $3::text) or leader_until < now())';
    const [row] = await log.database.query<CheckpointRow & { leader: string | null; origin: string | null }>({
      name: derivesMarks ? 'lead-relay-first' : 'lead-relay',
      text: `with won as (
               update eventing.relays set leader = $2::text, leader_until = ${leaseEnd}${derivesMarks ? `, marks = ${derivedMarks}` : ''}
               where service = $1::text and ${isFree}${derivesMarks ? '' : ` and ${storedMarks} is not null`}
               returning leader, ${currentOrigin} as origin, marks::text as marks, position::text as position)
             select * from won
             union all
             select leader, null as origin, '' as marks, '' as position from eventing.relays where service = $1::text and ${isFree} is not true`,
      values: [log.service, leader, crashed],
    });
    // The lease is free, but the row or its marks are missing, or another process was faster.
    if (!row) {
      if (derivesMarks) return undefined;
      const { snapshot } = firstCheckpoint.last;
      await log.database.query({
        text: `insert into eventing.relays (service, last, next, position) values ($1::text, '${snapshot}', '${snapshot}', 0)
               on conflict do nothing`,
        values: [log.service],
      });
      return Lease.tryToTake(log, leader, crashed, true);
    }
    // Only the row of `won` has an origin. The other row names the current leader.
    if (row.origin !== null) return new Lease(log, leader, row.origin, toCheckpoint(row));
    // After a crash of the leader on this machine, do not wait until its lease runs out.
    return row.leader && row.leader !== crashed && hasEnded(row.leader) ? Lease.tryToTake(log, leader, row.leader) : undefined;
  }

  /** SQL that renews the lease, and stores a checkpoint. Does not wait for the disk: a lost checkpoint only repeats events. */
  renewal(parameter: Parameter, checkpoint?: Checkpoint, handedUpTo?: Checkpoint): string {
    const handed = handedUpTo && { leader: this.leader, upTo: handedUpTo };
    return `update eventing.relays set ${checkpoint ? `${assignCheckpoint(checkpoint, parameter, handed)}, ` : ''}leader_until = ${leaseEnd}
            from (select ${skipDiskFlush}) setting where ${this.isHeld(parameter, checkpoint)}`;
  }

  /** Does nothing while an earlier call is pending, because otherwise a locked row would tie up every connection of the service's pool. */
  async renew(): Promise<void> {
    if (this.isRenewing) return;
    this.isRenewing = true;
    try {
      await this.log.database.query(statementOf((parameter) => this.renewal(parameter)));
    } finally {
      this.isRenewing = false;
    }
  }

  /** Stores the checkpoint and lets another process lead at once. */
  async release(checkpoint: Checkpoint): Promise<void> {
    await this.log.database.query(
      statementOf(
        (parameter) => `update eventing.relays set leader = null, leader_until = null, ${assignCheckpoint(checkpoint, parameter)}
                        where ${this.isHeld(parameter, checkpoint)}`,
      ),
    );
  }

  /**
   * Runs the `with` queries in `steps` while no other process can take the lease, or rejects with LeaseLost. They read `service` and the JSON
   * `input` from the row `lease`. Resolves with the rows of the step `result`.
   */
  async write<Row extends object>(input: unknown, steps: string): Promise<readonly Row[]> {
    const [row] = await this.log.database.query<{ result: string | null }>(
      statementOf(
        (parameter) => `
          with lease as (
            select service, ${parameter(JSON.stringify(input))}::text::jsonb as input from eventing.relays
            where ${this.isHeld(parameter)} for update),
          ${steps}
          select (select jsonb_agg(result)::text from result) as result from lease`,
      ),
    );
    if (!row) throw new LeaseLost();
    return JSON.parse(row.result ?? '[]') as Row[];
  }

  /**
   * SQL: whether the lease is still held. Also false if the checkpoint is ahead of the server, because after a backend crash
   * PostgreSQL recovers without changing its start time.
   */
  private isHeld(parameter: Parameter, checkpoint?: Checkpoint): string {
    const mark = checkpoint?.next ?? checkpoint?.last;
    const { snapshot } = mark?.origin === this.origin ? mark : firstCheckpoint.last;
    return `service = ${parameter(this.log.service)}::text and leader = ${parameter(this.leader)}::text
      and pg_postmaster_start_time() = ${parameter(this.origin)}::text::timestamptz
      and pg_snapshot_xmax(${parameter(snapshot)}::text::pg_snapshot) <= pg_snapshot_xmax(pg_current_snapshot())`;
  }
}

/** Identifies the machine or the container, because each container has its own process ids. */
const machine = ((): string => {
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    return `${boot} ${readlinkSync('/proc/self/ns/pid')}`;
  } catch {
    return hostname();
  }
})();

/** Returns a new id for a relay. Another relay on this machine can tell from the id whether its process has ended. */
export const newLeaderName = (): string => `${machine} ${process.pid} ${randomUUID()}`;

/** Whether the process of a relay has ended. False for a process on another machine. */
const hasEnded = (name: string): boolean => {
  if (!name.startsWith(`${machine} `)) return false;
  const pid = Number(name.slice(machine.length).split(' ')[1]);
  if (!Number.isInteger(pid) || pid <= 0) return false;
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return isError(error) && 'code' in error && error.code === 'ESRCH';
  }
};
