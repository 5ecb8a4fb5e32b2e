import { z } from 'zod';
import { code, codeLike, textLike, timestamp } from '../events/fields.js';
import { identifiesUser } from '../events/personal.js';
import { dateOrTime, listQuery, pageOf, uuidParam } from '../library/fields.js';
import { envelope, type EventEnvelope } from '../library/history.js';
import { defineOperation, exampleIds } from '../library/operation.js';

const name = z.string().min(1).max(255);

const positionParam = z
  .string()
  .regex(/^\d{1,15}$/, 'must be a position: a whole number, 0 or more')
  .transform(Number)
  .meta({ type: 'integer', minimum: 0 });

export const eventListQuery = z.strictObject({
  subject: name.optional(),
  type: name.optional(),
  timeFrom: dateOrTime.optional().meta({ description: 'Inclusive.' }),
  timeTo: dateOrTime.optional().meta({ description: 'Exclusive.' }),
  after: positionParam
    .default(0)
    .meta({ type: 'integer', minimum: 0, default: 0, description: 'Only events after this position.' }),
  limit: z
    .string()
    .regex(/^([1-9]\d{0,2}|1000)$/, 'must be a whole number from 1 to 1000')
    .transform(Number)
    .default(100)
    .meta({ type: 'integer', minimum: 1, maximum: 1000, default: 100, description: 'The maximum number of events.' }),
});

/** ISO 8601 has a year 0, PostgreSQL does not. */
const isStorable = (time: string): boolean =>
  Date.parse(time) >= Date.parse('0001-01-01T00:00:00Z') && Date.parse(time) < Date.parse('+010000-01-01T00:00:00Z');

/** A CloudEvent in structured JSON from a producer outside Ordermill. */
export const eventBody = z.strictObject({
  specversion: z.literal('1.0', 'must be "1.0"'),
  id: name,
  source: name,
  // The routing key in RabbitMQ.
  type: name.refine((type) => new TextEncoder().encode(type).length <= 255, 'must have at most 255 bytes in UTF-8'),
  subject: name,
  time: timestamp.refine(isStorable, 'must be in the years 1 to 9999 in UTC').exactOptional(),
  datacontenttype: z.literal('application/json', 'must be "application/json"').exactOptional(),
  dataschema: name.exactOptional(),
  // `any`, because programs read its fields without a check.
  data: z.any().refine((data) => data !== undefined, 'is required: any JSON value'),
  correlationid: name.exactOptional(),
  causationid: name.exactOptional(),
  sequence: z
    .string()
    .regex(/^\d{1,20}$/, 'must be digits')
    .exactOptional(),
  actor: name.exactOptional().meta({ description: 'Ignored: the actor is always the caller.' }),
  traceparent: name.exactOptional(),
});

/** An event as it is published, with all extension attributes. */
export const appendedEvent = envelope.loose();

export const archivedEvent = envelope.extend({ position: z.int() }).loose();

/** `nextAfter` is null on the last page. To wait for new events, continue after the last position. */
export const eventPage = z.object({ data: z.array(archivedEvent), nextAfter: z.int().nullable() });

export type EventListQuery = z.infer<typeof eventListQuery>;
export type EventBody = z.infer<typeof eventBody>;
export type ArchivedEvent = EventEnvelope & { readonly position: number };
export type EventPage = { readonly data: readonly ArchivedEvent[]; readonly nextAfter: number | null };

const position = z.int('must be a position: a whole number').min(0, 'must be 0 or more');

/** Selects archived events for a service, by default all that it handles. `from` and `to` are positions, both inclusive. */
export const replayBody = z.strictObject({
  service: z.string().min(1).max(40),
  types: z.array(z.string().max(255)).min(1, 'must name a type').max(100).optional(),
  subject: z.string().min(1).max(255).nullable().default(null),
  from: position.optional(),
  to: position.optional(),
  force: z.boolean().optional().meta({
    description:
      'Allows events that are older than the inbox’s retention, which the service handles a second time. It then also handles events whose dead letters were discarded.',
  }),
});

export const replayListQuery = z.strictObject({
  limit: listQuery.shape.limit,
  cursor: z.uuid('must be a cursor that a list returned').optional(),
});

