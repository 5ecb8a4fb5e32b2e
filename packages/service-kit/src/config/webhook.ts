import type { Subscribers } from '@ordermill/eventing';
import { type Environment, readEnvironment } from '@ordermill/http-kit';
import { z } from 'zod';

/** The queue of the webhook service. It gets all events, so a change of WEBHOOK_TYPES needs no other binding. */
export const webhookQueue = { service: 'webhook', consumer: 'deliveries', pattern: '#' } as const;

/** Optional queues that a service declares before it publishes, so that their events wait for a consumer that has never run. */
export const subscribersOf = (env: Environment): Subscribers => {
  const { WEBHOOK_URL } = readEnvironment(env, z.object({ WEBHOOK_URL: z.string().optional() }));
  const { service, consumer, pattern } = webhookQueue;
  return WEBHOOK_URL === undefined ? {} : { [`${service}.${consumer}`]: { patterns: [pattern], ordered: true } };
};
