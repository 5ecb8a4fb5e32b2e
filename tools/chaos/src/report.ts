import type { WriteStream } from 'node:tty';
import type { Finding, FindingKind } from './checks.js';
import type { PastFault } from './faults.js';

/** The time from the end of a fault until an order that was placed later was delivered. Other faults may have happened meanwhile. */
export interface Recovery {
  readonly fault: PastFault;
  readonly ms: number;
}

/** The result of a run. */
export interface Outcome {
  readonly accepted: number;
  /** Requests without an answer, and the orders that they placed nevertheless. */
  readonly unknown: { readonly requests: number; readonly orders: number };
  readonly delivered: number;
  readonly cancelled: number;
  readonly events: { readonly logged: number; readonly recorded: number; readonly repeats: number };
  readonly poison: number;
  readonly deadLetters: number;
  readonly faults: readonly PastFault[];
  readonly recoveries: readonly Recovery[];
  /** Milliseconds from the request to the delivery. */
  readonly slowestOrder: number;
  readonly loadMs: number;
  readonly findings: readonly Finding[];
  /** Other problems: processes that ended unexpectedly, and answers that no fault explains. */
  readonly errors: readonly string[];
}

export const isFlawless = ({ findings, errors }: Outcome): boolean => findings.length === 0 && errors.length === 0;

const shown = 20;

/** A table of the counts, the first problems, and the command that repeats the run. */
export const reportOf = (outcome: Outcome, command: string): string => {
  const problems = [...outcome.errors, ...outcome.findings.map(({ kind, about, problem }) => `${kind}: ${about} ${problem}`)];
  return [
    ...tableOf(rowsOf(outcome)),
    '',
    ...problems.slice(0, shown).map((line) => `  ${line}`),
    ...(problems.length > shown ? [`  and ${problems.length - shown} more`] : []),
    `${isFlawless(outcome) ? 'Nothing was lost or repeated.' : 'FAILED.'} To repeat the run: ${command}`,
  ].join('\n');
};

/** The lines of a Markdown table. */
export const tableOf = (rows: readonly (readonly [label: string, value: string])[]): readonly string[] => {
  const width = Math.max(...rows.map(([label]) => label.length));
  const values = Math.max(...rows.map(([, value]) => value.length));
  return [
    `| ${''.padEnd(width)} | ${''.padEnd(values)} |`,
    `| ${'-'.repeat(width)} | ${'-'.repeat(values)} |`,
    ...rows.map(([label, value]) => `| ${label.padEnd(width)} | ${value.padEnd(values)} |`),
  ];
};

const rowsOf = (outcome: Outcome): readonly (readonly [label: string, value: string])[] => {
  const { accepted, unknown, delivered, cancelled, events, faults, findings, loadMs } = outcome;
  const count = (...kinds: readonly FindingKind[]) => String(findings.filter(({ kind }) => kinds.includes(kind)).length);
  return [
    ['orders accepted (answered with 201)', String(accepted)],
    ['requests without an answer, orders that they placed', `${unknown.requests}, ${unknown.orders}`],
    ['orders finished', `${delivered + cancelled} (${delivered} delivered, ${cancelled} cancelled)`],
    ['lost', count('lost')],
    ['effects repeated', count('repeated')],
    ['gaps in streams, impossible histories', count('gap', 'history')],
    ['views that differ from their events', count('view')],
    ['events logged / published', `${events.logged} / ${events.recorded} (and ${events.repeats} repeats)`],
    ['events published that are in no log, or out of order', count('unfounded', 'disorder')],
    ['dead letters from poison messages / others', `${outcome.deadLetters} from ${outcome.poison} / ${count('dead letter')}`],
    ['unfinished work', count('unfinished')],
    ['other errors', String(outcome.errors.length)],
    ['faults', `${faults.length}: ${byKind(faults)}`],
    ['longest recovery: end of a fault → next new order delivered', longest(outcome.recoveries)],
    ['slowest order: request → delivered', seconds(outcome.slowestOrder)],
    ['throughput', `${((accepted / loadMs) * 1_000).toFixed(1)} orders/s over ${seconds(loadMs)}`],
  ];
};

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

const byKind = (faults: readonly PastFault[]): string => {
  const counts = new Map<string, number>();
  for (const { kind } of faults) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return [...counts].map(([kind, count]) => `${kind} ${count}`).join(', ') || 'none';
};

const longest = (recoveries: readonly Recovery[]): string => {
  const [worst] = recoveries.toSorted((one, other) => other.ms - one.ms);
  return worst ? `${seconds(worst.ms)} after ${worst.fault.kind} of ${worst.fault.target}` : 'no faults';
};

export interface Progress {
  /** Prints a line that stays. */
  readonly print: (line: string) => void;
  /** Shows the current result of `describe` until the returned function is called. */
  readonly follow: (describe: () => string) => () => void;
}

const intervalMs = { terminal: 500, file: 10_000 };
const eraseLine = '\r\x1B[2K';

/** On a terminal, the last line shows the current state. Elsewhere a new line is printed every ten seconds. */
export const progressOn = (stream: Pick<WriteStream, 'isTTY' | 'write'>): Progress => {
  let current = '';
  const draw = (): void => void (stream.isTTY && stream.write(`${eraseLine}${current}`));
  const print = (line: string): void => {
    stream.write(stream.isTTY ? `${eraseLine}${line}\n` : `${line}\n`);
    draw();
  };
  return {
    print,
    follow: (describe) => {
      const show = (): void => {
        current = describe();
        if (stream.isTTY) draw();
        else print(current);
      };
      const timer = setInterval(show, stream.isTTY ? intervalMs.terminal : intervalMs.file);
      return () => {
        clearInterval(timer);
        current = '';
        draw();
      };
    },
  };
};

/** Minutes and seconds. */
export const clock = (ms: number): string => {
  const total = Math.floor(ms / 1_000);
  return `${String(Math.floor(total / 60)).padStart(2)}:${String(total % 60).padStart(2, '0')}`;
};
