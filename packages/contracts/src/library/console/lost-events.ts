import { z } from 'zod';
import { pageLimit, serviceName, text, unavailable } from '../fields.js';
import { defineOperation } from '../operation.js';
import { textLike, timestamp } from '../values.js';
import { consumerName } from './dead-letters.js';

const filter = z.strictObject({
  consumer: consumerName.optional().meta({ description: 'Only this consumer: SERVICE or SERVICE.NAME.' }),
  publisher: serviceName.optional().meta({ description: 'Only events of this service.' }),
});
const lostEventQuery = filter.extend({ limit: pageLimit(1_000) });
const resendLostBody = filter.extend({ eventId: text(255).min(1).optional().meta({ description: 'Only this event.' }) });
const acceptLossBody = resendLostBody.extend({
  problem: z.enum(['events_lost', 'log_behind']).optional().meta({ description: 'Only this problem. Default: both.' }),
});

const route = z.object({ consumer: textLike('payment'), publisher: textLike('order') });
const eventId = textLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e');

const lostEvent = route.extend({
  eventId,
  type: textLike('order.cancelled'),
  subject: textLike('01a1fcab-7e2f-7c10-9a55-1c2dcbf837c7'),
  time: timestamp,
  status: z.enum(['lost', 'resending']),
});

const total = route.extend({
  count: z.int(),
  ordered: z
    .boolean()
    .optional()
    .meta({ description: 'Whether the consumer relies on the order of events, which a resend cannot keep.' }),
});

export const lostEventList = z.object({
  data: z.array(lostEvent),
  totals: z.array(total).meta({ description: 'All lost events, also those beyond `limit`.' }),
  logsBehind: z
    .array(route.extend({ eventId }))
    .meta({ description: 'Publishers whose log lacks an event that the consumer has handled.' }),
  unavailable,
});
export const resendLostResponse = z.object({ resent: z.int(), unavailable });
export const acceptLossResponse = z.object({
  accepted: z.int().meta({ description: 'The number of lost events.' }),
  acceptedLogs: z.array(textLike('order')).meta({ description: 'The services whose logs were behind.' }),
  unavailable,
});

export type LostEvent = z.infer<typeof lostEvent>;
export type LostEventQuery = z.infer<typeof lostEventQuery>;
export type LostEventList = z.infer<typeof lostEventList>;
export type ResendLostBody = z.infer<typeof resendLostBody>;
export type ResendLostResponse = z.infer<typeof resendLostResponse>;
export type AcceptLossBody = z.infer<typeof acceptLossBody>;
export type AcceptLossResponse = z.infer<typeof acceptLossResponse>;

const common = { tag: 'Operations', access: 'admin' } as const;
const examples = { one: { summary: 'Those of one consumer', body: { consumer: 'payment' }, leadsTo: 200 } } as const;

/** Events that are in a publisher's log, but neither in the consumer's inbox nor on their way to it. */
export const lostEventOperations = {
  listLostEvents: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/lost-events',
    summary: 'List the events that never reached a consumer, oldest first',
    description: 'The console checks in the background, so a loss appears a few minutes after the consumer has passed the event.',
    query: lostEventQuery,
    responses: { 200: { description: 'The lost events.', body: lostEventList } },
    examples: { all: { summary: 'All consumers', leadsTo: 200 } },
  }),

  resendLostEvents: defineOperation({
    ...common,
    method: 'post',
    path: '/api/ops/lost-events/resend',
    summary: 'Send lost events again',
    description: 'Starts replays that send each event only to the consumer that lacks it. It is safe to repeat.',
    body: resendLostBody,
    responses: { 200: { description: 'How many events the replays will send.', body: resendLostResponse } },
    problems: ['read_only'],
    examples,
  }),

  acceptLoss: defineOperation({
    ...common,
    method: 'post',
    path: '/api/ops/lost-events/accept',
    summary: 'Give up lost events, or accept that a log is behind',
    description: 'They are not reported again, and an erasure treats the events as discarded.',
    body: acceptLossBody,
    responses: { 200: { description: 'What was accepted.', body: acceptLossResponse } },
    problems: ['read_only'],
    examples,
  }),
} as const;
