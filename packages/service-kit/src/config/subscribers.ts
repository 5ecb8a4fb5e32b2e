import { approvalEventsOf, archiveService } from '@ordermill/contracts/internal';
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

/**
 * Adds the queues of the shop that take the events of an added service: the archive's, and for the answers of an approving service the order
 * service's. The added service declares them before it publishes, because it may be the first to start on an empty broker.
 */
export const withShopQueues = (service: string, env: Environment, subscribers: Subscribers = {}): Subscribers => {
  const patternsByQueue = new Map<string, readonly string[]>([[archiveService, ['#']]]);
  const answers = Object.values(approvalEventsOf(service)).map(({ type }) => type);
  if (readEnvironment(env, approvalSettings).ORDER_APPROVALS.includes(service)) patternsByQueue.set('order', answers);
  const all = { ...subscribers };
  for (const [name, patterns] of patternsByQueue) {
    const listed = all[name] ?? [];
    all[name] = 'patterns' in listed ? { ...listed, patterns: [...listed.patterns, ...patterns] } : [...listed, ...patterns];
  }
  return all;
};
