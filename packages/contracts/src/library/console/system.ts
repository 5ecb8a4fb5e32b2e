import { z } from 'zod';
import { flag, listQuery, longCursor, pageOf, service, serviceName, unavailable } from '../fields.js';
import { defineOperation } from '../operation.js';
import { textLike, timestamp } from '../values.js';

const { limit, cursor } = listQuery.shape;

export const systemQuery = z.strictObject({
  service: serviceName.optional().meta({ description: 'Only this service.' }),
});
const systemListQuery = systemQuery.extend({ limit, cursor });
const timersQuery = systemListQuery.extend({
  cursor: longCursor,
  failing: flag.meta({ description: 'Only timers that failed.' }),
});

export const queueResponse = z.object({
  service,
  queue: textLike('ordermill.payment'),
  role: z.enum(['events', 'retry', 'dead letters']),
  ready: z.int(),
  consumers: z.int(),
  inDatabase: z.boolean().optional().meta({ description: 'True for a queue in the tables of the service.' }),
  inMemory: z.boolean().optional().meta({ description: 'True for a queue in the memory of a shop without RabbitMQ.' }),
  paused: z.boolean().optional().meta({ description: 'True while its consumer is paused.' }),
  unknown: z.boolean().optional().meta({ description: 'True when RabbitMQ lacks the queue or cannot count it.' }),
  postponed: z.int().optional().meta({ description: 'Those of `ready` that a handler has postponed with `RetryAfter`.' }),
});
export const queueList = z.object({ data: z.array(queueResponse), unavailable });

const pending = z.int().meta({ description: 'Events that are not published yet, counted up to 5,000.' });
const lagSeconds = z.number().meta({ description: 'The age of the oldest of them.' });
const waiting = z.int().nullable().meta({ description: 'Messages in the queue; null if the broker does not answer.' });

export const relayResponse = z.object({
  service,
  leading: z.boolean().meta({ description: 'Whether a process publishes the events of the service.' }),
  pending,
  lagSeconds,
  moving: z
    .boolean()
    .optional()
    .meta({ description: 'Only for a relay that is late: whether it is working through its backlog.' }),
  late: z
    .boolean()
    .optional()
    .meta({ description: 'True when an event has waited for 10 seconds, and the backlog does not move.' }),
});
export const relayList = z.object({ data: z.array(relayResponse), unavailable });

export const timerResponse = z.object({
  service,
  key: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb667'),
  type: textLike('order.delivery-due'),
  subject: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb667'),
  due: timestamp,
  failures: z.int(),
  error: z.string().nullable(),
  consumer: textLike('shipping.labels').optional().meta({ description: 'SERVICE.NAME, for a timer of a named consumer.' }),
  cron: z
    .object({ pattern: textLike('0 8 * * 1'), timeZone: textLike('Europe/Berlin') })
    .optional()
    .meta({ description: 'Present when the timer repeats.' }),
  protected: z.boolean().optional().meta({ description: 'True when it cannot be cancelled, or run before its time.' }),
});
export const timerTotals = z.object({
  service,
  waiting: z.int(),
  overdue: z.int(),
  failing: z.int(),
  nextDue: timestamp.nullable(),
});
export const timerPage = pageOf(timerResponse).extend({ totals: z.array(timerTotals), unavailable });

export const auditEntry = z.object({
  id: textLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e'),
  service,
  at: timestamp,
  actor: textLike('admin'),
  action: z
    .enum([
      'redrive',
      'edit',
      'discard',
      'append',
      'erase',
      'pause',
      'resume',
      'run-schedule',
      'run-timer',
      'cancel-timer',
      'cancel-job',
      'replay',
      'stop-replay',
      'fail-saga',
      'resend',
      'accept-loss',
      'rebuild',
      'cancel-rebuild',
    ])
    .meta({
      description:
        '`edit`: a redrive with corrected data. `append`: an event that was added over HTTP. `erase`: the personal data of a user.',
    }),
  target: textLike('shipping.labels')
    .optional()
    .meta({ description: 'The consumer, schedule, timer, job, saga or projection that the action is about.' }),
  subject: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb667')
    .nullish()
    .meta({ description: 'Only in the audit log of the shop: the order that the event or the replay is about.' }),
  letterId: textLike('payment.7d9f2c14-3b6a-4e0f-9a55-1c2d3e4f5a6b').meta({
    description: 'Empty when the action is not about a dead letter.',
  }),
  eventId: z.string().nullable(),
  eventType: z.string().nullable(),
  error: textLike('The mail server refused the address.')
    .optional()
    .meta({ description: 'Only in a journey: the error of the dead letter that was redriven. Kept as long as inbox records.' }),
});
export const auditPage = pageOf(auditEntry).extend({ unavailable });

const activityQuery = systemQuery.extend({
  minutes: z
    .string()
    .regex(/^([5-9]|[1-9]\d{1,2}|1[0-3]\d\d|14[0-3]\d|1440)$/, 'must be a whole number from 5 to 1440')
    .transform(Number)
    .default(60)
    .meta({ type: 'integer', minimum: 5, maximum: 1440, default: 60, description: 'The length of the period, up to now.' }),
});

