import type { CancelJobBody, JobList, JobsQuery, ScheduleResponse } from '@ordermill/contracts/library';
import {
  cancelTimer,
  keyPrefixOf,
  listKnownConsumers,
  listSchedules,
  pauseConsumer,
  type Queryable,
  resumeConsumer,
  runScheduleNow,
  runTimerNow,
} from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import type { Application } from '../application.js';
import { type AuditRow, changeAndRecord } from '../database/audit-log.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { findByName } from '../database/services.js';
import { serviceOf } from '../dead-letters/dead-letters.js';
import { cancelStoredJob, isTracked, readJobs } from './jobs.js';
import { findTimer, hasFailed } from './timers.js';

export const readSchedules = async (database: ServiceDatabase): Promise<readonly ScheduleResponse[]> => {
  const [schedules, pauses] = await Promise.all([listSchedules(database, database.service), database.pauses()]);
  return schedules.map(({ service, consumer, name, pattern, timeZone, state, nextRun, lastRun, error, lastError }) => ({
    service,
    consumer,
    name,
    pattern,
    timeZone,
    nextRunAt: nextRun,
    lastRunAt: lastRun,
    error: error ?? lastError,
    running: state === 'running',
    dormant: state === 'dormant',
    paused: pauses.some((pause) => pause.consumer === consumer),
  }));
};

/** Pauses consumers, runs schedules and timers, and cancels jobs. A change and its entry in the audit log commit together. */
export class Controls {
  constructor(
    private readonly databases: readonly ServiceDatabase[],
    private readonly application: Application,
  ) {}

  /** A consumer that is down can be paused too. */
  async pause(name: string, forMs: number | undefined, actor: string): Promise<void> {
    const { database, consumer } = await this.findConsumer(name);
    const target = forMs === undefined ? consumer : `${consumer} for ${formatDuration(forMs)}`;
    await changeAndRecord(database, { actor, action: 'pause', target }, async (tx) => {
      await pauseConsumer(tx, consumer, { forMs });
      return true;
    });
  }

  /** Changes nothing when the consumer is not paused. */
  async resume(name: string, actor: string): Promise<void> {
    const { database, consumer } = await this.findConsumer(name);
    await changeAndRecord(database, { actor, action: 'resume', target: consumer }, (tx) => resumeConsumer(tx, consumer));
  }

  async runSchedule(given: string, name: string, actor: string): Promise<void> {
    const database = this.databaseOf(given);
    const named = database ? (await readSchedules(database)).filter((schedule) => schedule.name === name) : [];
    const schedule = findByName(named, given, ({ consumer }) => consumer);
    const notFound = new DomainError('not-found', 'schedule_not_found', `${given} has no schedule with this name.`);
    if (!database || !schedule) throw notFound;
    if (schedule.dormant)
      throw new DomainError('conflict', 'schedule_dormant', `No running instance declares ${name}. Start one, then try again.`);
    const entry = { actor, action: 'run-schedule', target: `${name} of ${schedule.consumer}` } as const;
    const isChanged = await changeAndRecord(database, entry, (tx) => runScheduleNow(tx, schedule.consumer, name));
    if (!isChanged) throw notFound;
  }

  /** Throws `timer_protected` where an order, a payment or a saga depends on the timer. */
  async changeTimer(action: 'run-timer' | 'cancel-timer', given: string, key: string, actor: string): Promise<void> {
    const database = this.databaseOf(given);
    const timer = database && (await findTimer(database, key));
    const consumer = timer?.consumer ?? timer?.service;
    const notFound = new DomainError('not-found', 'timer_not_found', `${given} has no timer with this key. It may have fired.`);
    if (!database || !timer || consumer?.toLowerCase() !== given.toLowerCase()) throw notFound;
    if (action === 'cancel-timer' && isOfSaga(consumer, key))
      throw timerProtected('Without this timer, a saga might never end. Fail the saga instead.');
    const { service } = database;
    const entry = { actor, action, target: `${key} of ${consumer}`, eventType: timer.type };
    const isChanged = await changeAndRecord(database, entry, async (tx) => {
      if (this.application.protectsTimers(service)) await expectHarmless(tx, action, service, key);
      return action === 'run-timer' ? runTimerNow(tx, service, key) : cancelTimer(tx, service, key);
    });
    if (!isChanged) throw notFound;
  }

