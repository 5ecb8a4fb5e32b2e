// Without WEBHOOK_URL, the console does not read the webhook service. But a shop that once had it may still hold undelivered events.
import { RabbitMqBroker } from '@ordermill/console';
import { readQueues, ServiceDatabase, type Sources } from '@ordermill/console/internal';
import { blocked, listOf } from './erasure-checks.js';

/** Throws `erasure_blocked` if webhooks are turned off, and some were never delivered. `orderUrl` is the database of the order service. */
export const expectNoFormerWebhooks = async ({ databases, broker }: Sources, orderUrl: string | undefined): Promise<void> => {
  const orders = databases.find(({ service }) => service === 'order');
  if (!orders || orderUrl === undefined || databases.some(({ service }) => service === 'webhook')) return;
  if (await orders.isShared()) return expectEmptyQueues(orders.forService('webhook'), broker);
  const [sibling] = await orders.query<{ name: string }>({
    text: `select datname as name from pg_database
           where datname = substring(current_database() from '^(.+_)order$') || 'webhook' and has_database_privilege(oid, 'connect')`,
  });
  if (!sibling) return;
  const webhooks = new ServiceDatabase('webhook', Object.assign(new URL(orderUrl), { pathname: `/${sibling.name}` }).href, 1);
  try {
    await expectEmptyQueues(webhooks, broker);
  } finally {
    await webhooks.close();
  }
};

const expectEmptyQueues = async (webhooks: ServiceDatabase, broker: Sources['broker']): Promise<void> => {
  if ((await webhooks.consumers()).length === 0) return;
  // A bus in this process has no queues for a service that does not run.
  const queues = await readQueues(broker instanceof RabbitMqBroker ? broker : undefined, [webhooks]);
  // The queues do not count held events. In a shared database, the erasure reaches those.
  const held = (await webhooks.isShared())
    ? []
    : await webhooks.queryOptional<{ queue: string }>({ text: 'select distinct consumer as queue from eventing.held_subjects' });
  const filled = [...new Set([...held, ...queues.filter(({ ready }) => ready > 0)].map(({ queue }) => queue))];
  if (filled.length > 0)
    throw blocked(
      `Webhooks are turned off, but undelivered ones may be about the user: ${listOf(filled)}. Set WEBHOOK_URL again for the erasure, or delete them as the guide Webhooks describes.`,
    );
};
