import { type CloudEvent, createEventing } from '@ordermill/eventing';
import {
  byType,
  createProcessor,
  Database,
  defaultRetryPolicy,
  EventSourcedRepository,
  PostgresUnitOfWork,
  type Projected,
  projectionOf,
  RabbitMqEventBus,
  Relay,
} from '@ordermill/eventing/event-sourcing';
import { fromPg } from '@ordermill/eventing/pg';
import { withChannel } from '@ordermill/testbed/eventing';
import type { ConfirmChannel, ConsumeMessage } from 'amqplib';
import type { Pool } from 'pg';
import { EntitySchema } from 'typeorm';
import { z } from 'zod';
import { reaches } from '../load.js';
import { bindQueue, createEvents, publishRaw } from '../messages.js';
import { type Bench, compare } from '../run.js';
import { createDatabase } from '../services.js';
import { atLeast, type Check, ratios } from '../statistics.js';
import { consumeInBatches, messagingTables, startRelay } from '../baselines/batches.js';

const exchange = 'bench.events';
const queue = 'bench.handle';

interface Booked {
  readonly type: 'invoice.booked';
  readonly time: string;
  readonly actor: string;
  readonly data: { readonly amount: string };
}

interface Invoice {
  readonly id: string;
  readonly amount: string;
}

const invoiceData = z.object({ amount: z.string() });
const define = (type: string, source: string, ...consumers: string[]) => ({
  [type]: { type, source, version: 1, data: invoiceData, upcasters: {}, consumers },
});
const catalog = { ...define('invoice.created', '/shop', 'billing'), ...define('invoice.booked', '/billing') };

const invoices: Projected<string | undefined, Booked, Invoice> = {
  category: 'invoice',
  initial: undefined,
  evolve: (_state, event) => event.data.amount,
  view: new EntitySchema<Invoice>({
    name: 'invoice',
    tableName: 'invoices',
    columns: { id: { type: 'uuid', primary: true }, amount: { type: 'numeric' } },
  }),
  toRow: (amount, id) => (amount === undefined ? undefined : { id, amount }),
};

/** An event-sourced service, as those of Ordermill are. Returns how to stop it. */
const startEventSourced = async (brokerUrl: string, databaseUrl: string): Promise<() => Promise<void>> => {
  const name = new URL(databaseUrl).pathname.slice(1);
  const entities = [projectionOf(invoices).view];
  const database = await Database.open({ url: databaseUrl, name, service: 'billing', entities, migrations: [] });
  await database.migrate();
  const unitOfWork = new PostgresUnitOfWork(database, catalog);
  const repository = new EventSourcedRepository(unitOfWork, invoices);
  const book = ({ subject, time, data: { amount } }: CloudEvent<Booked['data']>) =>
    repository.start(subject, (state) =>
      state === undefined ? [{ type: 'invoice.booked', time, actor: 'billing', data: { amount } }] : [],
    );
  const topology = { namespace: 'ordermill', services: { billing: ['invoice.created'] }, retryDelays: [] };
  const bus = new RabbitMqEventBus({ urls: [brokerUrl], topology });
  const handle = byType({ 'invoice.created': book });
  const process = createProcessor({ catalog, handle, inbox: unitOfWork, policy: defaultRetryPolicy });
  const consumer = await bus.subscribe({ service: 'billing', patterns: ['invoice.created'], process, batchSize: 100 });
  await reaches(1, () => Promise.resolve(Number(consumer.attached)));
  const relay = new Relay({ log: unitOfWork, bus });
  relay.start();
  return async () => {
    await consumer.drain();
    await relay.drain();
    await bus.close();
    await database.close();
  };
};

