import { setTimeout as sleep } from 'node:timers/promises';
import type { Channel, ConfirmChannel, ConsumeMessage } from 'amqplib';
import type { Pool } from 'pg';

/** Tables that make messaging reliable: handled messages, events to publish, and how far they are published. */
export const messagingTables = `
  create table inbox (id uuid primary key);
  create table log (
    transaction xid8 not null default pg_current_xact_id(), position bigint generated always as identity,
    id uuid not null default gen_random_uuid(), type text not null, subject uuid not null, version int not null,
    time timestamptz not null default now(), data json not null,
    primary key (transaction, position), unique (subject, version));
  create table published (transaction xid8 not null, position bigint not null);
  insert into published values ('0', 0);`;

/** Runs `work` on one batch at a time. The next batch fills meanwhile, for `pauseMs` at least under load. */
export const inBatches = <Item>(
  size: number,
  pauseMs: number,
  work: (batch: Item[]) => Promise<unknown>,
): ((item: Item) => void) => {
  const items: Item[] = [];
  let isRunning = false;
  const run = async (): Promise<void> => {
    isRunning = true;
    while (items.length > 0) {
      const began = performance.now();
      await work(items.splice(0, size));
      const pause = began + pauseMs - performance.now();
      if (items.length < size && pause > 0) await sleep(pause);
    }
    isRunning = false;
  };
  return (item) => {
    items.push(item);
    if (!isRunning) void run(); // an error ends the program: nothing is acknowledged, and a restart continues
  };
};

/** Hands messages over in batches and acknowledges a batch once `handle` has committed it. */
export const consumeInBatches = async (
  channel: Channel,
  queue: string,
  size: number,
  handle: (messages: readonly ConsumeMessage[]) => Promise<unknown>,
): Promise<void> => {
  const add = inBatches<ConsumeMessage>(size, 20, async (messages) => {
    await handle(messages);
    const last = messages.at(-1);
    if (last) channel.ack(last, true);
  });
  await channel.prefetch(500);
  await channel.consume(queue, (message) => message && add(message));
};

interface LogRow {
  readonly transaction: string;
  readonly position: string;
  readonly id: string;
  readonly type: string;
  readonly subject: string;
  readonly version: number;
  readonly time: Date;
  readonly data: string;
}

// Rows of running transactions, and all later ones, are left for the next read. So no commit is skipped.
const unpublished = {
  name: 'unpublished',
  text: `select transaction, position, id, type, subject, version, time, data::text from log
    where (transaction, position) > ($1::xid8, $2::bigint) and transaction < pg_snapshot_xmin(pg_current_snapshot())
    order by transaction, position limit 1000`,
};

/** Publishes the events of the log, in order and with confirms. Returns how to stop it. */
export const startRelay = (pool: Pool, channel: ConfirmChannel, exchange: string, source: string): (() => Promise<void>) => {
  const stopping = new AbortController();
  const run = async (): Promise<void> => {
    const { rows: stored } = await pool.query<Pick<LogRow, 'transaction' | 'position'>>('select * from published');
    let last = stored[0];
    while (!stopping.signal.aborted) {
      const { rows } = await pool.query<LogRow>({ ...unpublished, values: [last?.transaction, last?.position] });
      for (const row of rows) publish(row);
      if (rows.length > 0) {
        await channel.waitForConfirms();
        last = rows.at(-1);
        const values = [last?.transaction, last?.position];
        await pool.query({ name: 'published', text: 'update published set transaction = $1, position = $2', values });
      }
      if (rows.length < 1_000) await sleep(20);
    }
  };
  const publish = ({ id, type, subject, version, time, data }: LogRow): void => {
    const envelope = { specversion: '1.0', id, source, type, subject, time, sequence: String(version), correlationid: subject };
    const body = `${JSON.stringify(envelope).slice(0, -1)},"data":${data}}`;
    channel.publish(exchange, type, Buffer.from(body), { persistent: true, messageId: id, type, correlationId: subject });
  };
  const running = run();
  return () => {
    stopping.abort();
    return running;
  };
};
