import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { orderNumberOf } from '@ordermill/contracts/library';
import { InvalidArgumentError } from 'commander';

type Output = Writable & { readonly isTTY?: boolean };

/** Results go to `stdout`; progress, questions and errors go to `stderr`. */
export interface Terminal {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdin: Readable & { readonly isTTY?: boolean };
  readonly stdout: Output;
  readonly stderr: Output;
  /** Aborted by SIGINT (Ctrl-C) and SIGTERM. */
  readonly interrupted: AbortSignal;
  /** Rejects with an AbortError when the command is interrupted. */
  readonly pause: (ms: number) => Promise<void>;
}

/** A failure that its message explains: it is printed without a stack. */
export class CommandFailure extends Error {
  override readonly name: string = 'CommandFailure';
}

// Messages can contain control characters. A terminal would obey them, and for example clear the screen.
const controls = /[^\P{Cc}\n\t]/gu;

/** Prints the result of a command: the value as JSON with `--json`, otherwise the lines. */
export const printResult = (
  { stdout, json }: { readonly stdout: Writable; readonly json: boolean },
  value: unknown,
  lines: readonly string[],
): void => {
  const text = lines.map((line) => `${line}\n`).join('');
  stdout.write(json ? `${JSON.stringify(value, undefined, 2)}\n` : text.replaceAll(controls, '\uFFFD'));
};

export const warn = ({ stderr }: Pick<Terminal, 'stderr'>, message: string): void => void stderr.write(`ordermill: ${message}\n`);

interface UnreadServices {
  readonly unavailable: readonly string[];
  readonly reasons?: readonly string[] | undefined;
}

/** Fails a command whose result lacks the data of some services. Call it after printing what was read. */
export const expectAllRead = ({ unavailable, reasons = [] }: UnreadServices): void => {
  if (unavailable.length > 0)
    throw new CommandFailure([`No answer from ${unavailable.join(', ')}: the result is incomplete.`, ...reasons].join('\n'));
};

/** Prints a list of the API as a table, or that it is empty. Fails if the list is incomplete. */
export const printList = (
  session: Terminal & { readonly json: boolean },
  list: UnreadServices & { readonly data: readonly unknown[]; readonly nextCursor?: string | null },
  what: string,
  table: readonly string[],
  noun = what,
): void => {
  const empty = list.unavailable.length > 0 ? [] : [`No ${what}.`];
  printResult(session, list, list.data.length > 0 ? table : empty);
  if (list.nextCursor) warn(session, `There are more ${noun}: raise --limit.`);
  expectAllRead(list);
};

type Cell = string | number | null;

/** Lines of a table. Columns of numbers are aligned to the right; null is shown as `-`. */
export const tableOf = (head: readonly string[], rows: readonly (readonly Cell[])[]): string[] => {
  const texts = [head, ...rows.map((row) => row.map(textOf))];
  const columns = head.map((_, column) => ({
    width: texts.reduce((widest, row) => Math.max(widest, row[column]?.length ?? 0), 0),
    isNumeric: rows.some((row) => typeof row[column] === 'number'),
  }));
  return texts.map((row) =>
    columns
      .map(({ width, isNumeric }, column) => (isNumeric ? row[column]?.padStart(width) : row[column]?.padEnd(width)))
      .join('  ')
      .trimEnd(),
  );
};

const textOf = (cell: Cell): string => (typeof cell === 'number' ? numberText(cell) : (cell ?? '-'));

export const numberText = (value: number): string => value.toLocaleString('en');

/** The number of an order that customers see. */
export const numberOf = (orderId: string): string => `#${orderNumberOf(orderId)}`;

/** `83 dead letters`, `1 dead letter`. */
export const count = (value: number, noun: string): string => `${numberText(value)} ${noun}${value === 1 ? '' : 's'}`;

/** `2026-11-21 08:00:00Z` */
export const timeText = (isoTime: string): string => `${isoTime.slice(0, 19).replace('T', ' ')}Z`;

const maxLineLength = 80;

/** The first line of an error, at most 80 characters. */
export const firstLine = (text: string): string => {
  const [line = ''] = text.split('\n', 1);
  return line.length > maxLineLength ? `${line.slice(0, maxLineLength - 1)}…` : line;
};

export interface Progress {
  readonly label: string;
  readonly done: number;
  readonly total: number;
}

const barWidth = 24;

/** Draws progress on one line of a terminal. Writes nothing to files and pipes. */
export class ProgressBar {
  constructor(private readonly output: Output) {}

  show({ label, done, total }: Progress): void {
    const filled = total === 0 ? barWidth : Math.round((barWidth * Math.min(done, total)) / total);
    const bar = `${'█'.repeat(filled)}${'░'.repeat(barWidth - filled)}`;
    this.draw(`${bar} ${numberText(done)}/${numberText(total)} ${label}`);
  }

  /** Call it before other output. */
  clear(): void {
    this.draw('');
  }

  private draw(line: string): void {
    if (this.output.isTTY === true) this.output.write(`\r\u001B[K${line}`);
  }
}

/** Asks a question and resolves with whether the answer is yes; an interrupt and the end of input mean no. */
export const confirm = async ({ stdin, stderr, interrupted }: Terminal, question: string): Promise<boolean> => {
  if (stdin.isTTY !== true) throw new CommandFailure('Not interactive: pass --yes.');
  stderr.write(`${question} [y/N] `);
  const lines = createInterface({ input: stdin, signal: interrupted });
  const [answer] = (await Promise.race([once(lines, 'line'), once(lines, 'close')])) as [string?];
  lines.close();
  if (answer === undefined) stderr.write('\n'); // so that the shell does not continue on this line
  return /^\s*y(es)?\s*$/i.test(answer ?? '');
};

/** Parses an option such as `--limit`. */
export const wholeNumber = (value: string): number => {
  if (!/^0*[1-9]\d{0,8}$/.test(value.trim())) throw new InvalidArgumentError('It must be a whole number, 1 or more.');
  return Number(value);
};
