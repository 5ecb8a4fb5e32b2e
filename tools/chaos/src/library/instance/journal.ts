import { appendFileSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Problem } from '@ordermill/eventing';

export type Entry =
  | { readonly type: 'status'; readonly attached: boolean; readonly problems: readonly Problem[] }
  | {
      readonly type: 'call';
      readonly call: string;
      readonly consumer: string;
      readonly handler: string;
      readonly keys: readonly string[];
    }
  /** The handler fails on purpose, because of this event. */
  | { readonly type: 'failure'; readonly call: string; readonly key: string; readonly isPermanent: boolean }
  /** The handler throws RetryAfter. */
  | { readonly type: 'put off'; readonly call: string }
  /** `isWaiting`: the handler was waiting for `transaction` to begin or to commit. */
  | { readonly type: 'timeout'; readonly call: string; readonly isWaiting: boolean }
  | { readonly type: 'end'; readonly call: string; readonly error?: string };

export type JournalLine = Entry & { readonly process: string; readonly at: number };

const fileIn = (directory: string): string => join(directory, 'journal.jsonl');

/** What all instances do, in one file. It needs no server, and a written line survives SIGKILL. */
export class Journal {
  constructor(
    private readonly directory: string,
    private readonly process: string,
  ) {}

  write(entry: Entry): void {
    appendFileSync(fileIn(this.directory), `${JSON.stringify({ at: Date.now(), process: this.process, ...entry })}\n`);
  }

  /** Raises a counter that all instances share, and returns it. */
  count(name: string): number {
    const file = join(this.directory, 'counters', name);
    appendFileSync(file, '.');
    return statSync(file).size;
  }
}

/** Leaves out a line that is still being written. */
export const readJournal = (directory: string): readonly JournalLine[] =>
  readFileSync(fileIn(directory), { encoding: 'utf8', flag: 'a+' })
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as JournalLine);
