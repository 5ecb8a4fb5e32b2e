// The order flow by hand on amqplib and pg, as fast as we can make it: one statement for each batch of messages or requests.
// Inbox, state and events commit together, events are published with confirms, and messages are acknowledged after commit.
import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { json } from 'node:stream/consumers';
import { connect, type ConsumeMessage } from 'amqplib';
import pg from 'pg';
import { consumeInBatches, inBatches, messagingTables, startRelay } from './batches.js';

const exchange = 'bench.events';

/** `handle` continues a statement that has new messages as `message (id, type, subject, data)`. */
const services = {
  order: {
    handles: ['payment.confirmed', 'order.confirmed', 'order.sent'],
    tables: `create table orders (
      id uuid primary key, amount numeric not null, currency text not null, description text not null, status text not null,
      version int not null default 1, created_at timestamptz not null default now(), updated_at timestamptz not null default now());`,
    handle: `
      moved as (
        update orders set status = step.next, version = version + 1, updated_at = clock_timestamp()
        from message join (values ('payment.confirmed', 'created', 'confirmed'), ('order.confirmed', 'confirmed', 'sent'),
          ('order.sent', 'sent', 'delivered')) as step (type, status, next) using (type)
        where orders.id = message.subject and orders.status = step.status
        returning orders.*)
      insert into log (type, subject, version, data)
      select 'order.' || status, id, version, json_build_object('amount', amount::text, 'currency', currency) from moved`,
  },
  payment: {
    handles: ['order.created'],
    tables:
      'create table payments (order_id uuid primary key, amount numeric not null, currency text not null, status text not null);',
    handle: `
      paid as (
        insert into payments select subject, (data->>'amount')::numeric, data->>'currency', 'confirmed' from message
        on conflict do nothing returning *)
      insert into log (type, subject, version, data)
      select 'payment.confirmed', order_id, 1, json_build_object('amount', amount::text, 'currency', currency) from paid`,
  },
  voucher: {
    handles: ['order.sent'],
    tables:
      'create table vouchers (order_id uuid primary key, code text not null unique, amount numeric not null, currency text not null);',
    handle: `
      issued as (
        insert into vouchers select subject, upper(left(gen_random_uuid()::text, 18)), 5, data->>'currency' from message
        where (data->>'amount')::numeric > 100 on conflict do nothing returning *)
      insert into log (type, subject, version, data)
      select 'voucher.issued', order_id, 1, json_build_object('code', code, 'amount', amount::text) from issued`,
  },
};

const name = process.argv[2] as keyof typeof services;
const { handles, tables, handle } = services[name];
// Plans are made while the tables are empty, and have to suit full ones.
const options = '-c enable_seqscan=off -c jit=off';
const pool = new pg.Pool({ connectionString: process.env['DATABASE_URL'], options, max: 4 });
await pool.query(messagingTables + tables);

const connection = await connect(process.env['AMQP_URL'] ?? '');
const publisher = await connection.createConfirmChannel();
const consumer = await connection.createChannel();
const queue = `bench.${name}`;
await consumer.assertExchange(exchange, 'topic');
await consumer.assertQueue(queue, { arguments: { 'x-queue-type': 'quorum' } });
for (const type of handles) await consumer.bindQueue(queue, exchange, type);

const handleBatch = {
  name: 'handle',
  text: `with delivered as (select * from unnest($1::uuid[], $2::text[], $3::uuid[], $4::json[]) as d (id, type, subject, data)),
    added as (insert into inbox select id from delivered on conflict do nothing returning id),
    message as (select * from delivered join added using (id)), ${handle}`,
};
const handleMessages = (messages: readonly ConsumeMessage[]) => {
  const events = messages.map(
    ({ content }) => JSON.parse(content.toString()) as { id: string; type: string; subject: string; data: object },
  );
  const values = [
    events.map((e) => e.id),
    events.map((e) => e.type),
    events.map((e) => e.subject),
    events.map((e) => JSON.stringify(e.data)),
  ];
  return pool.query({ ...handleBatch, values });
};
const stopRelay = startRelay(pool, publisher, exchange, `/${name}`);
await consumeInBatches(consumer, queue, 128, handleMessages);

interface Placement {
  readonly order: { readonly id: string; readonly amount: string; readonly currency: string; readonly description: string };
  readonly response: ServerResponse;
}

const placeBatch = {
  name: 'place',
  text: `with placed as (
      insert into orders (id, amount, currency, description, status)
      select *, 'created' from unnest($1::uuid[], $2::numeric[], $3::text[], $4::text[]) returning *)
    insert into log (type, subject, version, data) select 'order.created', id, version,
      json_build_object('amount', amount::text, 'currency', currency, 'description', description) from placed`,
};
const place = inBatches<Placement>(64, 5, async (placements) => {
  const orders = placements.map(({ order }) => order);
  const values = [
    orders.map((o) => o.id),
    orders.map((o) => o.amount),
    orders.map((o) => o.currency),
    orders.map((o) => o.description),
  ];
  await pool.query({ ...placeBatch, values });
  for (const { order, response } of placements) answer(response, 201, { ...order, status: 'created', version: 1 });
});

const answer = (response: ServerResponse, status: number, body: object): void => {
  const text = JSON.stringify(body);
  response.writeHead(status, { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) }).end(text);
};

const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
  if (request.method !== 'POST') return answer(response, 200, { status: 'ok' });
  const { amount, currency, description } = (await json(request)) as Placement['order'];
  if (!/^\d{1,8}(\.\d\d)?$/.test(amount) || !/^[A-Z]{3}$/.test(currency) || typeof description !== 'string')
    return answer(response, 400, { title: 'Bad Request', status: 400 });
  place({ order: { id: randomUUID(), amount, currency, description }, response });
};

const server = createServer((request, response) => void serve(request, response)).listen(
  Number(process.env['PORT']),
  '127.0.0.1',
);

process.once('SIGTERM', () => {
  server.close();
  void stopRelay().then(() => process.exit(0));
});
