import { z } from 'zod';
import { dateOrTime, service, serviceName, text, unavailable, uuidParam } from '../fields.js';
import { defineOperation, exampleIds } from '../operation.js';
import { textLike, timestamp } from '../values.js';
import { consumerName } from './dead-letters.js';
import { systemQuery } from './system.js';

export const consumerReplayBody = z.strictObject({
  service: serviceName.meta({ description: 'The service whose stored events are sent.' }),
  to: consumerName.meta({ description: 'The one consumer that gets them: SERVICE or SERVICE.NAME.' }),
  since: dateOrTime.meta({ description: 'Inclusive. A date begins at midnight UTC.' }),
  types: z
    .array(text(255).min(1))
    .min(1, 'must name a type')
    .max(100)
    .meta({ description: 'Types, or patterns such as `product.*`.' }),
  force: z.boolean().optional().meta({
    description:
      'Allows a `since` from which on retention has deleted inbox records of the consumer. The consumer then also handles events whose dead letters were discarded.',
  }),
});

export const consumerReplay = z.object({
  id: z.uuid().meta({ examples: [exampleIds.replay] }),
  service,
  to: textLike('search.index'),
  types: z.array(textLike('product.created')).readonly(),
  since: timestamp,
  status: z
    .enum(['waiting', 'running', 'done', 'cancelled', 'failed'])
    .meta({ description: '`waiting`: no instance of the service has it yet.' }),
  sent: z.int(),
  total: z.int(),
  oldest: timestamp.nullable().meta({ description: 'The time of its oldest event.' }),
  deletedUntil: timestamp
    .nullable()
    .meta({ description: 'Retention has deleted events of the service from `since` up to this time.' }),
  error: textLike('Events are waiting in the queue of search.index. Check that it runs and is not paused')
    .nullable()
    .meta({ description: 'Why it has failed. With another status: why it waits. Then it continues by itself.' }),
  actor: textLike('admin'),
  createdAt: timestamp,
  finishedAt: timestamp.nullable(),
});
export const consumerReplayList = z.object({ data: z.array(consumerReplay), unavailable });

export type ConsumerReplayBody = z.infer<typeof consumerReplayBody>;
export type ConsumerReplay = z.infer<typeof consumerReplay>;

const common = { tag: 'Operations', access: 'admin' } as const;
const params = z.object({ id: uuidParam.meta({ description: 'The id of the replay.' }) });
const unknown = { summary: 'An unknown replay', params: { id: exampleIds.unknownOrder }, leadsTo: 'replay_not_found' } as const;
const state = { description: 'The replay.', body: consumerReplay };
const request = { service: 'order', to: 'voucher', since: '2025-01-01', force: true } as const;

/** Replays from the log of any service. Those of `eventOperations` read the shop's archive. */
export const consumerReplayOperations = {
  startConsumerReplay: defineOperation({
    ...common,
    method: 'post',
    path: '/api/ops/replays',
    summary: 'Send stored events of a service to one consumer again',
    description:
      'An instance of the service sends them, while the consumer’s queue is short. The consumer ignores events that its inbox knows.',
    body: consumerReplayBody,
    responses: { 202: { ...state, headers: ['Location'] } },
    problems: ['read_only'],
    examples: {
      sent: { summary: 'Sent orders', body: { ...request, types: ['order.sent'] }, leadsTo: 202 },
      noHandler: {
        summary: 'A type without a handler',
        body: { ...request, types: ['order.packed'] },
        leadsTo: 'invalid_request',
      },
    },
  }),

  listConsumerReplays: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/replays',
    summary: 'List the last 20 replays of each service, unfinished ones first',
    query: systemQuery,
    responses: { 200: { description: 'The replays.', body: consumerReplayList } },
    examples: { all: { summary: 'All services', leadsTo: 200 } },
  }),

  getConsumerReplay: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/replays/{id}',
    summary: 'Get the progress of a replay to one consumer',
    params,
    responses: { 200: state },
    problems: ['replay_not_found'],
    examples: { unknown },
  }),

  cancelConsumerReplay: defineOperation({
    ...common,
    method: 'delete',
    path: '/api/ops/replays/{id}',
    summary: 'Stop a replay to one consumer',
    description: 'The consumer still handles events that were sent. A replay that has ended stays as it is.',
    params,
    responses: { 200: state },
    problems: ['replay_not_found', 'read_only'],
    examples: { unknown },
  }),
} as const;
