import { z } from 'zod';
import { pageLimit, service, serviceName, text, unavailable } from '../fields.js';
import { defineOperation } from '../operation.js';
import { textLike, timestamp } from '../values.js';
import { systemQuery } from './system.js';

const consumer = textLike('shipping.labels').meta({ description: 'SERVICE for the default consumer, otherwise SERVICE.NAME.' });
const event = {
  subject: textLike('A-1'),
  eventId: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb668'),
  type: textLike('stock.moved'),
};

export const consumerResponse = z.object({
  service,
  consumer,
  patterns: z.array(textLike('stock.*')),
  exchange: z.string().nullable().meta({ description: 'Null for the exchange of the namespace.' }),
  delays: z.array(z.int()).meta({ description: 'The delays of its retries, in milliseconds.' }),
  ordered: z.boolean(),
  heldSubjects: z.int().meta({ description: 'Subjects whose first event has failed.' }),
  heldEvents: z.int().meta({ description: 'The events of these subjects.' }),
  paused: z.boolean().optional(),
  pausedUntil: timestamp.optional().meta({ description: 'The end of a pause that ends by itself.' }),
});
export const consumerList = z.object({ data: z.array(consumerResponse), unavailable });

/** A subject of an ordered consumer, and the failed event that holds it. */
export const heldSubject = z.object({
  consumer,
  source: textLike('/warehouse'),
  ...event,
  events: z.int().meta({ description: 'Events that wait, including the failed one.' }),
  error: textLike('Error: unknown article'),
  firstFailedAt: timestamp,
  nextAttemptAt: timestamp.nullable(),
  deadLetterId: z.string().nullable().meta({ description: 'Redrive or discard it to free the subject. Null during retries.' }),
});
export const heldSubjectList = z.object({ data: z.array(heldSubject), unavailable });

/** An event that RabbitMQ does not accept. Later events of its subject wait. */
export const refusedEvent = z.object({
  service,
  ...event,
  error: textLike('The event is too large.'),
  attempts: z.int(),
  refusedAt: timestamp,
  waiting: z.int().meta({ description: 'Later events of its subject.' }),
});
export const refusedEventList = z.object({ data: z.array(refusedEvent), unavailable });

export type ConsumerResponse = z.infer<typeof consumerResponse>;
export type HeldSubjectResponse = z.infer<typeof heldSubject>;
export type RefusedEventResponse = z.infer<typeof refusedEvent>;

const common = { tag: 'Operations', access: 'admin' } as const;
const read = { ...common, method: 'get', examples: { all: { summary: 'All services', leadsTo: 200 } } } as const;
const limitedQuery = systemQuery.extend({ limit: pageLimit(1_000) });

export const consumerOperations = {
  listConsumers: defineOperation({
    ...read,
    path: '/api/ops/consumers',
    summary: 'List the consumers of each service',
    query: systemQuery,
    responses: { 200: { description: 'The consumers.', body: consumerList } },
  }),

  listHeldSubjects: defineOperation({
    ...read,
    path: '/api/ops/held-subjects',
    summary: 'List subjects that an ordered consumer holds back',
    query: limitedQuery,
    responses: { 200: { description: 'The subjects, each with the event that holds it.', body: heldSubjectList } },
  }),

  listRefusedEvents: defineOperation({
    ...read,
    path: '/api/ops/refused-events',
    summary: 'List events that RabbitMQ refuses',
    query: limitedQuery,
    responses: { 200: { description: 'The events.', body: refusedEventList } },
  }),

  discardRefusedEvent: defineOperation({
    ...common,
    method: 'delete',
    path: '/api/ops/refused-events/{service}/{eventId}',
    summary: 'Discard a refused event',
    description: 'The event is not tried again. Later events of its subject are published.',
    params: z.object({
      service: serviceName.meta({ description: 'The service that publishes the event.' }),
      eventId: text(255).meta({ description: 'The id of the event.' }),
    }),
    responses: { 204: { description: 'The event is discarded.' } },
    problems: ['refused_event_not_found', 'invalid_id', 'read_only'],
    examples: {
      unknown: { summary: 'An unknown id', params: { service: 'order', eventId: 'unknown' }, leadsTo: 'refused_event_not_found' },
    },
  }),
} as const;
