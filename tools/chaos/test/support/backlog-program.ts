// A consumer that works through a backlog, one event at a time. `effects` has no key that could hide a repetition.
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import pg from 'pg';

const { DATABASE_URL: connectionString, AMQP_URL: broker } = process.env;
const onError = (error: unknown): void => void process.stderr.write(`${String(error)}\n`);
const database = fromPg(new pg.Pool({ connectionString }));
const eventing = createEventing({ service: 'backlog', namespace: 'chained', database, broker, onError });

eventing
  .consumer('work', { concurrency: 1, prefetch: 50 })
  .on('thing.made', ({ subject }, tx) => tx.query('insert into effects select $1 from pg_sleep(0.01)', [subject]));

await eventing.start();
process.stdout.write('ready\n');
