import { z } from 'zod';
import { pageLimit, pageOf, serviceName, text, unavailable } from '../fields.js';
import { defineOperation } from '../operation.js';
import { textLike, timestamp } from '../values.js';
import { consumerName } from './dead-letters.js';

const retryQuery = z.strictObject({
  service: serviceName.optional().meta({ description: 'Only the consumers of this service.' }),
  consumer: consumerName.optional().meta({ description: 'Only this consumer: SERVICE or SERVICE.NAME.' }),
  limit: pageLimit(10_000),
  // A cursor contains the source and the id of an event, which can both be long.
  cursor: text(6_000).min(1).optional().meta({ description: 'The `nextCursor` of the previous page.' }),
});

export const retryResponse = z.object({
  consumer: textLike('voucher'),
  eventId: textLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e'),
  type: textLike('order.delivered'),
  subject: textLike('01a1fcab-7e2f-7c10-9a55-1c2dcbf837c7').nullable(),
  deliveries: z.int().meta({ description: 'The failed deliveries that count towards the retry policy.' }),
  firstFailedAt: timestamp,
  due: timestamp.meta({ description: 'The earliest time of the next delivery.' }),
  error: textLike('Error: connect ECONNREFUSED').nullable().meta({
    description:
      'The last error. Like `subject`, it is null for a retry on RabbitMQ whose error was erased or could not be stored.',
  }),
});

export const retryPage = pageOf(retryResponse).extend({ unavailable });

export type RetryQuery = z.infer<typeof retryQuery>;
export type RetryResponse = z.infer<typeof retryResponse>;

export const retryOperations = {
  listRetries: defineOperation({
    method: 'get',
    path: '/api/ops/retries',
    tag: 'Operations',
    access: 'admin',
    summary: 'List the events that have failed and wait for another delivery, by consumer',
    description: 'Leaves out timers, events that a handler has postponed, and retries of under a minute that wait in memory.',
    query: retryQuery,
    responses: { 200: { description: 'A page.', body: retryPage } },
    examples: {
      all: { summary: 'All consumers', leadsTo: 200 },
      one: { summary: 'One consumer', query: { consumer: 'voucher' }, leadsTo: 200 },
    },
  }),
} as const;
