// Adds to the list of problems what the numbers of relays, queues and timers show.
import {
  judgeStatus,
  type ProjectionResponse,
  type QueueResponse,
  type RelayResponse,
  type ServiceNumbers,
  type StatusProblem,
  type StatusResponse,
  type SystemProblem,
  type TimerTotals,
} from '@ordermill/contracts/library';
import { messageOf } from '@ordermill/eventing/internal';
import { readTimerTotals } from '../consumers/timers.js';
import { readProjections } from '../database/projections.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { readInTime } from '../database/services.js';
import { serviceOf } from '../dead-letters/dead-letters.js';
import { counted } from '../lost-events/findings.js';
import type { Broker } from '../queues/broker.js';
import { listQueues } from '../queues/queues.js';
import { BrokerUnavailable, toBrokerProblem } from '../rabbitmq/connection.js';
import { describeUnreadDatabase } from './problems.js';

/** What the database of a service shows, or else the `failure` that says why it could not be read. */
export interface ServiceReading {
  readonly service: string;
  readonly relay?: RelayResponse;
  readonly timers?: Pick<TimerTotals, 'waiting' | 'failing'>;
  readonly projections?: readonly ProjectionResponse[];
  readonly failure?: SystemProblem;
}

/** Without `data` if the broker could not be read. */
export interface QueueReading {
  readonly data?: readonly QueueResponse[];
  readonly unavailable?: readonly string[];
  readonly failure?: StatusProblem;
}

const linksUnchecked: SystemProblem = {
  service: 'gateway',
  code: 'request_failed',
  severity: 'error',
  message: 'It has not checked its links to the services. If it runs 0.11.0, update it, or use the command of that release.',
};

/**
 * Reads what it can, because the broker or the database of a service may be down. `isForwarded` means that a gateway has only passed the request
 * on. Normally a gateway sends a request of its own, and adds the problems of its links to the answer.
 */
export const readStatus = async (
  databases: readonly ServiceDatabase[],
  broker: Broker | undefined,
  listing: Promise<{ readonly data: readonly SystemProblem[] }>,
  isForwarded: boolean,
): Promise<StatusResponse> => {
  const [services, queues, listed] = await Promise.all([
    Promise.all(databases.map(readService)),
    listQueues(broker, databases).catch((error: unknown): QueueReading => ({ failure: describeUnreadQueues(error) })),
    listing,
  ]);
  return buildStatus(services, queues, isForwarded ? [linksUnchecked, ...listed.data] : listed.data);
};

const readService = async (database: ServiceDatabase): Promise<ServiceReading> => {
  const { service } = database;
  try {
    const reading = Promise.all([database.observeRelay(), readTimerTotals(database), readProjections(database)]);
    const [relay, timers, projections] = await readInTime(reading);
    return { service, relay, timers, projections };
  } catch (error) {
    return { service, failure: describeUnreadDatabase(service, error) };
  }
};

const describeUnreadQueues = (error: unknown): StatusProblem => {
  if (error instanceof BrokerUnavailable) return { severity: 'error', ...toBrokerProblem(error) };
  return { severity: 'error', code: 'request_failed', message: `The queues could not be read: ${messageOf(error)}` };
};

export const buildStatus = (
  services: readonly ServiceReading[],
  queues: QueueReading,
  listed: readonly SystemProblem[],
): StatusResponse => {
  const consumers = services.flatMap((reading) => listConsumers(reading, queues));
  const failures = [
    ...services.flatMap((reading) => findFailure(reading, queues) ?? []),
    ...(queues.failure ? [queues.failure] : []),
  ];
  // A late relay is a symptom after 10 seconds, which is sooner than the list reports it.
  const reported = listed.filter(({ code }) => code !== 'relay_behind');
  return judgeStatus(consumers.map(summarize), [
    ...failures.filter((failure) => !listed.some((problem) => isSameFailure(failure, problem))),
    ...consumers.flatMap((consumer) => findSymptoms(consumer, listed)),
    ...reported,
  ]);
};

const findFailure = ({ service, failure }: ServiceReading, { unavailable = [] }: QueueReading): SystemProblem | undefined => {
  if (failure || !unavailable.includes(service)) return failure;
  return { service, code: 'database_unavailable', severity: 'error', message: 'its database cannot be reached.' };
};

