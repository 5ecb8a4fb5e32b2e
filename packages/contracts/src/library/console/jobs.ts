import { z } from 'zod';
import { pageLimit, text } from '../fields.js';
import { defineOperation } from '../operation.js';
import { textLike } from '../values.js';
import { consumerName } from './dead-letters.js';

const counts = {
  running: z.int().meta({ description: 'Jobs that an instance has claimed, including prefetched jobs.' }),
  waiting: z.int().meta({ description: 'Jobs that wait for a slot, a limit of their group, or a retry.' }),
};

export const jobResponse = z.object({
  eventId: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb668'),
  source: z.string().nullable().meta({ description: 'Null if the consumer has not read the message yet.' }),
  type: textLike('file.uploaded'),
  subject: textLike('report.pdf'),
  group: z.string().nullable(),
  priority: z.int().nullable(),
  state: z.enum(['running', 'waiting', 'cancelled']).meta({ description: 'An instance removes a cancelled job shortly.' }),
  error: z.string().nullable().meta({ description: 'Why the last attempt failed.' }),
});

export const jobList = z.object({
  tracked: z.boolean().meta({ description: 'Whether the consumer has `trackJobs`, so that its jobs can be cancelled.' }),
  ...counts,
  groups: z.array(z.object({ group: textLike('acme'), ...counts })).meta({ description: 'The ten groups with the most jobs.' }),
  data: z.array(jobResponse).meta({ description: 'Running jobs first, then waiting jobs by priority and time.' }),
});

const consumer = consumerName.meta({ description: 'SERVICE for the default consumer, otherwise SERVICE.NAME.' });
const jobsQuery = z.strictObject({
  search: text(255).optional().meta({ description: 'Lists only the jobs with this event id, subject or group.' }),
  limit: pageLimit(1_000),
});
const cancelJobBody = z.strictObject({
  consumer,
  eventId: text(255).min(1),
  source: text(255).min(1).meta({ description: 'The source of the event, such as `/billing`.' }),
});

export type JobResponse = z.infer<typeof jobResponse>;
export type JobList = z.infer<typeof jobList>;
export type JobsQuery = z.infer<typeof jobsQuery>;
export type CancelJobBody = z.infer<typeof cancelJobBody>;

const common = { tag: 'Operations', access: 'admin' } as const;

export const jobOperations = {
  listJobs: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/consumers/{consumer}/jobs',
    summary: 'List the jobs and the largest groups of a consumer',
    description: 'Covers the events that wait in PostgreSQL. It does not cover timers, or messages that are still in RabbitMQ.',
    params: z.object({ consumer }),
    query: jobsQuery,
    responses: { 200: { description: 'Counts, groups and the first jobs.', body: jobList } },
    problems: ['consumer_not_found', 'invalid_id'],
    examples: {
      order: { summary: 'The order service', params: { consumer: 'order' }, leadsTo: 200 },
      unknown: { summary: 'An unknown name', params: { consumer: 'order.parcels' }, leadsTo: 'consumer_not_found' },
    },
  }),

  cancelJob: defineOperation({
    ...common,
    method: 'post',
    path: '/api/ops/jobs/cancel',
    summary: 'Cancel a tracked job',
    description: 'A waiting job never runs. A running handler gets its `signal` aborted, and its transaction cannot commit.',
    body: cancelJobBody,
    responses: { 204: { description: 'The job is cancelled.' } },
    problems: ['consumer_not_found', 'job_not_found', 'job_not_tracked', 'read_only'],
    examples: {
      untracked: {
        summary: 'A consumer without trackJobs',
        body: { consumer: 'order', eventId: 'unknown', source: '/payment' },
        leadsTo: 'job_not_tracked',
      },
    },
  }),
} as const;
