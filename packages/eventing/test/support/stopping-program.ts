import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { createEventing, type DatabaseClient } from '../../src/index.js';

// Stops while handlers hang and the database answers nothing. Prints what then keeps the process alive.
const { DATABASE_URL, AMQP_URL, NAMESPACE } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL });
const client = fromPg(pool);
const never = new Promise<never>(() => {});
let isSilent = false;
const database: DatabaseClient<pg.PoolClient> = { ...client, query: (statement) => (isSilent ? never : client.query(statement)) };
const eventing = createEventing({ service: 'shop', namespace: NAMESPACE, broker: AMQP_URL, database, onError: () => {} });

const begun = [eventing, eventing.consumer('stock', { ordered: true }), eventing.consumer('mail', { transaction: false })].map(
  (consumer: { on(type: string, handler: () => unknown): unknown }) =>
    new Promise<void>((resolve) => void consumer.on('thing.*', () => (resolve(), never))),
);
await eventing.start();
await client.transaction(async (tx) => {
  await eventing.publish(tx, { type: 'thing.made', subject: 'a', data: {} });
  await eventing.schedule(tx, { key: 't', at: new Date(), type: 'thing.due', subject: 't', data: {} });
});
await Promise.all(begun);
isSilent = true;
await eventing.stop({ timeoutMs: 100 });
await pool.end();
// The sockets of the pool close a moment later, so only timers are compared. A socket that stays keeps the process from ending.
process.stdout.write(JSON.stringify(process.getActiveResourcesInfo().filter((name) => name === 'Timeout')));
