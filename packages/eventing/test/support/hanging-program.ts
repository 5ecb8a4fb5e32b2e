import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { type CloudEvent, createEventing } from '../../src/index.js';

// Each handler writes its effect, prints the time of its event, and never commits.
const { DATABASE_URL, NAMESPACE: namespace } = process.env;
const database = fromPg(new pg.Pool({ connectionString: DATABASE_URL }));
const hang = async ({ time }: CloudEvent, tx: pg.PoolClient): Promise<void> => {
  await tx.query('insert into effect (text) values ($1)', [time]);
  process.stdout.write(time);
  await new Promise(() => undefined);
};
const eventing = createEventing({ service: 'shop', namespace, database, broker: 'postgres' });
if (process.argv[2] === 'cron') eventing.cron('report', { pattern: '* * * * * *', missed: 'skip' }, hang);
else eventing.consumer('mail').on('mail.due', hang);
await eventing.start();