/** Waiting messages, each of which changes a row and causes an event, once. */
export const handle = async (bench: Bench): Promise<readonly Check[]> => {
  const { brokerUrl } = bench;
  const events = createEvents(bench.size ?? 3_000);

  /** Measures until all messages have changed their row. `start` returns how to stop. */
  const measure = async (pool: Pool, start: () => Promise<() => Promise<unknown>>) => {
    const began = performance.now();
    const stop = await start();
    const count = async () => Number((await pool.query<{ count: string }>('select count(*) from invoices')).rows[0]?.count);
    await reaches(events.length, count);
    const seconds = (performance.now() - began) / 1_000;
    await stop();
    await pool.end();
    return { 'messages/s': events.length / seconds };
  };

  const openDatabase = async (tables = '') => {
    const { pool, url } = await createDatabase(bench, 'bench_handle');
    await pool.query(`create table invoices (id uuid primary key, amount numeric not null); ${tables}`);
    return { pool, url };
  };

  const byHand = (consume: (channel: ConfirmChannel, pool: Pool) => Promise<unknown>) =>
    withChannel(brokerUrl, async (channel) => {
      const { pool } = await openDatabase(messagingTables);
      await bindQueue(channel, queue, exchange);
      await publishRaw(channel, exchange, events);
      await channel.unbindQueue(queue, exchange, '#');
      return measure(pool, async () => {
        const stopRelay = startRelay(pool, channel, exchange, '/billing');
        await consume(channel, pool);
        return stopRelay;
      });
    });

  const results = await compare(bench, {
    'event-sourced': async () => {
      const { pool, url } = await openDatabase();
      const stop = await startEventSourced(brokerUrl, url);
      await stop();
      await withChannel(brokerUrl, (channel) => publishRaw(channel, 'ordermill.events', events));
      return measure(pool, () => startEventSourced(brokerUrl, url));
    },
    'own handlers': async () => {
      const { pool } = await openDatabase();
      const open = () => {
        const eventing = createEventing({ service: 'billing', database: fromPg(pool), broker: brokerUrl });
        return eventing.on('invoice.created', async ({ subject, data }: CloudEvent<{ amount: string }>, tx) => {
          await tx.query('insert into invoices values ($1, $2)', [subject, data.amount]);
          await eventing.publish(tx, { type: 'invoice.booked', subject, data: { amount: data.amount } });
        });
      };
      const declaring = open();
      await declaring.start();
      await declaring.stop();
      await withChannel(brokerUrl, (channel) => publishRaw(channel, 'ordermill.events', events));
      return measure(pool, async () => {
        const eventing = open();
        await eventing.start();
        return () => eventing.stop();
      });
    },
    'one transaction per message': () => byHand(consumeOneByOne),
    'batches of 50': () => byHand((channel, pool) => consumeInBatches(channel, queue, 50, (messages) => bookAll(pool, messages))),
  });
  const against = (mine: keyof typeof results, other: keyof typeof results) =>
    ratios(results[mine]['messages/s'], results[other]['messages/s']);
  return [
    atLeast(3, '× one transaction per message', against('event-sourced', 'one transaction per message')),
    atLeast(0.5, '× batches of 50', against('event-sourced', 'batches of 50')),
    atLeast(1, '× one transaction per message, with own handlers', against('own handlers', 'one transaction per message')),
  ];
};

const read = ({ content }: ConsumeMessage) =>
  JSON.parse(content.toString()) as { id: string; subject: string; data: { amount: string } };

/** 10 messages at a time, each in a transaction of its own. */
const consumeOneByOne = async (channel: ConfirmChannel, pool: Pool): Promise<void> => {
  const book = async (message: ConsumeMessage): Promise<void> => {
    const { id, subject, data } = read(message);
    const client = await pool.connect();
    await client.query('begin');
    const { rowCount } = await client.query('insert into inbox values ($1) on conflict do nothing', [id]);
    if (rowCount === 1) {
      await client.query('insert into invoices values ($1, $2)', [subject, data.amount]);
      await client.query(`insert into log (type, subject, version, data) values ('invoice.booked', $1, 1, $2)`, [subject, data]);
    }
    await client.query('commit');
    client.release();
    channel.ack(message);
  };
  await channel.prefetch(10);
  await channel.consume(queue, (message) => message && void book(message));
};

/** One statement for the whole batch. */
const bookAll = (pool: Pool, messages: readonly ConsumeMessage[]) => {
  const events = messages.map(read);
  const values = [events.map(({ id }) => id), events.map(({ subject }) => subject), events.map(({ data }) => data.amount)];
  const text = `
    with message as (select * from unnest($1::uuid[], $2::uuid[], $3::numeric[]) as m (id, subject, amount)),
      added as (insert into inbox select id from message on conflict do nothing returning id),
      booked as (insert into invoices select subject, amount from message join added using (id) returning *)
    insert into log (type, subject, version, data) select 'invoice.booked', id, 1, json_build_object('amount', amount) from booked`;
  return pool.query({ name: 'book', text, values });
};
