import { z } from 'zod';
import { service } from '../fields.js';
import { historyEntry } from '../history.js';
import { defineOperation, exampleIds } from '../operation.js';
import { orderStatus } from '../order.js';
import { currency, decimal, textLike, timestamp, userId } from '../values.js';
import { deadLetterSummary } from './dead-letters.js';
import { retryResponse } from './retries.js';
import { auditEntry, timerResponse } from './system.js';

export const deliveryStatus = z.enum(['handled', 'waiting', 'dead', 'discarded', 'forgotten', 'unknown']).meta({
  description:
    '`waiting`: in the queue, waiting for a retry, or held behind a failed event. `dead`: a dead letter. `discarded`: an operator discarded it. `forgotten`: so old that the service has deleted its record. `unknown`: the service or its dead letters could not be read.',
});

export const delivery = z.object({
  service,
  status: deliveryStatus,
  running: z
    .boolean()
    .optional()
    .meta({ description: 'True when it is `waiting`, but an instance has claimed it from a queue in PostgreSQL.' }),
  lost: z
    .boolean()
    .optional()
    .meta({ description: 'True when it is `waiting`, but will not arrive unless an operator resends it.' }),
  handledAt: timestamp.nullable(),
  latencyMs: z.int().nullable().meta({ description: 'Milliseconds from the event to its handling.' }),
  tries: z.int().nullable().meta({ description: 'Attempts, the successful one included. A redrive starts again at 1.' }),
  deadLetterId: z.string().nullable(),
});

export const journeyEvent = historyEntry.extend({
  subject: textLike('A-1').optional(),
  correlationId: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb660'),
  internal: z.boolean().meta({ description: 'Stays in the log of its service.' }),
  deliveries: z.array(delivery),
});

export const firedTimer = timerResponse.pick({ service: true, consumer: true, key: true, type: true, subject: true }).extend({
  firedAt: timestamp,
});

export const journeyResponse = z.object({
  orderId: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb667').meta({
    description: 'The subject. Of a flow: that of its first event.',
  }),
  correlationId: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb660')
    .optional()
    .meta({ description: 'Present when the journey was found by it. Then it has the events of this flow, with any subject.' }),
  order: z.object({ userId, amount: decimal, currency, status: orderStatus }).nullable(),
  events: z.array(journeyEvent).meta({ description: 'Each event follows the one that caused it; otherwise sorted by time.' }),
  timers: z.array(timerResponse),
  firedTimers: z.array(firedTimer).optional().meta({ description: 'The last 100 of each service, oldest first.' }),
  retries: z
    .array(retryResponse)
    .optional()
    .meta({ description: 'The `waiting` deliveries that have failed, and will be retried.' }),
  deadLetters: z.array(deadLetterSummary),
  operations: z.array(auditEntry).meta({ description: 'Actions of operators on dead letters of these events.' }),
  unavailable: z.array(z.string()).default([]),
});

export type DeliveryResponse = z.infer<typeof delivery>;
export type FiredTimerResponse = z.infer<typeof firedTimer>;
export type JourneyEvent = z.infer<typeof journeyEvent>;
export type JourneyResponse = z.infer<typeof journeyResponse>;

const journeyIdParam = z
  .string()
  .refine((subject) => subject.length <= 2_000, 'must have at most 2000 characters')
  .meta({
    description:
      'Any subject of up to 2,000 characters, such as `A-1` or the id of an order, the short number of an order (`CBF837C7`), or a correlation id.',
  });

export const journeyOperations = {
  getJourney: defineOperation({
    method: 'get',
    path: '/api/ops/journeys/{orderId}',
    tag: 'Operations',
    access: 'admin',
    summary: 'Get all events of an order or another subject, and their deliveries',
    description:
      'Includes its timers, its retries, its dead letters and the actions of operators. `unavailable` names the services that could not be read.',
    params: z.object({ orderId: journeyIdParam }),
    responses: { 200: { description: 'The journey.', body: journeyResponse } },
    problems: ['order_not_found', 'invalid_id'],
    examples: {
      delivered: { summary: 'A delivered order', params: { orderId: exampleIds.deliveredOrder }, leadsTo: 200 },
      unknown: { summary: 'An unknown order', params: { orderId: exampleIds.unknownSubject }, leadsTo: 'order_not_found' },
    },
  }),
} as const;
