import { z } from 'zod';
import { asTypedDate } from '../dates.js';
import {
  listQuery,
  pageLimit,
  pageOf,
  service,
  serviceNamePattern,
  text,
  unavailable,
  uuidPattern,
  uuidParam,
} from '../fields.js';
import { defineOperation, exampleIds } from '../operation.js';
import { textLike, timestamp } from '../values.js';

const time = asTypedDate(z.iso.datetime({ offset: true }));

/** Why a message became a dead letter: first the reasons of Ordermill's services, then those of RabbitMQ. */
const reasons = [
  'unparseable',
  'too_large',
  'invalid',
  'unknown_type',
  'rejected',
  'exhausted',
  'crashed',
  'delivery_limit',
  'expired',
  'maxlen',
  'unknown',
] as const;

const consumerPattern = `${serviceNamePattern}(?:\\.${serviceNamePattern})?`;
const isConsumer = new RegExp(`^${consumerPattern}$`);
export const consumerName = z.string().refine((name) => isConsumer.test(name), 'must be the name of a service, or SERVICE.NAME');

const conditions = {
  service: consumerName.optional().meta({ description: 'A service with all its consumers, or one consumer: SERVICE.NAME.' }),
  consumer: consumerName.optional().meta({ description: 'Only this consumer. SERVICE is the default consumer of a service.' }),
  type: text(255).min(1).optional(),
  subject: text(255).min(1).optional(),
  reason: z.enum(reasons).optional(),
  error: text(500).min(1).optional().meta({ description: 'Text in the error, in any case.' }),
  cause: text(5_000)
    .min(1)
    .optional()
    .meta({ description: 'The error of a group: selects errors that differ from it only in ids, numbers and quoted texts.' }),
  text: text(500).min(1).optional().meta({ description: 'Text in the message, in any case.' }),
  failedBefore: time.optional().meta({ description: 'Exclusive.' }),
  failedAfter: time.optional().meta({ description: 'Inclusive.' }),
};

// Every page reads the whole queue, so pages may be large.
const limit = pageLimit(10_000);

export const deadLetterListQuery = z.strictObject({ ...conditions, limit, cursor: listQuery.shape.cursor });
export const deadLetterFilter = z.strictObject(conditions);

export const maxLettersAtOnce = 1_000;