/** `error` is the reason for a pause; the replay continues by itself. */
export const replayResponse = z.object({
  id: z.uuid().meta({ examples: ['01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e'] }),
  service: codeLike('voucher'),
  types: z.array(codeLike('order.created')).readonly(),
  subject: code.nullable(),
  from: z.int(),
  to: z.int(),
  status: z.enum(['waiting', 'running', 'done', 'cancelled']),
  sent: z.int(),
  total: z.int(),
  error: code.nullable(),
  actor: identifiesUser(textLike('admin')),
  createdAt: timestamp,
  finishedAt: timestamp.nullable(),
});

export const replayPage = pageOf(replayResponse);

export type ReplayBody = z.infer<typeof replayBody>;
export type ReplayListQuery = z.infer<typeof replayListQuery>;
export type ReplayResponse = z.infer<typeof replayResponse>;

const { confirmedOrder, replay, unknownOrder } = exampleIds;

const common = { tag: 'Events', access: 'admin' } as const;
const params = z.object({ id: uuidParam.meta({ description: 'The id of the replay.' }) });
const unknown = { summary: 'An unknown replay', params: { id: unknownOrder }, leadsTo: 'replay_not_found' } as const;
const posted = { specversion: '1.0', source: '/warehouse', subject: unknownOrder } as const;
const state = { description: 'The replay.', body: replayResponse };

export const eventOperations = {
  listEvents: defineOperation({
    ...common,
    method: 'get',
    path: '/api/events',
    summary: 'List all events of the archive, oldest first',
    query: eventListQuery,
    responses: { 200: { description: 'A page.', body: eventPage } },
    examples: {
      oldest: { summary: 'From the beginning', leadsTo: 200 },
      ofOrder: { summary: 'One order', query: { subject: confirmedOrder, limit: 10 }, leadsTo: 200 },
    },
  }),

  appendEvent: defineOperation({
    ...common,
    method: 'post',
    path: '/api/events',
    summary: 'Add an event of another program',
    description:
      'The event is stored and published with your id. Sending it again changes nothing. Types and sources of Ordermill’s own services are rejected. `actor` is always the caller.',
    body: eventBody,
    responses: {
      201: { description: 'The new event.', body: appendedEvent },
      200: { description: 'The event was stored before.', body: appendedEvent },
    },
    problems: ['source_reserved', 'event_id_taken', 'order_erased'],
    examples: {
      packed: {
        summary: 'An event of a warehouse',
        body: { ...posted, id: '5f0c1e8e-31a5-4d6f-8c7e-2f1b0a9d8c7b', type: 'parcel.packed', data: { weight: '1.2 kg' } },
        leadsTo: 201,
      },
      reserved: {
        summary: 'A reserved type',
        body: { ...posted, id: '0c5a9a52-6f4e-4a55-9a0b-3f1d5e7c9b21', type: 'payment.confirmed', data: {} },
        leadsTo: 'source_reserved',
      },
    },
  }),

  startReplay: defineOperation({
    ...common,
    method: 'post',
    path: '/api/events/replays',
    summary: 'Send archived events to a service again',
    description:
      'The service ignores events that it has handled, so events that its inbox may have forgotten need `force`. `from` and `to` are positions, both inclusive.',
    body: replayBody,
    responses: { 202: { ...state, headers: ['Location'] } },
    examples: {
      one: { summary: 'One order', body: { service: 'voucher', subject: confirmedOrder }, leadsTo: 202 },
      unknownService: { summary: 'An unknown service', body: { service: 'unknown' }, leadsTo: 'invalid_request' },
    },
  }),

  listReplays: defineOperation({
    ...common,
    method: 'get',
    path: '/api/events/replays',
    summary: 'List replays, newest first',
    query: replayListQuery,
    responses: { 200: { description: 'A page.', body: replayPage } },
    examples: { newest: { summary: 'The newest', leadsTo: 200 } },
  }),

  getReplay: defineOperation({
    ...common,
    method: 'get',
    path: '/api/events/replays/{id}',
    summary: 'Get the progress of a replay',
    params,
    responses: { 200: state },
    problems: ['replay_not_found'],
    examples: { known: { summary: 'One from the list', params: { id: replay }, leadsTo: 200 }, unknown },
  }),

  cancelReplay: defineOperation({
    ...common,
    method: 'delete',
    path: '/api/events/replays/{id}',
    summary: 'Stop a replay',
    params,
    responses: { 200: state },
    problems: ['replay_not_found'],
    examples: { known: { summary: 'One from the list', params: { id: replay }, leadsTo: 200 }, unknown },
  }),
} as const;