export const activityBucket = z.object({
  at: timestamp,
  events: z.int().meta({ description: 'Events that the service published.' }),
  handled: z.int().meta({ description: 'Messages that the service handled.' }),
  retried: z.int().meta({ description: 'Handled messages that had failed before.' }),
  failed: z.int().meta({ description: 'Failed deliveries. A delivery can include several attempts.' }),
  deadLetters: z.int().meta({ description: 'Messages that became dead letters.' }),
  unrouted: z.int().optional().meta({ description: 'Published events that reached no queue.' }),
  p50Ms: z.int().nullable().meta({ description: 'Median time from an event to its handling, in milliseconds.' }),
  p95Ms: z.int().nullable().meta({ description: 'The 95th percentile.' }),
  pending: pending.nullable(),
  lagSeconds: lagSeconds.nullable(),
  waiting,
});

export const activityResponse = z.object({
  service,
  stepSeconds: z.int().meta({ description: 'The length of a bucket.' }),
  now: z.object({ pending, lagSeconds, waiting }),
  buckets: z.array(activityBucket).meta({
    description:
      'The oldest first; the last one is not complete yet. `pending`, `lagSeconds` and `waiting` are the highest values in the bucket.',
  }),
});
export const activityList = z.object({ data: z.array(activityResponse), unavailable });

/** The last rebuild of a projection. `eventsTotal` grows with new events. */
export const rebuildResponse = z.object({
  id: textLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e'),
  status: z.enum(['waiting', 'building', 'following', 'swapping', 'done', 'failed', 'cancelling', 'cancelled']),
  requestedBy: textLike('admin'),
  requestedAt: timestamp,
  startedAt: timestamp.nullable(),
  finishedAt: timestamp.nullable(),
  eventsRead: z.int(),
  eventsTotal: z.int(),
  streams: z.int(),
  eventsPerSecond: z.int(),
  error: z.string().nullable(),
});

export const projectionResponse = z.object({
  service,
  name: textLike('order'),
  category: textLike('order'),
  view: textLike('orders'),
  rebuild: rebuildResponse.nullable(),
});
export const projectionList = z.object({ data: z.array(projectionResponse), unavailable });

export const consoleResponse = z.object({
  services: z.array(service),
  namespace: textLike('ordermill').optional(),
  readOnly: z.boolean().meta({ description: 'Whether all changes are rejected with `read_only`.' }),
});

export const systemProblem = z.object({
  service,
  code: textLike('refund_stopped'),
  severity: z.enum(['error', 'warning']).meta({ description: '`error`: something waits for an operator.' }),
  message: textLike('A refund of 10.00 EUR has stopped.'),
  orderId: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb667').optional(),
  consumer: textLike('shipping.labels').optional().meta({ description: 'The consumer whose handler is slow or has timed out.' }),
  eventId: textLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e')
    .optional()
    .meta({ description: 'The event which that handler was handling.' }),
  reason: textLike('connect ECONNREFUSED').optional().meta({ description: 'For `database_unavailable`: the error alone.' }),
  unreachable: z.boolean().optional().meta({ description: 'For `broker_unavailable`: true if no connection can be made.' }),
});
export const systemProblemList = z.object({ data: z.array(systemProblem), unavailable });

/** A demonstration in development: a copy of the system is killed while it handles orders. */
export const crashTest = z.object({
  status: z.enum(['running', 'done', 'failed']),
  step: textLike('Killing the process').meta({ description: 'The current step.' }),
  orders: z.int().meta({ description: 'Orders that were placed before the crash.' }),
  delivered: z.int(),
  lost: z.int(),
  twice: z.int().meta({ description: 'Orders with more than one payment, delivery or voucher.' }),
  error: z.string().nullable(),
});

export type ConsoleResponse = z.infer<typeof consoleResponse>;
export type SystemProblem = z.infer<typeof systemProblem>;
export type CrashTest = z.infer<typeof crashTest>;
export type QueueResponse = z.infer<typeof queueResponse>;
export type RelayResponse = z.infer<typeof relayResponse>;
export type TimerResponse = z.infer<typeof timerResponse>;
export type TimerTotals = z.infer<typeof timerTotals>;
export type AuditEntry = z.infer<typeof auditEntry>;
export type ActivityBucketResponse = z.infer<typeof activityBucket>;
export type ActivityResponse = z.infer<typeof activityResponse>;
export type ProjectionResponse = z.infer<typeof projectionResponse>;

const common = { tag: 'Operations', access: 'admin' } as const;
const read = {
  ...common,
  method: 'get',
  description: 'For all services, or for one. `unavailable` names the services that could not be read.',
} as const;
const examples = {
  all: { summary: 'All services', leadsTo: 200 },
  one: { summary: 'One service', query: { service: 'order' }, leadsTo: 200 },
} as const;