const names = Object.keys(conditions);
const hasCondition = (body: object): boolean => names.some((name) => Object.hasOwn(body, name));
const oneOfConditions = `must name at least one of ${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

const everything = z.literal(true, 'must be true, or absent').optional().meta({ description: 'Selects all dead letters.' });
const ratePerSecond = z.number().min(0.1).max(10_000).optional();
const force = z.boolean().default(false).meta({ description: 'Also sends dead letters that are older than the redrive window.' });

const manyLetters = {
  ...conditions,
  limit: z.int().min(1).max(maxLettersAtOnce).default(maxLettersAtOnce),
  dryRun: z.boolean().default(false),
};

export const redriveManyBody = z
  .strictObject({ ...manyLetters, all: everything, ratePerSecond, force })
  .refine((body) => body.all === true || hasCondition(body), `${oneOfConditions}, or "all": true`);

export const redriveJobBody = z
  .strictObject({ ...conditions, all: everything, ratePerSecond, force })
  .refine((body) => body.all === true || hasCondition(body), `${oneOfConditions}, or "all": true`);

/** `all` does not exist here: one request must not discard every dead letter. */
export const discardManyBody = z.strictObject(manyLetters).refine(hasCondition, oneOfConditions);

export const redriveOneBody = z.strictObject({
  body: z.record(z.string(), z.unknown()).optional().meta({ description: 'The corrected event to send instead.' }),
  force,
});

const isLetterId = new RegExp(`^(?:${consumerPattern}\\.)?${uuidPattern}$`, 'i');
const deadLetterIdParam = z
  .string()
  .refine((id) => isLetterId.test(id), 'must be SERVICE.UUID, as in the list of dead letters')
  .meta({ description: 'The id of the dead letter: SERVICE.UUID, or SERVICE.NAME.UUID for a named consumer.' });

const letterId = textLike('payment.7d9f2c14-3b6a-4e0f-9a55-1c2d3e4f5a6b');

const eventType = z
  .string()
  .nullable()
  .meta({ examples: ['order.created'] });

const errorWithCause = textLike('TypeError: fetch failed\n(caused by Error: connect ECONNREFUSED 10.0.0.7:443)')
  .optional()
  .meta({ description: 'The error with its innermost cause, if it has one. A group has that of its oldest dead letter.' });

export const deadLetterSummary = z.object({
  id: letterId,
  service,
  type: eventType,
  subject: z
    .string()
    .nullable()
    .meta({ examples: ['01a1fcaa-8b52-7417-a60b-52b7150fb667'] }),
  eventId: z
    .string()
    .nullable()
    .meta({ examples: ['01a1fcaa-8b52-7417-a60b-52b7150fb668'] }),
  reason: textLike('rejected'),
  error: textLike('DomainError: the payment is voided'),
  errorWithCause,
  tries: z.int(),
  firstFailedAt: timestamp,
  failedAt: timestamp,
});

export const deadLetterResponse = deadLetterSummary.extend({
  stack: textLike('DomainError: the payment is voided'),
  body: textLike('{"specversion":"1.0"}'),
  routingKey: textLike('order.created').optional().meta({ description: 'As it was first published. Only with RabbitMQ.' }),
  headers: z.record(z.string(), z.unknown()).optional().meta({ description: 'The headers of the sender. Only with RabbitMQ.' }),
  bodyEncoding: z.enum(['utf8', 'base64']),
  event: z.unknown().meta({ description: 'The parsed body, if it is JSON.', examples: [{ specversion: '1.0' }] }),
});

/** Dead letters with the same cause: one service, type, reason and error, where ids and numbers in errors do not count. */
export const deadLetterGroup = z.object({
  service,
  type: eventType,
  reason: textLike('rejected'),
  error: textLike('DomainError: the payment is voided'),
  errorWithCause,
  count: z.int(),
  firstFailedAt: timestamp,
  lastFailedAt: timestamp,
});

const whyUnavailable = z
  .array(textLike('These dead letters are locked.'))
  .optional()
  .meta({ description: 'Why the `unavailable` services could not be read.' });
export const deadLetterGroups = z.object({ data: z.array(deadLetterGroup), unavailable, reasons: whyUnavailable });

const redriveOneResponse = z.object({ id: letterId, status: z.literal('redriven') });

/** Services that rejected the action, while others carried it out. */
const refused = z
  .array(z.object({ service, code: textLike('dead_letters_busy'), detail: textLike('These dead letters are in use.') }))
  .default([]);

export const redriveManyResponse = z.object({
  matched: z.int(),
  redriven: z.int(),
  remaining: z.int(),
  tooOld: z.int().meta({ description: 'Dead letters that match, but are older than the redrive window.' }),
  unavailable,
  refused,
});

export const discardManyResponse = z.object({
  matched: z.int(),
  discarded: z.int(),
  remaining: z.int(),
  unavailable,
  refused,
});

export const redriveJob = z.object({
  id: textLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e'),
  status: z.enum(['running', 'done', 'stopped', 'failed']),
  startedAt: timestamp,
  finishedAt: timestamp.nullable(),
  actor: textLike('admin'),
  total: z.int().meta({ description: 'Dead letters that matched at the start.' }),
  sent: z.int(),
  failedAgain: z.int().meta({ description: 'Sent messages that are dead letters again.' }),
  tooOld: z.int().meta({ description: 'Dead letters that match, but are older than the redrive window.' }),
  error: z.string().nullable(),
});

export const redriveJobs = z.object({ data: z.array(redriveJob) });

export const deadLetterPage = pageOf(deadLetterSummary).extend({ unavailable, reasons: whyUnavailable });

export type DeadLetterListQuery = z.infer<typeof deadLetterListQuery>;
export type DeadLetterConditions = z.infer<typeof deadLetterFilter>;
export type RedriveManyBody = z.infer<typeof redriveManyBody>;
export type RedriveJobBody = z.infer<typeof redriveJobBody>;
export type DiscardManyBody = z.infer<typeof discardManyBody>;
export type RedriveOneBody = z.infer<typeof redriveOneBody>;
export type DeadLetterSummaryResponse = z.infer<typeof deadLetterSummary>;
export type DeadLetterResponse = z.infer<typeof deadLetterResponse>;
export type DeadLetterGroup = z.infer<typeof deadLetterGroup>;
export type RedriveManyResponse = z.infer<typeof redriveManyResponse>;
export type DiscardManyResponse = z.infer<typeof discardManyResponse>;
export type RedriveJob = z.infer<typeof redriveJob>;

const { deadLetter, unknownDeadLetter, unknownOrder } = exampleIds;

const params = z.object({ id: deadLetterIdParam });
const isUuid = (id: string): boolean => uuidParam.safeParse(id).success;
const jobParams = z.object({ id: z.string().refine(isUuid, 'must be a UUID').meta({ description: 'The id of the job.' }) });
const common = { tag: 'Operations', access: 'admin' } as const;
const unavailableServices = 'For all services, or for one. `unavailable` names the services that could not be read.';
const unknown = { summary: 'An unknown id', params: { id: unknownDeadLetter }, leadsTo: 'dead_letter_not_found' } as const;
const unknownJob = { summary: 'An unknown id', params: { id: unknownOrder }, leadsTo: 'redrive_not_found' } as const;
const brokerProblems = ['broker_unavailable', 'dead_letters_busy', 'dead_letters_limited'] as const;
const changeProblems = [...brokerProblems, 'read_only'] as const;
const redriveProblems = [...changeProblems, 'consumer_not_running'] as const;

export const deadLetterOperations = {
  listDeadLetters: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/dead-letters',
    summary: 'List dead letters, newest first',
    description: unavailableServices,
    query: deadLetterListQuery,
    responses: { 200: { description: 'A page.', body: deadLetterPage } },
    problems: brokerProblems,
    examples: {
      newest: { summary: 'The newest', leadsTo: 200 },
      rejected: { summary: 'Rejected by one service', query: { service: 'payment', reason: 'rejected' }, leadsTo: 200 },
      unknownService: { summary: 'An unknown service', query: { service: 'unknown' }, leadsTo: 'invalid_request' },
    },
  }),

  groupDeadLetters: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/dead-letters/groups',
    summary: 'Group dead letters by cause, largest group first',
    description: unavailableServices,
    query: deadLetterFilter,
    responses: { 200: { description: 'The groups.', body: deadLetterGroups } },
    problems: brokerProblems,
    examples: {
      all: { summary: 'All', leadsTo: 200 },
      one: { summary: 'One service', query: { service: 'payment' }, leadsTo: 200 },
    },
  }),

  redriveDeadLetters: defineOperation({
    ...common,
    method: 'post',
    path: '/api/ops/dead-letters/redrive',
    summary: 'Send up to 1,000 dead letters back to their services',
    description:
      'Sends the oldest first. Name at least one condition, or `all`. With `dryRun` it only counts. `unavailable` and `refused` name services whose dead letters were not sent: try again. To send more than 1,000, start a redrive job.',
    body: redriveManyBody,
    responses: { 200: { description: 'The counts.', body: redriveManyResponse } },
    problems: redriveProblems,
    examples: {
      count: { summary: 'Count only', body: { service: 'payment', dryRun: true }, leadsTo: 200 },
      slowly: {
        summary: 'One type, ten a second',
        body: { type: 'order.created', limit: 100, ratePerSecond: 10 },
        leadsTo: 200,
      },
      everything: { summary: 'Everything', body: { all: true, dryRun: true }, leadsTo: 200 },
      nothing: { summary: 'Without a condition', body: {}, leadsTo: 'invalid_request' },
    },
  }),

  startRedrive: defineOperation({
    ...common,
    method: 'post',
    path: '/api/ops/dead-letters/redrives',
    summary: 'Start a job that sends dead letters back to their services',
    description:
      'Name at least one condition, or `all`. If the process restarts, the job ends, and the remaining dead letters stay.',
    body: redriveJobBody,
    responses: { 202: { description: 'The job.', body: redriveJob, headers: ['Location'] } },
    problems: changeProblems,
    examples: { type: { summary: 'One type', body: { type: 'order.created', ratePerSecond: 100 }, leadsTo: 202 } },
  }),

  listRedrives: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/dead-letters/redrives',
    summary: 'List redrive jobs, newest first',
    responses: { 200: { description: 'The jobs since the process started, at most 20.', body: redriveJobs } },
    examples: { all: { summary: 'All', leadsTo: 200 } },
  }),

  getRedrive: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/dead-letters/redrives/{id}',
    summary: 'Get the progress of a redrive job',
    params: jobParams,
    responses: { 200: { description: 'The job.', body: redriveJob } },
    problems: ['redrive_not_found'],
    examples: { unknown: unknownJob },
  }),

  stopRedrive: defineOperation({
    ...common,
    method: 'delete',
    path: '/api/ops/dead-letters/redrives/{id}',
    summary: 'Stop a redrive job',
    description: 'Dead letters that were already sent are not affected.',
    params: jobParams,
    responses: { 200: { description: 'The job.', body: redriveJob } },
    problems: ['redrive_not_found', 'read_only'],
    examples: { unknown: unknownJob },
  }),

  discardDeadLetters: defineOperation({
    ...common,
    method: 'post',
    path: '/api/ops/dead-letters/discard',
    summary: 'Discard up to 1,000 dead letters',
    description: 'Name at least one condition.',
    body: discardManyBody,
    responses: { 200: { description: 'The counts.', body: discardManyResponse } },
    problems: changeProblems,
    examples: {
      old: { summary: 'Old dead letters', body: { failedBefore: '2020-01-01T00:00:00Z' }, leadsTo: 200 },
      all: { summary: 'Without a condition', body: {}, leadsTo: 'invalid_request' },
    },
  }),

  getDeadLetter: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/dead-letters/{id}',
    summary: 'Get a dead letter with its message',
    params,
    responses: { 200: { description: 'The dead letter.', body: deadLetterResponse } },
    problems: ['dead_letter_not_found', ...brokerProblems],
    examples: {
      known: { summary: 'One from the list', params: { id: deadLetter }, leadsTo: 200 },
      unknown,
      malformed: { summary: 'A malformed id', params: { id: '7' }, leadsTo: 'invalid_id' },
    },
  }),

  redriveDeadLetter: defineOperation({
    ...common,
    method: 'post',
    path: '/api/ops/dead-letters/{id}/redrive',
    summary: 'Send a dead letter back to its service',
    description:
      'Sends it unchanged, or with corrected data. The id, source, type, subject and actor of the event stay the same.',
    params,
    body: redriveOneBody,
    bodyOptional: true,
    responses: { 200: { description: 'The dead letter was sent.', body: redriveOneResponse } },
    problems: ['invalid_event', 'source_reserved', 'dead_letter_not_found', 'redrive_window_passed', ...redriveProblems],
    examples: {
      edited: { summary: 'With an invalid event', params: { id: deadLetter }, body: { body: {} }, leadsTo: 'invalid_event' },
      known: { summary: 'One from the list', params: { id: deadLetter }, body: {}, leadsTo: 200 },
      unknown: { ...unknown, body: {} },
    },
  }),

  discardDeadLetter: defineOperation({
    ...common,
    method: 'delete',
    path: '/api/ops/dead-letters/{id}',
    summary: 'Discard a dead letter',
    params,
    responses: { 204: { description: 'The dead letter is deleted, and its event is recorded as handled.' } },
    problems: ['dead_letter_not_found', ...changeProblems],
    examples: { known: { summary: 'One from the list', params: { id: deadLetter }, leadsTo: 204 }, unknown },
  }),
} as const;
