import { z } from 'zod';
import { textLike } from '../events/fields.js';
import { defineOperation } from '../library/operation.js';

export const liveResponse = z.object({ status: z.literal('live') });

/** The result of each check: `ok` or a short description of the fault. */
export const readyResponse = z.object({
  status: z.enum(['ready', 'unavailable']),
  checks: z.record(z.string(), z.string().meta({ examples: ['ok'] })),
});

/** What one replica has just found wrong with its database and its broker. */
export const linksResponse = z.object({
  service: textLike('order'),
  problems: z.array(
    z.object({
      code: textLike('consumer_detached'),
      message: textLike('It is not attached to its queues.'),
      reason: textLike('connect ECONNREFUSED').optional(),
    }),
  ),
});

export type LinksResponse = z.infer<typeof linksResponse>;

const common = { method: 'get', tag: 'Health', access: 'anyone' } as const;

export const healthOperations = {
  getLiveness: defineOperation({
    ...common,
    path: '/health/live',
    summary: 'Check that the process runs',
    responses: { 200: { description: 'The process runs.', body: liveResponse } },
    examples: { now: { summary: 'Now', leadsTo: 200 } },
  }),

  getReadiness: defineOperation({
    ...common,
    path: '/health/ready',
    summary: 'Check that the service can work',
    responses: {
      200: { description: 'The service is ready.', body: readyResponse },
      503: { description: 'The service is not ready; `checks` has the reasons.', body: readyResponse },
    },
    examples: { now: { summary: 'Now', leadsTo: 200 } },
  }),

  getLinks: defineOperation({
    ...common,
    path: '/health/links',
    summary: 'Check that a replica can use its database and its broker',
    description:
      'Only at the port of a service, because the answer quotes its servers. The gateway shows the results to admins in `/api/ops/problems`.',
    responses: {
      200: { description: 'The links work if `problems` is empty.', body: linksResponse },
      503: { description: 'The replica is stopping.', body: linksResponse },
    },
    problems: ['not_found'],
    examples: { atGateway: { summary: 'At the gateway', leadsTo: 'not_found' } },
  }),

  getMetrics: defineOperation({
    ...common,
    path: '/metrics',
    summary: 'Get the metrics of the process',
    description: 'In the text format of Prometheus. Not reachable through the gateway in production.',
    responses: {
      200: {
        description: 'The metrics.',
        body: textLike('ordermill_relay_lag_seconds{service="order"} 0\n'),
        contentType: 'text/plain',
      },
    },
    examples: { now: { summary: 'Now', leadsTo: 200 } },
  }),
} as const;
