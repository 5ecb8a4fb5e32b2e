import { type PastFault, publisher } from './faults.js';
import type { Call, History, Status } from './history.js';
import { slots } from './trials.js';
import type { Violation } from './violations.js';

/**
 * Time is counted in answers of `status()`, which come every two seconds, so a busy machine gets more. A job can wait 10 seconds for a slot in
 * each of two full instances. The transactions of a silent instance are ended after 60 seconds.
 */
const patience = { slot: 15, locks: 42 };

/** Finds instances that stood idle while slow or frozen ones kept work from them. */
export const checkWorkers = (history: History): readonly Violation[] => [
  ...checkSharing(history),
  ...history.faults.filter(({ kind }) => kind === 'frozen').flatMap((fault) => checkFreeze(history, fault)),
];

const overlapping = ({ faults }: History, from: number, to: number): readonly PastFault[] =>
  faults.filter(({ kind, began, ended }) => kind !== 'slow jobs' && began < to && ended > from);

/** The answers of each instance with consumers within a period. */
const statusesIn = ({ processes, statuses }: History, from: number, to: number) =>
  processes
    .filter(({ instance }) => instance !== publisher)
    .map((process) => ({
      ...process,
      answers: statuses.filter(
        (status) => status.process === process.name && status.attached && status.at > from && status.at < to,
      ),
    }));

const checkSharing = (history: History): readonly Violation[] => {
  const calls = history.calls.filter(({ consumer }) => consumer === 'export');
  const hasFreeSlot = ({ process, at }: Status): boolean => {
    const running = calls.filter((call) => isRunning(history, call, at));
    return running.length >= slots && running.filter((call) => call.process === process).length < slots;
  };
  return history.sent
    .filter(({ type }) => type === 'export.requested')
    .flatMap(({ key, at }): Violation[] => {
      const began = calls.find(({ keys }) => keys.includes(key))?.began ?? history.now;
      const idle = statusesIn(history, at, began).find(({ answers }) => {
        const enough = answers.filter(hasFreeSlot)[patience.slot - 1];
        return enough && overlapping(history, at, enough.at).length === 0;
      });
      if (!idle) return [];
      const problem = `waited ${Math.round((began - at) / 1_000)} seconds, although ${idle.name} had a free slot`;
      return [{ kind: 'blocked', about: `export ${key}`, problem, at }];
    });
};

const isRunning = ({ processes }: History, { process, began, ended }: Call, at: number): boolean =>
  began < at && at < (ended ?? processes.find(({ name }) => name === process)?.ended ?? Infinity);

/** RabbitMQ gives some new jobs to a frozen instance until it misses its heartbeat, but not this many in a row. */
const manyJobs = 10;

const checkFreeze = (history: History, fault: PastFault): readonly Violation[] => {
  const { instances, began, ended } = fault;
  const healthy = statusesIn(history, began, ended).find(
    ({ instance, answers }) => !instances.includes(instance) && answers.length > patience.slot,
  );
  if (!healthy || instances.includes(publisher) || overlapping(history, began, ended).length > 1) return [];
  const { name, answers } = healthy;
  const calls = history.calls.filter(({ consumer }) => consumer === 'invoice');
  const blocked = (about: string, problem: string, at: number): Violation => ({ kind: 'blocked', about, problem, at });

  const standstill = answers.find(({ at: from }, index) => {
    const to = answers[index + patience.slot]?.at ?? 0;
    const arrived = history.sent.filter(({ type, at }) => type === 'invoice.requested' && at > from && at < to);
    return arrived.length >= manyJobs && !calls.some((call) => call.began > from && call.began < to);
  });
  const deadline = answers[patience.locks - 1]?.at ?? 0;
  const isTakenOver = ({ keys, process }: Call): boolean =>
    history.effects.some(({ key, call, at }) => keys.includes(key) && !call.startsWith(`${process}/`) && at < deadline);
  const locked = calls.filter(
    (call) => isRunning(history, call, began) && isRunning(history, call, deadline) && !isTakenOver(call),
  );
  return [
    ...(standstill
      ? [blocked(name, `began no new invoice for 30 seconds while ${instances.join(', ')} were frozen`, standstill.at)]
      : []),
    ...locked.map(({ keys, process }) =>
      blocked(`invoice ${keys.join()}`, `stayed with the frozen ${process} for over 80 seconds`, began),
    ),
  ];
};
