import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool, PoolClient, QueryResult } from 'pg';
import type { DataSource } from 'typeorm';

/** What a consumer does with each message before it writes a row. */
export interface Workload {
  /** `io` waits 100 ms. `tail` waits 2 seconds for every 100th message. Both handle 100 messages at a time. */
  readonly handler: 'batch' | 'single' | 'io' | 'tail';
  readonly ordered?: boolean;
  /** The producers send as fast as they can, so the contenders use their settings for throughput. */
  readonly isSaturated?: boolean;
  /** All messages are stored before the consumer starts. */
  readonly hasBacklog?: boolean;
  /** The size of each pool. Default `poolSize`. */
  readonly connections?: number;
  /** For Ordermill: the messages are timers of its default consumer, or of a named one. */
  readonly timers?: 'default' | 'named';
  /** A feature of job queues. With `group`, each subject is a group that runs one job at a time. */
  readonly feature?: 'group' | 'priority' | 'tracking';
  /** For `single`: how many messages are handled at the same time. Every contender then has a transaction for each. */
  readonly slots?: number;
  /** For the other contenders, despite `slots`: the handler is a single statement without a transaction. */
  readonly isOneStatement?: boolean;
  /** Every answer of the database to the consumer is delayed by a millisecond. */
  readonly isDistant?: boolean;
  /** For Ordermill and pg-boss: the client of the handler's transaction. Default `pg`. */
  readonly client?: 'typeorm';
}

export interface Setup extends Workload {
  /** Of the database and the queue. */
  readonly name: string;
  readonly databaseUrl: string;
  readonly brokerUrl: string;
  /** For Ordermill: the process handles nothing, and publishes what the producer commits. */
  readonly leads?: boolean;
}

export interface Message {
  readonly n: number;
  readonly subject: string;
}

export type Stop = () => Promise<unknown>;

export interface Producer {
  /** Stores a message in an open transaction. */
  readonly add: (tx: PoolClient, message: Message) => Promise<unknown>;
  /** Stores many messages with one statement. */
  readonly addAll?: (tx: PoolClient, messages: readonly Message[]) => Promise<unknown>;
  readonly afterCommit?: (message: Message) => void;
  readonly stop: Stop;
}

/** A way to get messages from a transaction to a handler in another process. The consumer starts first. */
export interface Contender {
  readonly consume: (setup: Setup, pool: Pool) => Promise<Stop>;
  readonly produce: (setup: Setup, pool: Pool) => Promise<Producer>;
}

export const poolSize = 20;
export const concurrency = 100;
export const batchSize = 100;

/** `effects` has no unique column, so that a repeated effect shows. */
export const tables = `
  create table invoices (n integer primary key);
  create table handled (n integer primary key);
  create table effects (
    place bigint generated always as identity, n integer not null, started float8 not null, written timestamptz default clock_timestamp())`;

/** Milliseconds on a clock that all processes of a machine share. */
export const now = (): number => Number(process.hrtime.bigint()) / 1e6;

export const waits = ({ handler }: Workload): boolean => handler === 'io' || handler === 'tail';
export const isSlow = ({ handler }: Workload, n: number): boolean => handler === 'tail' && n % 100 === 0;

/** Stands for a call to another system. Resolves with the time of its start. */
export const callOut = async (workload: Workload, { n }: Message): Promise<number> => {
  const started = now();
  if (workload.handler === 'io') await sleep(100);
  if (isSlow(workload, n)) await sleep(2_000);
  return started;
};

/** Writes the rows of messages in a transaction that has recorded them as handled. */
export const write = (
  tx: { query(text: string, values: unknown[]): Promise<unknown> },
  messages: readonly Message[],
  started = now(),
): Promise<unknown> =>
  tx.query('insert into effects (n, started) select unnest($1::integer[]), $2', [messages.map(({ n }) => n), started]);

/** Writes the rows of messages that were not handled before, in one prepared statement. */
export const writeOnce = (pool: Pool, messages: readonly Message[], started = now()): Promise<unknown> =>
  pool.query({
    name: 'write-once',
    text: `with added as (insert into handled select unnest($1::integer[]) on conflict do nothing returning n)
     insert into effects (n, started) select n, $2 from added`,
    values: [messages.map(({ n }) => n), started],
  });

/** Records the message as handled and writes its row in a transaction, as a handler with effects of its own must. */
const writeInTransaction = async (pool: Pool, message: Message, started: number): Promise<void> => {
  const tx = await pool.connect();
  try {
    // Sending both statements together saves a round trip. Such a query has no parameters, and one result for each statement.
    const text = `begin; insert into handled values (${message.n}) on conflict do nothing`;
    const [, added] = (await tx.query(text)) as unknown as QueryResult[];
    if (added?.rowCount === 1) await write(tx, [message], started);
    await tx.query('commit');
  } finally {
    tx.release();
  }
};

/** TypeORM is loaded late, so that it does not count towards the memory of other measurements. */
export const openDataSource = async ({ databaseUrl }: Setup): Promise<DataSource> => {
  const typeorm = await import('typeorm');
  return new typeorm.DataSource({ type: 'postgres', url: databaseUrl, poolSize }).initialize();
};

export const handleOnceWithTypeOrm = (dataSource: DataSource, message: Message): Promise<void> =>
  dataSource.transaction(async (manager) => {
    const added = await manager.query<unknown[]>('insert into handled values ($1) on conflict do nothing returning n', [
      message.n,
    ]);
    if (added.length === 1) await write(manager, [message]);
  });

export const handleOnce = async (workload: Workload, pool: Pool, message: Message): Promise<void> => {
  const started = await callOut(workload, message);
  const needsTransaction = waits(workload) || workload.slots !== undefined;
  if (needsTransaction && !workload.isOneStatement) await writeInTransaction(pool, message, started);
  else await writeOnce(pool, [message], started);
};
