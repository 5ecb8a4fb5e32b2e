import { clock, tableOf } from '../report.js';
import { type Violation, violationKinds } from './violations.js';
import { groupBy } from './deliveries.js';
import { faultKinds, trialKinds, type PastFault } from './faults.js';
import type { History } from './history.js';
import type { PastPause } from './pauses.js';

export interface LibraryOutcome {
  /** The start of the load, in milliseconds since 1970. */
  readonly began: number;
  readonly history: History;
  readonly violations: readonly Violation[];
}

const shownOfEachKind = 6;

/** A table of the counts and the command that repeats the run. After a failure also the fault schedule and the first violations of each kind. */
export const libraryReportOf = (outcome: LibraryOutcome, command: string): string => {
  const { began, history, violations } = outcome;
  const table = tableOf(rowsOf(outcome));
  if (violations.length === 0) return [...table, '', `Every promise was kept. To repeat the run: ${command}`].join('\n');
  const changes = history.versions.flatMap((version, index) =>
    [...groupBy(version.changes, ({ kind }) => kind)].map(
      ([kind, own]) => `  version ${index}: ${kind}: ${own.map(({ consumer }) => consumer).join(', ')}`,
    ),
  );
  const problems = [...groupBy(violations, ({ kind }) => kind).values()].flatMap((own) => [
    ...own
      .toSorted((one, other) => one.at - other.at)
      .slice(0, shownOfEachKind)
      .map(({ kind, about, problem, at }) => `${clock(Math.max(0, at - began))}  ${kind}: ${about} ${problem}`),
    ...(own.length > shownOfEachKind ? [`       and ${own.length - shownOfEachKind} more`] : []),
  ]);
  return [
    ...table,
    '',
    'Fault schedule:',
    ...history.faults.toSorted((one, other) => one.began - other.began).map((fault) => describeFault(fault, began)),
    ...history.pauses.map((pause) => describePause(pause, began)),
    ...changes,
    '',
    'Violations:',
    ...problems,
    '',
    `FAILED. To repeat the run: ${command}`,
  ].join('\n');
};

export const describeFault = (fault: PastFault, start: number): string =>
  describe(`${fault.kind}: ${fault.detail ?? fault.instances.join(', ')}`, fault, start);

export const describePause = (pause: PastPause, start: number): string => describe(`paused: ${pause.consumer}`, pause, start);

const describe = (what: string, { began, ended }: Pick<PastFault, 'began' | 'ended'>, start: number): string =>
  `${clock(began - start)}  ${what}, for ${((ended - began) / 1_000).toFixed(1)} s`;

const rowsOf = ({ history, violations }: LibraryOutcome): readonly (readonly [label: string, value: string])[] => {
  const { sent, calls, effects, sagaEffects, renewalEffects, deadLetters, faults, pauses, processes } = history;
  const timers = sent.filter(({ due }) => due !== null).length;
  const deploys = faults.filter(({ kind }) => !Object.hasOwn({ ...faultKinds, ...trialKinds }, kind)).length;
  const requests = renewalEffects.filter(({ round }) => round === 0).length;
  const steps = sagaEffects.filter(({ step }) => step !== null);
  const sagas = steps.filter(({ step }) => step === 'none').length;
  return [
    ['events, timers and planned times', `${sent.length - timers}, ${timers}`],
    ['calls of handlers, own failures', `${calls.length}, ${calls.filter(({ failure, timeout }) => failure ?? timeout).length}`],
    ['effects, dead letters', `${effects.length}, ${deadLetters.length}`],
    ['sagas, their steps, their commands', `${sagas}, ${steps.length}, ${sagaEffects.length - steps.length}`],
    ['changes of timers, their rounds', `${requests}, ${renewalEffects.length - requests}`],
    ['cancelled jobs', `${history.cancellations.length}`],
    ['faults, deploys, pauses', `${faults.length - deploys}, ${deploys}, ${pauses.length}`],
    ['processes, database clients', `${processes.length}, ${new Set(processes.map(({ client }) => client)).size}`],
    ...Object.entries(violationKinds).map(
      ([kind, label]) => [label, String(violations.filter((violation) => violation.kind === kind).length)] as const,
    ),
  ];
};
