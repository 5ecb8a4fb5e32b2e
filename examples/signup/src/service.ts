// What the three services share. Each is a process of its own, and can have a database of its own if there is an AMQP_URL.
import { once } from 'node:events';
import { fromPg } from '@ordermill/eventing/pg';
import pg from 'pg';

const { DATABASE_URL, AMQP_URL } = process.env;

export const pool = new pg.Pool({ connectionString: DATABASE_URL });
pool.on('error', console.error); // Without a listener, a lost connection ends the process.

export const connections = { database: fromPg(pool), broker: AMQP_URL ?? 'postgres' };

export const untilSignal = (): Promise<unknown> => Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