const isSameFailure = (failure: StatusProblem, { service, code, message }: SystemProblem): boolean =>
  failure.code === code && (failure.service === service || (failure.service === undefined && failure.message === message));

/** A service, or one of its named consumers, which has only queues. */
interface Consumer extends ServiceReading {
  readonly queues: readonly QueueResponse[];
  /** Without its database, the work in its tables is not counted, and a consumer that is paused or busy looks as if it had stopped. */
  readonly isPartlyRead: boolean;
}

const listConsumers = (reading: ServiceReading, all: QueueReading): readonly Consumer[] => {
  const ofService = (all.data ?? []).filter(({ service }) => serviceOf(service) === reading.service);
  const isUnread = all.data === undefined || findFailure(reading, all) !== undefined;
  const names = new Set([reading.service, ...ofService.map(({ service }) => service)]);
  return [...names].map((name) => {
    const queues = ofService.filter(({ service }) => service === name);
    const isPartlyRead = isUnread || queues.some(({ unknown }) => unknown);
    return { ...(name === reading.service && reading), service: name, queues, isPartlyRead };
  });
};

const summarize = ({ service, relay, timers, queues, isPartlyRead }: Consumer): ServiceNumbers => {
  /** Null when it is not known, or when the service has no such queue because it handles no events. */
  const sum = (role: QueueResponse['role'], field: 'ready' | 'consumers'): number | null => {
    const chosen = queues.filter((queue) => queue.role === role);
    const total = chosen.reduce((all, queue) => all + queue[field], 0);
    return chosen.length === 0 || (total === 0 && isPartlyRead) ? null : total;
  };
  return {
    service,
    unpublished: relay?.pending ?? null,
    lagSeconds: relay?.lagSeconds ?? null,
    queued: sum('events', 'ready'),
    consumers: sum('events', 'consumers'),
    retrying: sum('retry', 'ready'),
    deadLetters: sum('dead letters', 'ready'),
    timers: timers?.waiting ?? null,
    failingTimers: timers?.failing ?? null,
    ...(queues.some(({ paused }) => paused) && { paused: true }),
    ...(isPartlyRead && { incomplete: true }),
  };
};

const findSymptoms = (consumer: Consumer, listed: readonly SystemProblem[]): readonly StatusProblem[] => {
  const { service, relay, queues, projections = [], isPartlyRead } = consumer;
  const { consumers, paused, deadLetters, failingTimers } = summarize(consumer);
  const found: StatusProblem[] = [];
  const add = (code: string, message: string, facts: Partial<StatusProblem> = {}): void => {
    found.push({ service, code, severity: 'error', message, ...facts });
  };

  // A service without handlers has no consumers to count, so only a relay without a leader shows that it has stopped.
  const hasHandlers = queues.some(({ role }) => role === 'events');
  if (relay?.leading === false && !hasHandlers && !isPartlyRead)
    add('no_relay', 'not running. Start the service.', { stopped: true });

  const isMissing = listed.some((problem) => problem.service === service && problem.code === 'queue_missing');
  const uncounted = isMissing ? [] : queues.filter(({ unknown }) => unknown);
  if (uncounted.some(({ role }) => role === 'dead letters'))
    add('queue_unknown', 'its queues cannot be counted.', { role: 'dead letters' });
  else if (uncounted.length > 0)
    add('queue_unknown', 'its queues cannot be counted. Check the nodes of RabbitMQ, because a queue needs a majority of them.');

  if (consumers === 0 && !paused) add('no_consumer', 'no instance is receiving events. Start the service.', { stopped: true });
  if (relay?.late)
    add('relay_behind', `an event has waited ${Math.round(relay.lagSeconds)} s to be published. Check the service and RabbitMQ.`);
  if (deadLetters) add('dead_letters', `${counted(deadLetters, 'dead letter')}.`);
  if (failingTimers) add('timers_failing', `${counted(failingTimers, 'timer')} failed.`);
  for (const { view, rebuild } of projections)
    if (rebuild?.status === 'failed')
      add('rebuild_failed', `The rebuild of ${view} failed: ${rebuild.error ?? 'the current view is still used.'}`, {
        severity: 'warning',
      });
  return found;
};
