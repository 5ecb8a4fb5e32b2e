import { setTimeout as sleep } from 'node:timers/promises';
import { keepRunning } from '../core/background.js';
import { hasNoHeldCopy } from '../postgres/held-subjects.js';
import { isIn } from './log-mark.js';
import type { ServiceLog } from './log.js';
import { storedMarks } from './relay-checkpoint.js';

/** Rows that are deleted `ms` after the time in `column`. */
export interface Expiry {
  readonly table: string;
  readonly column: string;
  readonly ms: number;
  /** SQL; default: all rows. */
  readonly condition?: string;
}

export interface RetentionOptions {
  readonly log: Pick<ServiceLog, 'database' | 'service'>;
  /** Milliseconds for which the inbox is kept. Must be longer than the time in which a message can be redelivered. */
  readonly inboxMs: number;
  /** More rows to delete. */
  readonly others?: readonly Expiry[];
  /** Called with every failure. Deleting continues. */
  readonly onError?: (error: unknown) => void;
}

const milliseconds = { betweenBatches: 100, betweenRounds: 60_000 };
const batchSize = 1_000;

/** Deletes expired rows of a service in small batches. */
export class Retention {
  private readonly stopping = new AbortController();
  private running: Promise<void> | undefined;

  constructor(private readonly options: RetentionOptions) {}

  start(): void {
    const onError = (error: unknown): void => this.options.onError?.(error);
    this.running ??= keepRunning(() => this.clean(), { signal: this.stopping.signal, onError });
  }

  async drain(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  private async clean(): Promise<void> {
    const { log, inboxMs: ms, others = [] } = this.options;
    const condition = `service = '${log.service.replaceAll("'", "''")}'`;
    await this.deleteAll({ table: 'eventing.inbox', column: 'handled_at', ms, condition });
    await this.deleteAll({ table: 'eventing.tries', column: 'last_at', ms, condition });
    for (const other of others) await this.deleteAll(other);
    await sleep(milliseconds.betweenRounds, undefined, { signal: this.stopping.signal });
  }

  /** `skip locked` lets replicas delete at the same time. */
  private async deleteAll({ table, column, ms, condition = 'true' }: Expiry): Promise<void> {
    const text = `
      with deleted as (
        delete from ${table} where ctid = any (array(
          select ctid from ${table} where ${column} < now() - $1::text::float8 * interval '1 millisecond' and ${condition}
          order by ${column} limit ${batchSize} for update skip locked))
        returning 1)
      select count(*)::integer as deleted from deleted`;
    const { signal } = this.stopping;
    while (!signal.aborted) {
      const [row] = await this.options.log.database.query<{ deleted: number | string }>({ text, values: [`${ms}`] });
      if (Number(row?.deleted) !== batchSize) return;
      await sleep(milliseconds.betweenBatches, undefined, { signal });
    }
  }
}

/** The published events of a service that uses `createEventing`, `ms` after they were appended. None while its checkpoint has no marks. */
export const publishedEvents = (service: string, ms: number): Expiry => {
  const isOwn = `service = '${service.replaceAll("'", "''")}'`;
  const isPassed = isIn(
    { snapshot: 'snapshot', newest: 'newest', origin: 'origin' },
    (field) => `(select ${storedMarks} #>> '{last,${field}}' from eventing.relays where ${isOwn})`,
  );
  return {
    table: 'eventing.event_log',
    column: 'appended_at',
    ms,
    condition: `stream is null and ${isOwn} and coalesce(${isPassed}, false)
      and not exists (select from eventing.refused_events held where held.position = event_log.position)`,
  };
};

const samplesMs = 2 * 86_400_000;

/** The records of the named consumers of a service, and its samples. */
export const expiriesOfService = (service: string, inboxMs: number): readonly Expiry[] => {
  const ofNamedConsumers = `starts_with(service, '${service.replaceAll("'", "''")}.')`;
  return [
    { table: 'eventing.inbox', column: 'handled_at', ms: inboxMs, condition: `${ofNamedConsumers} and ${hasNoHeldCopy}` },
    { table: 'eventing.tries', column: 'last_at', ms: inboxMs, condition: ofNamedConsumers },
    { table: 'eventing.samples', column: 'at', ms: samplesMs },
  ];
};
