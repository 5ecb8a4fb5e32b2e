// What the web process and the workers share.
import { once } from 'node:events';
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import pg from 'pg';

export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', console.error); // Without a listener, a lost connection ends the process.

export const database = fromPg(pool);

export const eventing = createEventing({
  service: 'converter',
  database,
  broker: 'postgres',
  // Uploads wait in the queue even if no worker has ever run.
  subscribers: { 'converter.convert': ['document.uploaded'] },
});

export const untilSignal = (): Promise<unknown> => Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
