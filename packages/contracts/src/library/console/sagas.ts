import { z } from 'zod';
import { listQuery, longCursor, pageOf, service, text, unavailable } from '../fields.js';
import { defineOperation } from '../operation.js';
import { textLike, timestamp } from '../values.js';
import { consumerName } from './dead-letters.js';
import { systemQuery } from './system.js';

const consumer = textLike('accounts.signup').meta({ description: 'SERVICE.NAME, with the name of the saga.' });
const step = textLike('charging').meta({
  description: 'A step of the saga, `done`, `failed`, or `not started` for a subject that only has early events.',
});

const sagaCount = z.object({
  service,
  consumer,
  step,
  count: z.int().meta({ description: 'Counted up to 10,000.' }),
  oldest: timestamp.meta({ description: 'When the first of them reached the step.' }),
});
export const sagaCountList = z.object({ data: z.array(sagaCount), unavailable });

export const sagaSummary = z.object({
  consumer,
  subject: textLike('ada'),
  step,
  since: timestamp.meta({ description: 'When it reached the step.' }),
  startedAt: timestamp.nullable(),
  deadline: timestamp.nullable(),
  reason: textLike('declined').nullable().meta({ description: 'Why it has failed.' }),
});
export const sagaPage = pageOf(sagaSummary);

const eventId = textLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e');

export const sagaResponse = sagaSummary.extend({
  state: z.unknown().meta({ description: 'As the saga has stored it.', examples: [{ cents: 4_900 }] }),
  correlationId: eventId.nullable(),
  history: z
    .array(z.object({ step, at: timestamp, type: textLike('seat.reserved'), eventId }))
    .meta({ description: 'The last 50 changes of step, oldest first, with the event or timer that made each.' }),
  waiting: z
    .array(
      z.object({
        eventId,
        type: textLike('card.charged'),
        storedAt: timestamp,
        hasFailed: z.boolean().meta({ description: 'Its handler has failed. It waits for a retry, or is a dead letter.' }),
      }),
    )
    .meta({ description: 'Events that have come too early, oldest first, at most 1,000.' }),
  undo: z.array(textLike('seat.release')).meta({ description: 'The types that a failure would publish, in that order.' }),
  ignored: z.int().meta({ description: 'Events that no handler has taken: second starts, and events at or after the end.' }),
  isFailRequested: z.boolean().meta({ description: 'A request to fail it waits for the service.' }),
});

export type SagaCount = z.infer<typeof sagaCount>;
export type SagaSummary = z.infer<typeof sagaSummary>;
export type SagaResponse = z.infer<typeof sagaResponse>;

const params = z.object({ consumer: consumerName.meta({ description: 'SERVICE.NAME, with the name of the saga.' }) });
const subject = text(255).min(1).meta({ description: 'The subject of the saga.' });

const sagasQuery = z.strictObject({
  step: text(255).min(1).optional().meta({ description: 'Also `done`, `failed` or `not started`. Default: all that run.' }),
  olderThanMs: z
    .string()
    .regex(/^\d{1,14}$/, 'must be a whole number of milliseconds')
    .transform(Number)
    .optional()
    .meta({ type: 'integer', minimum: 0, description: 'The least time in the present step.' }),
  limit: listQuery.shape.limit,
  cursor: longCursor,
});

const common = { tag: 'Operations', access: 'admin' } as const;
const unknown = { summary: 'An unknown name', params: { consumer: 'order.returns' }, leadsTo: 'saga_not_found' } as const;

export const sagaOperations = {
  countSagas: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/sagas',
    summary: 'Count sagas by step',
    query: systemQuery,
    responses: { 200: { description: 'One entry for each step that has sagas.', body: sagaCountList } },
    examples: { all: { summary: 'All services', leadsTo: 200 } },
  }),

  listSagas: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/sagas/{consumer}',
    summary: 'List the sagas of one name, by step and age',
    params,
    query: sagasQuery,
    responses: { 200: { description: 'Those that have been in their step the longest come first.', body: sagaPage } },
    problems: ['saga_not_found', 'invalid_id'],
    examples: { unknown },
  }),

  getSaga: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/sagas/{consumer}/details',
    summary: 'Read one saga with its steps, state and waiting events',
    params,
    query: z.strictObject({ subject }),
    responses: { 200: { description: 'The saga.', body: sagaResponse } },
    problems: ['saga_not_found', 'invalid_id'],
    examples: { unknown: { ...unknown, query: { subject: 'ada' } } },
  }),

  failSaga: defineOperation({
    ...common,
    method: 'post',
    path: '/api/ops/sagas/{consumer}/fail',
    summary: 'Fail a saga, so that it publishes its compensations',
    description:
      'The request is stored, also in the audit log. The service carries it out as soon as it runs, unless the saga has ended by then. A second request changes nothing.',
    params,
    body: z.strictObject({
      subject,
      reason: text(500).min(1).optional().meta({ description: 'Default: `failed by an operator`.' }),
    }),
    responses: { 204: { description: 'The request is stored.' } },
    problems: ['saga_not_found', 'saga_not_running', 'invalid_id', 'read_only'],
    examples: { unknown: { ...unknown, body: { subject: 'ada', reason: 'The customer has withdrawn' } } },
  }),
} as const;
