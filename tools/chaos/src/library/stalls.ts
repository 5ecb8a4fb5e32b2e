import type { Problem } from '@ordermill/eventing';
import { fullNameOf } from './broker.js';
import type { Violation } from './violations.js';
import { type Delivery, groupBy, isOpen } from './deliveries.js';
import { publisher } from './faults.js';
import type { History, Period, Status } from './history.js';

/**
 * The library has 30 seconds to report a stall, and 15 to give work back. Time is counted in answers of `status()`, which a process asks for every
 * two seconds. So a busy machine gets more.
 */
const patience = 23;

/** Finds periods in which work waited, its consumer neither ran a handler nor was paused, and no process or fault began or ended. */
export const checkStalls = (history: History, deliveries: readonly Delivery[]): readonly Violation[] =>
  [...groupBy(deliveries, ({ consumer }) => consumer)].flatMap(([consumer, own]) =>
    quietPeriods(history, consumer).flatMap(({ from, to }): Violation[] => {
      const [waiting] = own
        .filter((delivery) => waitsUntil(delivery) >= to)
        .toSorted((one, other) => one.readyAt - other.readyAt);
      if (!waiting) return [];
      const at = Math.max(from, waiting.readyAt);
      const statuses = history.statuses.filter((status) => status.at > at && status.at < to);
      const witnesses = history.processes.filter(
        ({ name, instance }) => instance !== publisher && statuses.filter(({ process }) => process === name).length >= patience,
      );
      if (witnesses.length === 0) return [];
      const about = `${consumer} ${waiting.event.key}`;
      const waited = `waited ${Math.round((to - at) / 1_000)} seconds while no handler of its consumer ran`;
      if (!statuses.some((status) => status.problems.some((problem) => canExplain(history, waiting, status, problem))))
        return [{ kind: 'hidden', about, problem: `${waited}, and no status() had a problem for it`, at }];
      const faults = history.faults.filter(({ began, ended }) => began < to && ended > at);
      // Work may wait for the locks of a frozen instance for a minute. workers.ts checks that.
      if (faults.some(({ kind }) => kind === 'frozen')) return [];
      const faulty = new Set(faults.flatMap(({ instances }) => instances));
      const healthy = witnesses.find(({ instance }) => !faulty.has(instance) && !faulty.has(publisher));
      return healthy ? [{ kind: 'blocked', about, problem: `${waited}, although no fault hit ${healthy.name}`, at }] : [];
    }),
  );

/** Until when the delivery certainly had work to do. */
const waitsUntil = (delivery: Delivery): number => {
  const { effects, deadLetter, heldBy } = delivery;
  if (isOpen(delivery)) return Infinity;
  // A dead letter can wait for a full queue, and a failed event for its retry.
  return deadLetter || heldBy ? 0 : (effects[0]?.at ?? 0);
};

const quietPeriods = ({ calls, processes, faults, pauses, now }: History, consumer: string): readonly Period[] => {
  const endOf = (name: string): number => processes.find((process) => process.name === name)?.ended ?? Infinity;
  const busy = [
    ...calls
      .filter((call) => call.consumer === consumer)
      .map(({ process, began, ended }) => ({ from: began, to: ended ?? endOf(process) })),
    ...[...processes, ...faults].flatMap(({ began, ended }) => [began, ended]).map((at) => ({ from: at, to: at })),
    ...pauses.filter((pause) => pause.consumer === consumer).map(({ began, ended }) => ({ from: began, to: ended })),
    { from: now, to: now },
  ];
  const periods: Period[] = [];
  let from = 0;
  for (const next of busy.filter((period) => period.from <= now).toSorted((one, other) => one.from - other.from)) {
    if (next.from - from > patience * 1_000) periods.push({ from, to: next.from });
    from = Math.max(from, next.to);
  }
  return periods;
};

const names = ({ message }: Problem, consumer: string): boolean =>
  message.split(/[^\w.-]+|\.(?!\w)/).includes(fullNameOf(consumer));

const removedConsumers = ({ versions }: History): readonly string[] =>
  versions
    .flatMap(({ consumers }) => consumers.map(({ name }) => name))
    .filter((name) => !versions.at(-1)?.consumers.some((consumer) => consumer.name === name));

/** A problem of other work must not hide a stall. Some last for the rest of a run. */
const canExplain = (history: History, { event }: Delivery, { process }: Status, problem: Problem): boolean => {
  const { code } = problem;
  if (code === 'held_subjects' || code === 'timers_failing') return false;
  if (code === 'timers_late') return event.due !== null;
  if (code === 'no_relay' || code === 'relay_behind') return process.startsWith(event.source);
  return code === 'stalled' || !removedConsumers(history).some((name) => names(problem, name));
};

/** At rest, stored events wait for an operator: behind a dead letter, or for a consumer that is gone. */
export const checkStoredEvents = ({ storing, statuses, now }: History): readonly Violation[] => {
  const latest: readonly Status[] = statuses.slice(-10);
  return storing
    .filter((consumer) => !latest.some(({ problems }) => problems.some((problem) => names(problem, consumer))))
    .map((about) => ({ kind: 'hidden', about, problem: 'has stored events, and no status() names it', at: now }));
};
