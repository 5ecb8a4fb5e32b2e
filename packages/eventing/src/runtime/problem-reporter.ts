import type { Queryable } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';
import { shorten } from '../core/shorten.js';
import { isAlive } from '../postgres/instances.js';
import type { Monitor } from './monitor.js';
import type { RuntimeContext } from './parts.js';

// Some problems are known only to the instance that has them, and the console talks to no instance. So each instance stores them in its row of
// eventing.instances, where they expire with the row. They are kept in `schedules`, under a key that no consumer can have as its name.

const key = 'status: problems';

/** A problem is stored once it has lasted for `grace`, so that a start or a quick reconnect raises no alarm. */
const milliseconds = { check: 1_000, grace: 5_000, refresh: 10_000 };
const maxProblems = 20;
const maxMessageLength = 2_000;

/** Keeps the problems of this instance in the database. */
export class ProblemReporter {
  /** When a check last found no problem. All times are by the clock of `performance.now()`. */
  private healthyAt = 0;
  /** The codes that the row has, and when they were written. `codes` is undefined after a failed write. */
  private stored: { readonly codes: string | undefined; readonly at: number } = { codes: '', at: 0 };
  private timer: NodeJS.Timeout | undefined;
  private isChecking = false;

  constructor(
    private readonly context: RuntimeContext,
    private readonly monitor: Monitor,
  ) {}

  start(): void {
    this.healthyAt = performance.now();
    this.timer ??= setInterval(() => void this.check(), milliseconds.check).unref();
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private async check(): Promise<void> {
    if (this.isChecking) return;
    // `problems` asks no server, so a healthy instance sends no statement.
    const codes = codesOf(this.monitor.problems());
    if (codes === '') this.healthyAt = performance.now();
    if (!this.isOutdated(codes)) return;
    this.isChecking = true;
    try {
      await this.monitor.lookForBacklog();
      await this.store(this.monitor.problems());
    } catch {
      // The heartbeat reports that the database is unavailable. The next attempt waits, so that an outage gets few statements.
      this.stored = { codes: undefined, at: performance.now() };
    } finally {
      this.isChecking = false;
    }
  }

  private isOutdated(codes: string): boolean {
    const now = performance.now();
    const isOld = now - this.stored.at >= milliseconds.refresh;
    const hasWriteFailed = this.stored.codes === undefined;
    if (hasWriteFailed) return isOld;
    const isStoredAsHealthy = this.stored.codes === '';
    if (isStoredAsHealthy) return now - this.healthyAt >= milliseconds.grace;
    return isOld || codes !== this.stored.codes;
  }

  private async store(problems: readonly Problem[]): Promise<void> {
    const { log, instanceId } = this.context;
    const storable = JSON.stringify(problems.slice(0, maxProblems), (_name, value: unknown) =>
      typeof value === 'string' ? toStorable(value) : value,
    );
    await log.database.query({
      text: `update eventing.instances set schedules = schedules || jsonb_build_object('${key}', $2::text::jsonb) where id = $1::text`,
      values: [instanceId, storable],
    });
    this.stored = { codes: codesOf(problems), at: performance.now() };
  }
}

/** A message can quote an event or an error, and jsonb rejects NUL and half of a surrogate pair. */
const toStorable = (text: string): string => shorten(text, maxMessageLength).replaceAll(/[\p{Cc}\p{Cs}]/gu, ' ');

const codesOf = (problems: readonly Problem[]): string => [...new Set(problems.map(({ code }) => code))].join();

/** The problems that the running instances of a service have stored. If several instances have the same code, only one of them is quoted. */
export const readReportedProblems = async (database: Queryable, service: string): Promise<readonly Problem[]> => {
  const rows = await database.query<{ problems: string }>({
    text: `select (schedules -> '${key}')::text as problems from eventing.instances
           where service = $1::text and schedules -> '${key}' <> '[]' and ${isAlive} order by id limit 1000`,
    values: [service],
  });
  const found: Problem[] = [];
  for (const row of rows) {
    const known = new Set(found.map(({ code }) => code));
    found.push(...(JSON.parse(row.problems) as Problem[]).filter(({ code }) => !known.has(code)));
  }
  return found;
};