const params = z.object({ name: z.string().meta({ description: 'The name of the projection.' }) });
const unknown = { summary: 'An unknown name', params: { name: 'parcels' }, leadsTo: 'projection_not_found' } as const;

export const systemOperations = {
  getConsole: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops',
    summary: 'Get the services of the operations console, and whether it is read-only',
    responses: { 200: { description: 'The console.', body: consoleResponse } },
    examples: { now: { summary: 'Now', leadsTo: 200 } },
  }),

  listQueues: defineOperation({
    ...read,
    path: '/api/ops/queues',
    summary: 'List queues with their lengths',
    query: systemQuery,
    responses: { 200: { description: 'The queues.', body: queueList } },
    problems: ['broker_unavailable'],
    examples,
  }),

  listRelays: defineOperation({
    ...read,
    path: '/api/ops/relay',
    summary: 'List unpublished events of each service',
    query: systemQuery,
    responses: { 200: { description: 'The relays.', body: relayList } },
    examples,
  }),

  listActivity: defineOperation({
    ...read,
    path: '/api/ops/activity',
    summary: 'List throughput, latency, failures and backlog over time',
    query: activityQuery,
    responses: { 200: { description: 'The last minutes of each service, in buckets.', body: activityList } },
    examples: { ...examples, day: { summary: 'The last day', query: { minutes: 1440 }, leadsTo: 200 } },
  }),

  listTimers: defineOperation({
    ...read,
    path: '/api/ops/timers',
    summary: 'List waiting timers, the next first',
    query: timersQuery,
    responses: { 200: { description: 'A page, and totals.', body: timerPage } },
    examples: {
      ...examples,
      few: { summary: 'The next five', query: { limit: 5 }, leadsTo: 200 },
      failing: { summary: 'Timers that failed', query: { failing: true }, leadsTo: 200 },
    },
  }),

  listAudit: defineOperation({
    ...read,
    path: '/api/ops/audit',
    summary: 'List actions of operators, newest first',
    query: systemListQuery,
    responses: { 200: { description: 'A page.', body: auditPage } },
    examples,
  }),

  listProjections: defineOperation({
    ...read,
    path: '/api/ops/projections',
    summary: 'List projections with their last rebuild',
    query: systemQuery,
    responses: { 200: { description: 'The projections.', body: projectionList } },
    examples,
  }),

  rebuildProjection: defineOperation({
    ...common,
    method: 'post',
    path: '/api/ops/projections/{name}/rebuild',
    summary: 'Rebuild a projection from the log',
    description: 'Reads use the current view until the new one is ready. If a rebuild is already running, this returns it.',
    params,
    query: systemQuery,
    body: z.strictObject({}),
    bodyOptional: true,
    responses: {
      202: { description: 'The rebuild starts. The list of projections shows its progress.', body: projectionResponse },
    },
    problems: ['projection_not_found', 'rebuild_cancelling', 'read_only'],
    examples: {
      orders: { summary: 'The view of orders', params: { name: 'order' }, query: { service: 'order' }, body: {}, leadsTo: 202 },
      unknown: { ...unknown, body: {} },
    },
  }),

  cancelRebuild: defineOperation({
    ...common,
    method: 'delete',
    path: '/api/ops/projections/{name}/rebuild',
    summary: 'Cancel a rebuild',
    description: 'The current view stays as it is.',
    params,
    query: systemQuery,
    responses: { 200: { description: 'The rebuild is being cancelled.', body: projectionResponse } },
    problems: ['projection_not_found', 'rebuild_not_running', 'read_only'],
    examples: { unknown },
  }),
} as const;

export const problemOperations = {
  listProblems: defineOperation({
    ...read,
    path: '/api/ops/problems',
    summary: 'List problems that the lengths of queues do not show',
    description:
      'Services, databases and brokers that fail a check now, problems that instances report, stalled queues, problems of relays, held subjects, paused consumers, unrouted events, stopped refunds, open disputes and unset settings.',
    query: systemQuery,
    responses: { 200: { description: 'The problems.', body: systemProblemList } },
    examples,
  }),
} as const;

const inDevelopment = { ...common, onlyWith: 'AUTH_MODE=static' } as const;

export const crashTestOperations = {
  startCrashTest: defineOperation({
    ...inDevelopment,
    method: 'post',
    path: '/api/ops/crash-test',
    summary: 'Kill a copy of the system while it handles 20 orders',
    description: 'Only in development, where all services run in one process. If a test is already running, this returns it.',
    responses: { 202: { description: 'The test starts.', body: crashTest } },
    examples: { now: { summary: 'Start', leadsTo: 202 } },
  }),

  getCrashTest: defineOperation({
    ...inDevelopment,
    method: 'get',
    path: '/api/ops/crash-test',
    summary: 'Get the result of the last crash test',
    responses: { 200: { description: 'The test.', body: crashTest } },
    problems: ['crash_test_not_found'],
    examples: { last: { summary: 'The last one', leadsTo: 200 } },
  }),
} as const;
