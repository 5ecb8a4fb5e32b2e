// The order flow as textbooks have it, on Koa, TypeORM and amqplib: one transaction for each message, with an outbox and an inbox.
import { randomUUID } from 'node:crypto';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type ConsumeMessage } from 'amqplib';
import Koa from 'koa';
import { DataSource, type EntityManager, EntitySchema } from 'typeorm';

interface Event {
  readonly id: string;
  readonly type: string;
  readonly subject: string;
  readonly data: { readonly amount: string; readonly currency: string };
}

const id = { type: 'uuid', primary: true } as const;
const text = { type: 'text' } as const;
const numeric = { type: 'numeric' } as const;

const Inbox = new EntitySchema<{ id: string }>({ name: 'inbox', columns: { id } });
const Outbox = new EntitySchema<Event & { position?: string }>({
  name: 'outbox',
  columns: {
    position: { type: 'bigint', primary: true, generated: 'increment' },
    id: { type: 'uuid' },
    type: text,
    subject: text,
    data: { type: 'jsonb' },
  },
});
const Order = new EntitySchema<{
  id: string;
  amount: string;
  currency: string;
  description: string;
  status: string;
  createdAt?: Date;
  updatedAt?: Date;
}>({
  name: 'orders',
  columns: {
    id,
    amount: numeric,
    currency: text,
    description: text,
    status: text,
    createdAt: { name: 'created_at', type: 'timestamptz', createDate: true },
    updatedAt: { name: 'updated_at', type: 'timestamptz', updateDate: true },
  },
});
const Payment = new EntitySchema<{ orderId: string; amount: string; currency: string; status: string }>({
  name: 'payments',
  columns: { orderId: id, amount: numeric, currency: text, status: text },
});
const Voucher = new EntitySchema<{ orderId: string; code: string; currency: string }>({
  name: 'vouchers',
  columns: { orderId: id, code: text, currency: text },
});

const emit = (tx: EntityManager, type: string, subject: string, data: Event['data']) =>
  tx.insert(Outbox, { id: randomUUID(), type, subject, data });

const moveOrder =
  (from: string, to: string) =>
  async (tx: EntityManager, { subject, data }: Event) => {
    const { affected } = await tx.update(Order, { id: subject, status: from }, { status: to });
    if (affected === 1) await emit(tx, `order.${to}`, subject, data);
  };

const services: Record<string, Record<string, (tx: EntityManager, event: Event) => Promise<unknown>>> = {
  order: {
    'payment.confirmed': moveOrder('created', 'confirmed'),
    'order.confirmed': moveOrder('confirmed', 'sent'),
    'order.sent': moveOrder('sent', 'delivered'),
  },
  payment: {
    'order.created': async (tx, { subject, data: { amount, currency } }) => {
      await tx.insert(Payment, { orderId: subject, amount, currency, status: 'confirmed' });
      await emit(tx, 'payment.confirmed', subject, { amount, currency });
    },
  },
  voucher: {
    'order.sent': async (tx, { subject, data }) => {
      if (Number(data.amount) <= 100) return;
      await tx.insert(Voucher, { orderId: subject, code: randomUUID(), currency: data.currency });
      await emit(tx, 'voucher.issued', subject, data);
    },
  },
};

const name = process.argv[2] ?? '';
const handlers = services[name] ?? {};
const database = new DataSource({
  type: 'postgres',
  url: process.env['DATABASE_URL'] ?? '',
  entities: [Inbox, Outbox, Order, Payment, Voucher],
  synchronize: true,
  extra: { max: 10 },
});
await database.initialize();

const exchange = 'bench.events';
const queue = `bench.${name}`;
const connection = await connect(process.env['AMQP_URL'] ?? '');
const publisher = await connection.createConfirmChannel();
const consumer = await connection.createChannel();
await consumer.assertExchange(exchange, 'topic');
await consumer.assertQueue(queue, { arguments: { 'x-queue-type': 'quorum' } });
for (const type of Object.keys(handlers)) await consumer.bindQueue(queue, exchange, type);

const handle = async (message: ConsumeMessage): Promise<void> => {
  const event = JSON.parse(message.content.toString()) as Event;
  await database.transaction(async (tx) => {
    const added = await tx
      .createQueryBuilder()
      .insert()
      .into(Inbox)
      .values({ id: event.id })
      .orIgnore()
      .returning('id')
      .execute();
    if ((added.raw as unknown[]).length > 0) await handlers[event.type]?.(tx, event);
  });
  consumer.ack(message);
};
await consumer.prefetch(20);
await consumer.consume(queue, (message) => message && void handle(message));

/** Publishes the oldest events and deletes them once they are confirmed. */
const publishOutbox = () =>
  database.transaction(async (tx) => {
    const lock = { mode: 'pessimistic_write', onLocked: 'skip_locked' } as const;
    const events = await tx.find(Outbox, { order: { position: 'asc' }, take: 100, lock });
    for (const event of events)
      publisher.publish(exchange, event.type, Buffer.from(JSON.stringify(event)), { persistent: true, messageId: event.id });
    await publisher.waitForConfirms();
    if (events.length > 0)
      await tx.delete(
        Outbox,
        events.map(({ position }) => position),
      );
    return events.length;
  });

const app = new Koa();
app.use(async (context) => {
  if (context.method !== 'POST') return void (context.body = { status: 'ok' });
  const { amount, currency, description } = (await json(context.req)) as {
    amount: string;
    currency: string;
    description: string;
  };
  const order = { id: randomUUID(), amount, currency, description, status: 'created' };
  await database.transaction(async (tx) => {
    await tx.insert(Order, order);
    await emit(tx, 'order.created', order.id, { amount, currency });
  });
  context.status = 201;
  context.body = order;
});
app.listen(Number(process.env['PORT']), '127.0.0.1');
process.once('SIGTERM', () => process.exit(0));

for (;;) if ((await publishOutbox()) < 100) await sleep(100);
