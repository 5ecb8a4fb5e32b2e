import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { createEventing } from '../../src/index.js';

// Writes the effect of its first run, prints the planned time, and never commits.
const { DATABASE_URL, NAMESPACE: namespace } = process.env;
const database = fromPg(new pg.Pool({ connectionString: DATABASE_URL }));
await createEventing({ service: 'shop', namespace, database, broker: 'postgres' })
  .cron('report', { pattern: '* * * * * *', missed: 'skip' }, async ({ time }, tx) => {
    await tx.query('insert into effect (text) values ($1)', [time]);
    process.stdout.write(time);
    await new Promise(() => undefined);
  })
  .start();
