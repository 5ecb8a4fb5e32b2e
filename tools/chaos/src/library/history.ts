import type { Problem } from '@ordermill/eventing';
import { type DeadLetter, fullNameOf } from './broker.js';
import { type PastFault, settingsFollowMs } from './faults.js';
import { type JournalLine, readJournal } from './instance/journal.js';
import { keyOfRun, plannedTimeOf, renewalConsumers, runEachSeconds, sagaConsumers } from './instance/settings.js';
import type { Process } from './instances.js';
import type { PastPause } from './pauses.js';
import type { LibrarySystem } from './system.js';
import { types, type Version } from './versions.js';

/** All that the checks know of a run. Times are milliseconds since 1970. */
export interface History {
  readonly now: number;
  readonly versions: readonly Version[];
  readonly processes: readonly Process[];
  readonly faults: readonly PastFault[];
  readonly pauses: readonly PastPause[];
  /** Committed events and timers, in the order of their commits within a subject. Also the planned times of the schedule during the load. */
  readonly sent: readonly Sent[];
  readonly calls: readonly Call[];
  /** Committed writes of handlers, in the order in which they were made. */
  readonly effects: readonly Effect[];
  readonly sagaEffects: readonly SagaEffect[];
  readonly renewalEffects: readonly RenewalEffect[];
  /** The jobs for which `cancelJob` resolved with true, in a transaction that committed. */
  readonly cancellations: readonly Cancellation[];
  readonly deadLetters: readonly DeadLetter[];
  readonly statuses: readonly Status[];
  /** The consumers for which the database stores events. */
  readonly storing: readonly string[];
}

export interface Sent {
  readonly key: string;
  readonly type: string;
  readonly source: string;
  readonly subject: string;
  /** Shortly before the commit. */
  readonly at: number;
  /** Null for an event. */
  readonly due: number | null;
  /** The only consumer that gets it. */
  readonly consumer?: string | null;
}

export interface Call {
  readonly process: string;
  readonly consumer: string;
  readonly handler: string;
  readonly keys: readonly string[];
  readonly began: number;
  /** When it returned, threw or was aborted. Absent when its process ended first, or while it runs. */
  ended?: number;
  error?: string;
  /** The handler failed on purpose, because of this event. */
  failure?: { readonly key: string; readonly isPermanent: boolean };
  /** It has thrown RetryAfter. */
  isPutOff?: true;
  timeout?: { readonly isWaiting: boolean };
}

export interface Effect {
  readonly consumer: string;
  readonly handler: string;
  readonly key: string;
  /** The process, and the number of the call in it. */
  readonly call: string;
  /** Written through a `tx` whose attempt had failed or ended. */
  readonly isLate: boolean;
  readonly at: number;
}

/** A committed step of a saga, or the effect of a command that it has published. */
export interface SagaEffect {
  readonly subject: string;
  /** The step in which the saga took the event: `none` for its start. Null for a command. */
  readonly step: string | null;
  /** Of the event or the command, or `deadline`. */
  readonly type: string;
  /** The number of earlier steps, as the state of a running saga had it. */
  readonly count: number | null;
  readonly process: string;
  readonly at: number;
}

/** A committed request to set or cancel a timer that renews itself, or a committed round of that timer. */
export interface RenewalEffect {
  /** The key of the timer. */
  readonly subject: string;
  readonly request: string;
  /** 0 for the request itself. */
  readonly round: number;
  readonly isCancel: boolean;
  /** How far `event.time` was from the time that the round was set for. */
  readonly shiftMs: number;
  /** A later request had committed before this round did. */
  readonly isSuperseded: boolean;
  readonly process: string;
  readonly at: number;
}

type Cancellation = Pick<Effect, 'consumer' | 'key' | 'at'>;

export interface Status {
  readonly process: string;
  readonly at: number;
  readonly attached: boolean;
  readonly problems: readonly Problem[];
}

export interface Period {
  readonly from: number;
  readonly to: number;
}

const millisecondsOf = (column: string): string => `(extract(epoch from ${column}) * 1000)::float8 as ${column}`;

