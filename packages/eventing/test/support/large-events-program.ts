import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { createEventing } from '../../src/index.js';

// Handles COUNT events with each kind of consumer, with default options, and then ends.
const { DATABASE_URL, AMQP_URL, NAMESPACE, COUNT } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL });
const eventing = createEventing({ service: 'depot', namespace: NAMESPACE, broker: AMQP_URL, database: fromPg(pool) });
let left = 3 * Number(COUNT);
const count = async (events: number, tx: pg.PoolClient): Promise<void> => {
  await tx.query('select pg_sleep(0.05)');
  left -= events;
  if (left === 0) void eventing.stop().then(() => pool.end());
};
eventing.on('thing.*', (_event, tx) => count(1, tx));
eventing.consumer('search').onBatch('thing.*', (events, tx) => count(events.length, tx));
eventing.consumer('stock', { ordered: true }).onBatch('thing.*', (events, tx) => count(events.length, tx));
await eventing.start();
