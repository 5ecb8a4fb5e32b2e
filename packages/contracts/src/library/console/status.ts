// The state of the whole system, as `status` and the console's overview show it.
import { z } from 'zod';
import { service } from '../fields.js';
import { defineOperation } from '../operation.js';
import { textLike } from '../values.js';
import { systemProblem } from './system.js';

const count = z.int().nullable();

const serviceStatus = z
  .object({
    service,
    state: z.enum(['running', 'paused', 'not connected', 'no database', 'not running', 'late', 'has problems', 'not checked']),
    unpublished: count,
    lagSeconds: z.number().nullable().meta({ description: 'The age of the oldest unpublished event.' }),
    queued: count,
    consumers: count,
    retrying: count,
    deadLetters: count,
    timers: count,
    failingTimers: count,
    paused: z.boolean().optional(),
    incomplete: z.boolean().optional().meta({ description: 'True when its database or its queues could not be read.' }),
  })
  .meta({ description: 'A service or a named consumer. A number is null if it could not be read, or does not apply.' });

const statusProblem = systemProblem.extend({
  service: service.optional().meta({ description: 'Absent if the console could not read the queues.' }),
  stopped: z.boolean().optional().meta({ description: 'True when the only sign is that no instance seems to run.' }),
  role: z.literal('dead letters').optional().meta({ description: 'For `queue_unknown`, if the dead letters cannot be counted.' }),
  inOutage: z.boolean().optional().meta({ description: 'True when one of `outages` explains it.' }),
});

const outage = z.object({
  server: z.enum(['PostgreSQL', 'RabbitMQ']),
  service: service.optional().meta({ description: 'The service that `message` is about, unless it is about the server.' }),
  message: textLike('RabbitMQ cannot be reached: connect ECONNREFUSED'),
  affected: z.array(service).meta({ description: 'Empty if the outage explains only one problem.' }),
});

export const statusResponse = z.object({
  services: z.array(serviceStatus),
  problems: z.array(statusProblem).meta({ description: 'Errors come before warnings, and causes before their symptoms.' }),
  outages: z.array(outage),
});

export type ServiceStatus = z.infer<typeof serviceStatus>;
export type StatusProblem = z.infer<typeof statusProblem>;
export type Outage = z.infer<typeof outage>;
export type StatusResponse = z.infer<typeof statusResponse>;

export const statusOperations = {
  getStatus: defineOperation({
    tag: 'Operations',
    access: 'admin',
    method: 'get',
    path: '/api/ops/status',
    summary: 'Get the state of each service, and everything that needs an operator',
    description: 'Has the problems of `/api/ops/problems`, and those that queues, relays, timers and rebuilds show.',
    responses: { 200: { description: 'The state of the system.', body: statusResponse } },
    examples: { now: { summary: 'Now', leadsTo: 200 } },
  }),
} as const;