  async listJobs(name: string, query: JobsQuery): Promise<JobList> {
    const { database, consumer } = await this.findConsumer(name);
    return readJobs(database, consumer, query);
  }

  async cancelJob({ consumer: name, eventId, source }: CancelJobBody, actor: string): Promise<void> {
    const { database, consumer } = await this.findConsumer(name);
    if (!(await isTracked(database, consumer)))
      throw new DomainError(
        'conflict',
        'job_not_tracked',
        `${consumer} needs the option trackJobs before its jobs can be cancelled.`,
      );
    const entry = { actor, action: 'cancel-job', target: `${eventId} of ${consumer}` } as const;
    const isChanged = await changeAndRecord(database, entry, (tx) => cancelStoredJob(tx, { consumer, eventId, source }));
    if (!isChanged)
      throw new DomainError(
        'not-found',
        'job_not_found',
        `${consumer} has no waiting or running job with this id. It may have ended.`,
      );
  }

  private databaseOf(consumer: string): ServiceDatabase | undefined {
    return findByName(this.databases, serviceOf(consumer), ({ service }) => service);
  }

  /** Every service has a default consumer, even without event handlers, because that consumer runs its timers. */
  private async findConsumer(name: string): Promise<{ readonly database: ServiceDatabase; readonly consumer: string }> {
    const database = this.databaseOf(name);
    if (!database) {
      const services = this.databases.map(({ service }) => service).join(', ');
      const detail = `The console has no service ${serviceOf(name)}. Name a consumer as SERVICE or SERVICE.NAME. Services: ${services}.`;
      throw new DomainError('not-found', 'consumer_not_found', detail);
    }
    const known = [...(await database.consumerNames()), ...(await listKnownConsumers(database, database.service))];
    const names = [...new Set(known)];
    const consumer = findByName(names, name, String);
    if (consumer !== undefined) return { database, consumer };
    throw new DomainError('not-found', 'consumer_not_found', `There is no consumer ${name}. Consumers: ${names.join(', ')}.`);
  }
}

/**
 * Whether a saga depends on the timer: it is the saga's deadline, or it offers the saga an event that arrived too early. The timer of an
 * operator's request to fail a saga is not among them, so that request can be cancelled.
 */
const isOfSaga = (consumer: string, key: string): boolean =>
  (['deadline', 'offer'] as const).some((purpose) => key.startsWith(keyPrefixOf(consumer, purpose)));

/**
 * A protected timer must never be cancelled, and may be run only if it is due or has failed, which shows that it was due once. The row stays
 * locked, so that the service cannot set the timer to a later time before it is run.
 */
const expectHarmless = async (tx: Queryable, action: AuditRow['action'], service: string, key: string): Promise<void> => {
  const [timer] = await tx.query<{ early: boolean }>({
    text: `select due > now() and not ${hasFailed} as early from eventing.timers where key = $1 and service = $2 for update`,
    values: [key, service],
  });
  if (action === 'cancel-timer')
    throw timerProtected(
      'Without this timer, an order, a payment or a voucher would never be finished. Cancel or refund the order instead.',
    );
  if (timer?.early)
    throw timerProtected(
      'Running this timer early would end a payment or a voucher too soon, or advance an order. It can be run after a failure.',
    );
};

const timerProtected = (message: string): DomainError => new DomainError('conflict', 'timer_protected', message);

/** Uses the largest unit that leaves no fraction, such as `90 min` or `2 h`. */
const formatDuration = (ms: number): string => {
  const units = Object.entries({ d: 86_400_000, h: 3_600_000, min: 60_000, s: 1_000 });
  const [unit, size] = units.find(([, each]) => ms % each === 0) ?? ['ms', 1];
  return `${ms / size} ${unit}`;
};
