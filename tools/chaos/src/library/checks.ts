import { consumerAndKey, deliveriesOf, type Delivery, groupBy, isOpen, versionsOf } from './deliveries.js';
import type { DeadLetter } from './broker.js';
import type { Call, History } from './history.js';
import { checkJobs } from './jobs.js';
import { checkRenewals } from './renewals.js';
import { checkSagas } from './sagas.js';
import { checkStalls, checkStoredEvents } from './stalls.js';
import { checkTiming } from './timing.js';
import type { Violation } from './violations.js';
import { checkWorkers } from './workers.js';

/** Compares a run that has come to rest with the promises of the library. */
export const checkHistory = (history: History): readonly Violation[] => {
  const deliveries = deliveriesOf(history);
  return [
    ...checkEffects(history),
    ...deliveries.filter(isOpen).map(lost),
    ...checkSagas(history),
    ...checkRenewals(history),
    ...checkJobs(history),
    ...checkCalls(history),
    ...checkOrder(history, deliveries),
    ...checkTiming(history),
    ...checkDeadLetters(history),
    ...checkStalls(history, deliveries),
    ...checkWorkers(history),
    ...checkStoredEvents(history),
  ];
};

const lost = ({ consumer, event: { key, type, at }, missing }: Delivery): Violation => ({
  kind: 'lost',
  about: `${consumer} ${key}`,
  problem: `(${type}) has no dead letter, and no effect of ${missing.join(', ')}`,
  at,
});

const checkEffects = ({ effects, processes }: History): readonly Violation[] => {
  const groups = groupBy(effects, (effect) => `${consumerAndKey(effect)} ${effect.handler} ${effect.isLate}`);
  return [...groups.values()].flatMap((group): Violation[] => {
    const last = group.at(-1);
    if (!last || (!last.isLate && group.length === 1)) return [];
    const clientOf = (call: string) => processes.find(({ name }) => call.startsWith(`${name}/`))?.client;
    const calls = [...new Set(group.map(({ call }) => `${call} (${clientOf(call)})`))].join(', ');
    const problem = `has ${group.length} ${last.isLate ? 'late writes' : 'effects'} of ${last.handler}, by ${calls}`;
    return [{ kind: last.isLate ? 'late write' : 'repeated', about: consumerAndKey(last), problem, at: last.at }];
  });
};

/** An instance gives an event back after 15 seconds, and may get it again. Overlapping faults explain two more calls. */
const repeats = { calls: 4, withinMs: 15_000 };

/** An outage in `transaction(work)` repeats that transaction, and not the handler. */
const checkCalls = (history: History): readonly Violation[] => {
  const failed = history.calls.filter(
    ({ consumer, error, failure, timeout, isPutOff }) =>
      error !== undefined &&
      !failure &&
      !timeout &&
      !isPutOff &&
      versionsOf(history, consumer).some((each) => each?.options.transaction === false),
  );
  const groups = groupBy(failed, ({ process, consumer, handler, keys }) => `${process} ${consumer} ${handler} ${keys.join()}`);
  return [...groups.values()].flatMap((calls): Violation[] => {
    const call = calls.find(
      ({ began }, index) => (calls[index + repeats.calls - 1]?.began ?? Infinity) - began < repeats.withinMs,
    );
    if (!call) return [];
    const problem = `was passed to ${call.handler} ${calls.length} times by ${call.process}, because of ${call.error}`;
    return [{ kind: 'repeated call', about: `${call.consumer} ${call.keys.join()}`, problem, at: call.began }];
  });
};

/** An event takes effect after all earlier ones of its source and subject, and never behind a dead letter. */
const checkOrder = ({ effects }: History, deliveries: readonly Delivery[]): readonly Violation[] => {
  const positions = new Map(effects.map((effect, index) => [effect, index]));
  const positionsOf = (delivery: Delivery): number[] => delivery.effects.map((effect) => positions.get(effect) ?? 0);
  const subjects = groupBy(
    deliveries.filter(({ isOrdered }) => isOrdered),
    ({ consumer, event }) => `${consumer} ${event.source} ${event.subject}`,
  );
  return [...subjects.values()].flatMap((subject) =>
    subject.flatMap((delivery, index): Violation[] => {
      const [effect] = delivery.effects;
      const own = Math.min(...positionsOf(delivery));
      const isOvertaken = (earlier: Delivery): boolean =>
        earlier.missing.length > 0 ||
        (earlier.deadLetter !== undefined && earlier.effects.length === 0) ||
        Math.max(...positionsOf(earlier)) > own;
      if (!effect) return [];
      const overtaken = subject.slice(0, index).find(isOvertaken);
      if (!overtaken) return [];
      const problem = `took effect before ${overtaken.event.key}, an earlier event of ${delivery.event.subject}`;
      return [{ kind: 'disorder', about: consumerAndKey(effect), problem, at: effect.at }];
    }),
  );
};

/** The library cannot tell a kill or a frozen process from a crash that the event has caused. */
const crashesBeforeDeadLetter = 4;

const checkDeadLetters = (history: History): readonly Violation[] =>
  [...groupBy(history.deadLetters, consumerAndKey).values()].flatMap(([letter]): Violation[] => {
    const problem = letter && whyUnfounded(history, letter);
    if (!problem) return [];
    const error = letter.error.replaceAll(/\s+/g, ' ');
    return [
      { kind: 'dead letter', about: consumerAndKey(letter), problem: `${problem}: ${letter.reason}, ${error}`, at: letter.at },
    ];
  });

const whyUnfounded = (history: History, { consumer, key, reason, at }: DeadLetter): string | undefined => {
  if (reason === 'crashed') {
    const sentAt = history.sent.find((event) => event.key === key)?.at ?? 0;
    const frozen = history.faults.filter(({ kind, began, ended }) => kind === 'frozen' && ended > sentAt && began <= at);
    const killed = history.processes.filter(({ wasKilled, ended }) => wasKilled && ended > sentAt && ended <= at);
    const kills = killed.length + frozen.flatMap(({ instances }) => instances).length;
    return kills >= crashesBeforeDeadLetter ? undefined : `is a dead letter after ${kills} crashes`;
  }
  const calls = history.calls.filter((call) => call.consumer === consumer && call.keys.includes(key));
  if (calls.some(({ failure }) => failure?.key === key && failure.isPermanent)) return undefined;
  // A deploy can change the options between two attempts.
  const policies = versionsOf(history, consumer).flatMap((version) => version?.options.retry ?? []);
  if (policies.length === 0) return 'is a dead letter, although its handler fails less often than `retry` allows';
  const allowed =
    Math.min(...policies.map(({ attempts }) => attempts)) * Math.min(...policies.map(({ delays }) => delays.length + 1));
  const failures = calls.filter((call) => call.failure?.key === key || isOwnTimeout(history, call)).length;
  return failures >= allowed ? undefined : `is a dead letter after ${failures} of ${allowed} own failures`;
};

/** On a busy machine any call can time out. Only the wait for a database that refuses every transaction is certainly not the handler's. */
const isOwnTimeout = ({ faults, processes }: History, { process, timeout, began, ended = began }: Call): boolean => {
  if (!timeout?.isWaiting) return timeout !== undefined;
  const instance = processes.find(({ name }) => name === process)?.instance ?? '';
  return !faults.some(
    (fault) =>
      (fault.kind === 'read-only' || fault.kind === 'login refused') &&
      fault.instances.includes(instance) &&
      fault.began < began &&
      ended < fault.ended,
  );
};
