// What a tenant can do with its documents. A document's id is also the id of its job.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { database, eventing, pool } from './service.js';

const payingTenants = new Set(['umbrella']);

export const createTable = (): Promise<unknown> =>
  pool.query(`create table if not exists document (
    id uuid primary key, tenant text not null, name text not null, text text not null, html text, problem text, unique (tenant, name))`);

/** Resolves with the document's id, or with undefined if the name is taken. */
export const upload = (tenant: string, name: string, text: string): Promise<string | undefined> =>
  database.transaction(async (tx) => {
    const id = randomUUID();
    const values = [id, tenant, name, text];
    const { rowCount } = await tx.query('insert into document values ($1, $2, $3, $4) on conflict do nothing', values);
    if (rowCount === 0) return undefined;
    const extensions = { tenant, priority: payingTenants.has(tenant) ? 5 : 0 };
    await eventing.publish(tx, { type: 'document.uploaded', subject: id, eventId: id, data: {}, extensions });
    return id;
  });

export const findId = async (tenant: string, name: string): Promise<string | undefined> =>
  (await pool.query<{ id: string }>('select id from document where tenant = $1 and name = $2', [tenant, name])).rows[0]?.id;

export const list = async (tenant: string): Promise<object[]> =>
  (await pool.query('select name, html, problem from document where tenant = $1 order by name', [tenant])).rows;

/** Waits up to `waitMs` for the job to end. A job is unknown until it has reached the queue, and after its record has expired. */
export const readJob = async (id: string, waitMs: number): Promise<object> => {
  const job = await eventing.getJob({ consumer: 'convert', eventId: id, waitMs });
  return { state: job?.state ?? 'unknown', result: job?.result ?? undefined };
};

export const cancel = (id: string): Promise<boolean> =>
  database.transaction((tx) => eventing.cancelJob(tx, { consumer: 'convert', eventId: id }));

export const eraseTenant = async (tenant: string): Promise<void> => {
  await database.transaction(async (tx) => {
    const { rows } = await tx.query<{ id: string }>('delete from document where tenant = $1 returning id', [tenant]);
    for (const { id } of rows) await eventing.cancelJob(tx, { consumer: 'convert', eventId: id });
  });
  // A running job is skipped until its handler has stopped.
  while ((await eventing.erase({ extensions: { tenant } })).remaining > 0) await sleep(500);
};
