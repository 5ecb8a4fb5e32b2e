import type { HeldSubjectResponse } from '@ordermill/contracts/library';
import { createEventing, PermanentError } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase, Arrivals, untilWaiting, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { RabbitMqBroker } from '../../src/rabbitmq/broker.js';
import { openConsole } from './console.js';

export type Consumers = Awaited<ReturnType<typeof startConsumers>>;

/** Starts a service named `order` in the namespace `acme`, and its console. Subjects and bodies in `broken` fail once. */
export const startConsumers = async (broker: string) => {
  const broken = new Set<string>();
  const handled: { readonly subject: string; readonly type: string; readonly data: unknown }[] = [];
  const imported = new Arrivals<unknown>();

  const url = await createEmptyDatabase();
  await withChannel(broker, async (channel) => {
    await channel.assertExchange('legacy', 'topic');
    await channel.assertExchange('acme.events', 'topic');
    await channel.assertQueue('full', { maxLength: 0, arguments: { 'x-overflow': 'reject-publish' } });
    await channel.bindQueue('full', 'acme.events', 'report.made');
  });
  const pool = new pg.Pool({ connectionString: url });
  await pool.query('create table orders (id integer)');
  const database = fromPg(pool);
  const eventing = createEventing({ service: 'order', namespace: 'acme', database, broker, onError: () => undefined });
  eventing.on('order.*', async () => undefined);
  eventing.consumer('stock', { ordered: true }).on('order.*', async ({ subject, type, data }) => {
    if (broken.delete(subject)) throw new PermanentError('unknown article');
    handled.push({ subject, type, data });
  });
  eventing
    .consumer('import', {
      exchange: 'legacy',
      retry: { delays: [2_500] },
      decode: ({ body, routingKey, properties }) => {
        const text = Buffer.from(body).toString();
        if (broken.delete(text)) throw new Error('unreadable');
        return {
          id: String(properties.messageId),
          type: routingKey,
          data: { text, tenant: properties.headers['tenant'] },
        };
      },
    })
    .on('article.*', async ({ type, data }) => imported.add({ type, data: data as unknown }));
  await eventing.start();
  const publish = async (subject: string, ...types: readonly string[]): Promise<void> => {
    await database.transaction((tx) =>
      eventing.publish(
        tx,
        types.map((type) => ({ type, subject, data: {} })),
      ),
    );
  };
  const ops = await openConsole({ databases: { order: url }, broker: new RabbitMqBroker([broker], 'acme') });
  const stop = async (): Promise<void> => {
    await Promise.all([ops.close(), eventing.stop()]);
    await pool.end();
  };

  /** Publishes two events. The first becomes a dead letter. */
  const hold = async (subject: string): Promise<HeldSubjectResponse> => {
    broken.add(subject);
    await publish(subject, 'order.created', 'order.packed');
    const [held] = await ops.list<HeldSubjectResponse>(
      '/held-subjects',
      ([first]) => first?.events === 2 && first.deadLetterId !== null,
    );
    await untilWaiting(broker, 'acme.order.stock.dlq', 1);
    return held ?? expect.fail('no subject is held');
  };
  return { url, ops, broken, handled, imported, publish, hold, stop };
};
