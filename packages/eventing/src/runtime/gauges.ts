import { withDeadline } from '../core/background.js';
import { groupBy, type Problem } from '../core/ports.js';
import { listSchedules } from '../cron/schedule-rows.js';
import type { RetryPolicy } from '../handling/retries.js';
import type { ServiceLog } from '../outbox/log.js';
import type { Relay } from '../outbox/relay.js';
import { countQueues } from '../postgres/queue-counts.js';
import type { GaugeName, Labels, Reading } from './metrics.js';
import type { RunningConsumer } from './running-consumer.js';
import { readStoredStatus } from './status.js';

interface Measured {
  readonly log: ServiceLog;
  readonly policy: RetryPolicy;
  readonly relay: Relay;
  readonly consumers: readonly RunningConsumer[];
  readonly findProblems: () => Promise<readonly Problem[]>;
}

const longestCountMs = 1_500;

/**
 * The gauges of a service. The number of statements does not grow with its consumers. A service without its database or broker has no values:
 * alerts look for the missing series.
 */
export const readGauges = async ({ log, policy, relay, consumers, findProblems }: Measured): Promise<readonly Reading[]> => {
  const { database, service } = log;
  const readings: Reading[] = [];
  const add = (name: GaugeName, value: number | boolean | null | undefined, labels: Labels = { service }): void => {
    if (value !== null && value !== undefined) readings.push({ name, labels, value: Number(value) });
  };
  const labelsOf = (consumer: string): Labels => (consumer === service ? { service } : { service, consumer });
  const [stored, own] = await Promise.all([readStoredStatus(log, policy), findProblems()]);
  const unlessDown = async <Result>(read: () => Promise<Result>): Promise<Result | undefined> =>
    stored.relay && withDeadline(read(), longestCountMs, () => undefined).catch(() => undefined);
  const names = consumers.map(({ definition }) => definition.name);
  const [leadership, counts, schedules = [], waiting] = await Promise.all([
    unlessDown(() => relay.status()),
    unlessDown(() => countQueues(database, names)),
    unlessDown(() => listSchedules(database, service)),
    Promise.all(consumers.map((consumer) => consumer.waiting())),
  ]);

  add('ordermill_relay_lag_seconds', stored.relay?.lagSeconds);
  add('ordermill_relay_pending_events', stored.relay?.pending);
  add('ordermill_relay_leading', leadership?.isLeader);
  add('ordermill_timers_late_seconds', stored.timers?.lateSeconds);
  add('ordermill_timers_failing', stored.timers?.failing);
  for (const [code, { length }] of groupBy([...stored.problems, ...own], (problem) => problem.code))
    add('ordermill_problems', length, { service, code });
  for (const consumer of new Set([...names, ...(stored.paused ?? [])]))
    add('ordermill_consumer_paused', stored.paused?.includes(consumer), labelsOf(consumer));
  consumers.forEach(({ labels, attached, definition }, index) => {
    const count = counts?.[index];
    add('ordermill_consumer_attached', attached, labels);
    add('ordermill_queue_messages', waiting[index], labels);
    add('ordermill_queue_retrying_messages', count?.retrying, labels);
    add('ordermill_queue_postponed_messages', count?.postponed, labels);
    if (!definition.ordered) return;
    add('ordermill_held_subjects', count?.heldSubjects, labels);
    add('ordermill_held_events', count?.heldEvents, labels);
  });
  for (const { consumer, name, state, nextRun, lastRun } of schedules) {
    const labels = { ...labelsOf(consumer), schedule: name };
    add('ordermill_schedule_dormant', state === 'dormant', labels);
    add('ordermill_schedule_next_run_timestamp_seconds', state === 'dormant' ? null : secondsOf(nextRun), labels);
    add('ordermill_schedule_last_run_timestamp_seconds', secondsOf(lastRun), labels);
  }
  return readings;
};

const secondsOf = (time: string | null): number | null => (time === null ? null : Date.parse(time) / 1_000);
