import type { Subscribers } from '@ordermill/eventing';
import { type Environment, readEnvironment } from '@ordermill/http-kit';
import { z } from 'zod';
import { approvalSettings } from './service-names.js';

/** The queue of the webhook service. It gets all events, so a change of WEBHOOK_TYPES needs no other binding. */
export const webhookQueue = { service: 'webhook', consumer: 'deliveries', pattern: '#' } as const;

/**
 * The queue of a service that approves orders. It gets all events of an order, because a service that starts late must also learn which
 * of the waiting orders were cancelled.
 */
export const approvalQueue = { consumer: 'orders', pattern: 'order.*' } as const;

const subscriberSettings = approvalSettings.extend({ WEBHOOK_URL: z.string().optional() });

/** Optional queues that a service declares before it publishes, so that their events wait for a consumer that has never run. */
export const subscribersOf = (env: Environment): Subscribers => {
  const { WEBHOOK_URL, ORDER_APPROVALS } = readEnvironment(env, subscriberSettings);
  const queues = ORDER_APPROVALS.map((service) => ({ service, ...approvalQueue }));
  const all = WEBHOOK_URL === undefined ? queues : [webhookQueue, ...queues];
  return Object.fromEntries(
    all.map(({ service, consumer, pattern }) => [`${service}.${consumer}`, { patterns: [pattern], ordered: true }]),
  );
};
