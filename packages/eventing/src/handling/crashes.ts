import { withDeadline } from '../core/background.js';
import type { Inbox } from '../core/ports.js';

/**
 * Finds the message that crashes a process among the many that it has in hand:
 *
 * 1. A redelivered message is counted before its handler runs. The count is deleted when the process has survived.
 * 2. A message that has a count already was running during a crash. It is a suspect, and runs alone in the process.
 * 3. Only crashes of a suspect that ran alone make it a dead letter.
 */
export interface CrashCounts extends Pick<Inbox, 'countTry' | 'forgetTries'> {
  countTryAlone(body: Uint8Array): Promise<number>;
}

/** What is counted. In a team's own format, different events can have the same body. */
export const crashKeyOf = (eventId: string, body: Uint8Array): Uint8Array => Buffer.concat([Buffer.from(eventId), body]);

/** How long other messages and other suspects wait for a suspect that hangs. */
const milliseconds = { others: 2_000, suspects: 60_000 };

let last: Promise<unknown> = Promise.resolve();
let running: Promise<unknown> | undefined;

/** Runs the handler of a suspect after those of all earlier suspects of the process. */
export const runAlone = <Result>(work: () => Promise<Result>): Promise<Result> =>
  new Promise((resolve, reject) => {
    last = last.then(async () => {
      const ended = work().then(resolve, reject);
      await (running = withDeadline(ended, milliseconds.others, () => undefined));
      running = undefined;
      await withDeadline(ended, milliseconds.suspects, () => undefined);
    });
  });

/** Other handlers wait for this before they begin. Undefined while no suspect runs. */
export const runningSuspect = (): Promise<unknown> | undefined => running;
