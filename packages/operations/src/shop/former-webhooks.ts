// Without WEBHOOK_URL, the console does not read the webhook service. But a shop that once had it may still hold undelivered events.
import { RabbitMqBroker } from '@ordermill/console';
import { readQueues, ServiceDatabase, type Sources } from '@ordermill/console/internal';
import type { QueueResponse } from '@ordermill/contracts/library';
import { webhookQueue } from '@ordermill/service-kit/internal';
import { blocked, listOf } from './erasure-checks.js';

/** Throws `erasure_blocked` if webhooks are turned off, and some were never delivered. `orderUrl` is the database of the order service. */
export const expectNoFormerWebhooks = async ({ databases, broker }: Sources, orderUrl: string | undefined): Promise<void> => {
  const orders = databases.find(({ service }) => service === 'order');
  if (!orders || orderUrl === undefined || databases.some(({ service }) => service === webhookQueue.service)) return;
  const stored = (await orders.isShared())
    ? await readStored(orders.forService(webhookQueue.service))
    : await readSeparateDatabase(orders, orderUrl);
  const onBroker =
    broker instanceof RabbitMqBroker ? await broker.lengths(`${webhookQueue.service}.${webhookQueue.consumer}`, []) : [];
  const filled = new Set([...stored, ...onBroker].filter(({ ready }) => ready > 0).map(({ queue }) => queue));
  if (filled.size > 0)
    throw blocked(
      `Webhooks are turned off, but undelivered ones may be about the user: ${listOf([...filled])}. Set WEBHOOK_URL again. The guide Webhooks says how to delete them.`,
    );
};

type Lengths = readonly Pick<QueueResponse, 'queue' | 'ready'>[];

const readStored = async (webhooks: ServiceDatabase): Promise<Lengths> =>
  (await webhooks.consumers()).length > 0 ? readQueues(undefined, [webhooks]) : [];

/** Adds the held events, which the queues do not count, and which an erasure reaches only in a shared database. */
const readSeparateDatabase = async (orders: ServiceDatabase, orderUrl: string): Promise<Lengths> => {
  // The databases of a shop are named PREFIX_SERVICE.
  const [sibling] = await orders.query<{ name: string }>({
    text: `select datname as name from pg_database
           where datname = substring(current_database() from '^(.+_)order$') || $1::text and has_database_privilege(oid, 'connect')`,
    values: [webhookQueue.service],
  });
  if (!sibling) return [];
  const url = Object.assign(new URL(orderUrl), { pathname: `/${sibling.name}` });
  const webhooks = new ServiceDatabase(webhookQueue.service, url.href, 1);
  try {
    const held = await webhooks.query<Lengths[number]>({
      text: 'select consumer as queue, count(*)::int as ready from eventing.held_subjects group by consumer',
    });
    return [...held, ...(await readStored(webhooks))];
  } finally {
    await webhooks.close();
  }
};
