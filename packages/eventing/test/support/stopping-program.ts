import { TcpProxy, urlThrough } from '@ordermill/testbed/eventing';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { createEventing, type DatabaseClient } from '../../src/index.js';

// Stops while handlers hang, and neither the database nor the broker answers. Prints what then keeps the process alive.
const { DATABASE_URL, AMQP_URL = '', NAMESPACE } = process.env;
const proxy = await TcpProxy.listen(Number(new URL(AMQP_URL).port));
const pool = new pg.Pool({ connectionString: DATABASE_URL });
const client = fromPg(pool);
const never = new Promise<never>(() => {});
let isSilent = false;
const errors: string[] = [];
const database: DatabaseClient<pg.PoolClient> = { ...client, query: (statement) => (isSilent ? never : client.query(statement)) };
const eventing = createEventing({
  service: 'shop',
  namespace: NAMESPACE,
  broker: urlThrough(proxy, { url: AMQP_URL }),
  database,
  onError: (error) => errors.push(String(error)),
});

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
proxy.mute();
await eventing.stop({ timeoutMs: 100 });
await pool.end();
// The sockets of the pool close a moment later, so only timers are compared. A socket that stays keeps the process from ending.
const left = [
  ...process.getActiveResourcesInfo().filter((name) => name === 'Timeout'),
  ...errors.filter((error) => error.includes('could not close')),
];
process.stdout.write(JSON.stringify(left));
await proxy.close();