/** Works while the instances run: each part is read before the parts that explain it. */
export const readHistory = async (
  { database, broker, instances }: LibrarySystem,
  directory: string,
  { versions, faults, pauses, load }: Pick<History, 'versions' | 'faults' | 'pauses'> & { readonly load: Period },
): Promise<History> => {
  const now = Date.now();
  const rowsOf = async <Row extends object>(text: string): Promise<Row[]> => (await database.query<Row>(text)).rows;
  const consumers = [...new Set(versions.flatMap((version) => version.consumers.map(({ name }) => name)))];
  const deadLetters = await broker.deadLetters([
    ...consumers,
    ...Object.values(sagaConsumers),
    ...Object.values(renewalConsumers),
  ]);
  const renewalEffects = await rowsOf<RenewalEffect>(
    `select subject, request, round, is_cancel as "isCancel", shift_ms as "shiftMs", is_superseded as "isSuperseded", process,
       ${millisecondsOf('at')} from renewal_effects order by position`,
  );
  const sagaEffects = await rowsOf<SagaEffect>(
    `select subject, step, type, count, process, ${millisecondsOf('at')} from saga_effects order by position`,
  );
  const effects = await rowsOf<Effect>(
    `select consumer, handler, key, call, is_late as "isLate", ${millisecondsOf('at')} from effects order by position`,
  );
  const cancellations = await rowsOf<Cancellation>(`select consumer, key, ${millisecondsOf('at')} from cancellations`);
  const committed = await rowsOf<Sent>(
    `select key, type, source, subject, consumer, ${millisecondsOf('at')}, ${millisecondsOf('due')} from sent order by position`,
  );
  const hasSchedule = versions.some((version) => version.consumers.some(({ runs }) => runs));
  const sent = [
    ...committed,
    ...(hasSchedule ? plannedTimesIn(load).filter(({ at }) => !mayBeSkipped(at, faults, effects)) : []),
  ];
  const held = await rowsOf<{ consumer: string }>(
    'select consumer from eventing.held_subjects union select consumer from eventing.jobs',
  );
  const storing = consumers.filter((name) => held.some(({ consumer }) => consumer === fullNameOf(name)));
  const journal = readJournal(directory);
  const statuses = journal.filter((line) => line.type === 'status');
  const processes = instances.flatMap((instance) => instance.processes.map((process) => ({ ...process })));
  return {
    now,
    versions,
    processes,
    faults,
    pauses,
    sent,
    calls: callsIn(journal),
    effects,
    sagaEffects,
    renewalEffects,
    cancellations,
    deadLetters,
    statuses,
    storing,
  };
};

const plannedTimesIn = ({ from, to }: Period): readonly Sent[] => {
  const eachMs = runEachSeconds * 1_000;
  const times: Sent[] = [];
  for (let at = Math.ceil(from / eachMs) * eachMs; at < to; at += eachMs)
    times.push({ key: keyOfRun(at), type: types.run, source: 'schedule', subject: types.run, at, due: at });
  return times;
};

/** The pattern of an old instance replaces the times that had not run when it started, until the settings follow the other instances again. */
const mayBeSkipped = (time: number, faults: readonly PastFault[], effects: readonly Effect[]): boolean =>
  faults.some(
    ({ kind, began, ended }) =>
      kind === 'old instance' &&
      time < ended + settingsFollowMs &&
      !effects.some(({ key, at }) => at < began && (plannedTimeOf(key) ?? 0) >= time),
  );

const callsIn = (journal: readonly JournalLine[]): readonly Call[] => {
  const calls = new Map<string, Call>();
  for (const line of journal) {
    if (line.type === 'status') continue;
    const call = calls.get(line.call);
    if (line.type === 'call') {
      const { process, consumer, handler, keys, at: began } = line;
      calls.set(line.call, { process, consumer, handler, keys, began });
    } else if (!call) throw new Error(`The journal has no start of the call ${line.call}`);
    else if (line.type === 'failure') call.failure = { key: line.key, isPermanent: line.isPermanent };
    else if (line.type === 'put off') call.isPutOff = true;
    else if (line.type === 'timeout') Object.assign(call, { ended: line.at, timeout: { isWaiting: line.isWaiting } });
    else if (call.ended === undefined) Object.assign(call, { ended: line.at, error: line.error });
  }
  return [...calls.values()];
};
