import { z } from 'zod';
import { service, text, unavailable } from '../fields.js';
import { defineOperation } from '../operation.js';
import { textLike, timestamp } from '../values.js';
import { consumerName } from './dead-letters.js';
import { systemQuery } from './system.js';

export const scheduleResponse = z.object({
  service,
  consumer: textLike('billing.reports').meta({ description: 'SERVICE for the default consumer, otherwise SERVICE.NAME.' }),
  name: textLike('invoices'),
  pattern: textLike('30 2 * * *'),
  timeZone: textLike('Europe/Berlin'),
  nextRunAt: timestamp.nullable().meta({ description: 'The next planned time, or that of a retry.' }),
  lastRunAt: timestamp.nullable().meta({ description: 'The planned time of the last run that has ended.' }),
  error: z.string().nullable().meta({ description: 'Why the current or the last run has failed.' }),
  running: z.boolean(),
  dormant: z.boolean().meta({ description: 'No running instance declares it, so it does not run.' }),
  paused: z.boolean().meta({ description: 'Its consumer is paused.' }),
});
export const scheduleList = z.object({ data: z.array(scheduleResponse), unavailable });

export type ScheduleResponse = z.infer<typeof scheduleResponse>;

const consumer = consumerName.meta({ description: 'SERVICE for the default consumer, otherwise SERVICE.NAME.' });
const longestPauseMs = 14 * 86_400_000;
const timer = z.strictObject({ consumer, key: text(2_000).min(1).meta({ description: 'The key of the timer.' }) });

const common = { tag: 'Operations', access: 'admin' } as const;
const change = { ...common, method: 'post' } as const;
const unknownConsumer = {
  summary: 'An unknown name',
  params: { consumer: 'order.parcels' },
  body: {},
  leadsTo: 'consumer_not_found',
} as const;
const unknownTimer = {
  summary: 'An unknown key',
  body: { consumer: 'order', key: 'unknown' },
  leadsTo: 'timer_not_found',
} as const;

/** Pauses, schedules and timers. Each change is stored in the audit log. */
export const controlOperations = {
  pauseConsumer: defineOperation({
    ...change,
    path: '/api/ops/consumers/{consumer}/pause',
    summary: 'Pause a consumer, with its timers and schedules',
    description: 'The pause holds for all instances within 2 seconds, and over restarts. Running handlers finish.',
    params: z.object({ consumer }),
    body: z.strictObject({
      forMs: z.int().min(1).max(longestPauseMs).optional().meta({ description: 'Default: until it is resumed.' }),
    }),
    bodyOptional: true,
    responses: { 204: { description: 'The consumer is paused.' } },
    problems: ['consumer_not_found', 'invalid_id', 'read_only'],
    examples: { unknown: unknownConsumer },
  }),

  resumeConsumer: defineOperation({
    ...change,
    path: '/api/ops/consumers/{consumer}/resume',
    summary: 'End the pause of a consumer',
    params: z.object({ consumer }),
    body: z.strictObject({}),
    bodyOptional: true,
    responses: { 204: { description: 'The consumer is not paused.' } },
    problems: ['consumer_not_found', 'invalid_id', 'read_only'],
    examples: {
      order: { summary: 'The order service', params: { consumer: 'order' }, body: {}, leadsTo: 204 },
      unknown: unknownConsumer,
    },
  }),

  listSchedules: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/schedules',
    summary: 'List schedules with their next and last run',
    query: systemQuery,
    responses: { 200: { description: 'The schedules.', body: scheduleList } },
    examples: { all: { summary: 'All services', leadsTo: 200 } },
  }),

  runSchedule: defineOperation({
    ...change,
    path: '/api/ops/schedules/run',
    summary: 'Run a schedule now',
    description: 'The planned runs stay. Runs of a schedule never overlap.',
    body: z.strictObject({ consumer, name: text(255).min(1) }),
    responses: { 204: { description: 'The run is due.' } },
    problems: ['schedule_not_found', 'schedule_dormant', 'read_only'],
    examples: {
      unknown: { summary: 'An unknown name', body: { consumer: 'order', name: 'invoices' }, leadsTo: 'schedule_not_found' },
    },
  }),

  runTimer: defineOperation({
    ...change,
    path: '/api/ops/timers/run',
    summary: 'Run a timer now',
    description: 'Also starts a stopped timer again. Timers of the shop’s services run only at their time, or after a failure.',
    body: timer,
    responses: { 204: { description: 'The timer is due.' } },
    problems: ['timer_not_found', 'timer_protected', 'read_only'],
    examples: { unknown: unknownTimer },
  }),

  cancelTimer: defineOperation({
    ...change,
    path: '/api/ops/timers/cancel',
    summary: 'Cancel a timer',
    description: 'Timers of the shop’s services and of sagas cannot be cancelled.',
    body: timer,
    responses: { 204: { description: 'The timer does not fire.' } },
    problems: ['timer_not_found', 'timer_protected', 'read_only'],
    examples: { unknown: unknownTimer },
  }),
} as const;
