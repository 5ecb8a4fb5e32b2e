// An order service and a payment service on createEventing. Each step writes a row to `effects`, which has no key that could hide a repetition.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import pg from 'pg';

const { DATABASE_URL = '', AMQP_URL: broker } = process.env;
const onError = (error: unknown): void => void process.stderr.write(`${String(error)}\n`);

const createService = (service: string) => {
  const pool = new pg.Pool({ connectionString: new URL(`/ordermill_${service}`, DATABASE_URL).href }).on('error', onError);
  const database = fromPg(pool);
  const eventing = createEventing({ service, namespace: 'acme', database, broker, onError });
  const record = async (tx: pg.PoolClient, type: string, subject: string, data: object = {}): Promise<void> => {
    await tx.query('insert into effects values ($1, $2, $3)', [type, subject, data]);
    await eventing.publish(tx, { type, subject, data });
  };
  return { database, eventing, record };
};

const [order, payment] = [createService('order'), createService('payment')];

payment.eventing.on('order.created', ({ subject, data }, tx) => payment.record(tx, 'payment.confirmed', subject, data as object));
order.eventing
  .on('payment.confirmed', async ({ subject }, tx) => {
    await order.record(tx, 'order.confirmed', subject);
    await order.eventing.schedule(tx, { key: subject, at: new Date(), type: 'order.dispatch-due', subject, data: {} });
  })
  .on('order.dispatch-due', ({ subject }, tx) => order.record(tx, 'order.sent', subject));
payment.eventing
  .on('order.confirmed', ({ subject }, tx) => tx.query(`insert into effects values ('booked', $1)`, [subject]))
  .on('order.sent', ({ subject }, tx) => tx.query(`insert into effects values ('invoiced', $1)`, [subject]));

const answer = async (request: IncomingMessage): Promise<readonly [status: number, body: object]> => {
  if (request.method !== 'POST') return [200, await Promise.all([order.eventing.status(), payment.eventing.status()])];
  const [id, data] = [randomUUID(), (await json(request)) as object];
  await order.database.transaction((tx) => order.record(tx, 'order.created', id, data));
  return [201, { id }];
};

await Promise.all([order.eventing.start(), payment.eventing.start()]);
const server = createServer((request, response) => {
  answer(request).then(
    ([status, body]) => response.writeHead(status).end(JSON.stringify(body)),
    () => response.writeHead(503).end('{}'),
  );
});
await once(server.listen(0, '127.0.0.1'), 'listening');
process.stdout.write(`ready on http://127.0.0.1:${(server.address() as AddressInfo).port}\n`);

await once(process, 'SIGTERM');
await Promise.all([order.eventing.stop(), payment.eventing.stop()]);
process.exit(0);
