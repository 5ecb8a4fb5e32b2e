import { withDeadline } from '../core/background.js';
import type { Inbox } from '../core/ports.js';

/**
 * Finds the message that crashes a process among the many that it has in hand:
 *
 * 1. A redelivered message is counted before its handler runs. The count is deleted when the process has survived.
 * 2. A message that has a count already was running during a crash. It is a suspect, and runs alone in the process.
 * 3. Only crashes of a suspect that ran alone make it a dead letter.
 */
export class Crashes {
  /** Counts that could not be deleted during an outage. */
  private readonly unforgotten: Uint8Array[] = [];

  constructor(private readonly counts: Pick<Inbox, 'countTry' | 'forgetTries'>) {}

  count(eventId: string, body: Uint8Array): Promise<number> {
    return this.counts.countTry(crashKeyOf(eventId, body));
  }

  countAlone(eventId: string, body: Uint8Array): Promise<number> {
    return this.counts.countTry(crashKeysOf(eventId, body)[1]);
  }

  /** Never rejects. */
  async forget(eventId: string, body: Uint8Array, wasAlone: boolean): Promise<void> {
    const keys = [...crashKeysOf(eventId, body).slice(0, wasAlone ? 2 : 1), ...this.unforgotten.splice(0)];
    const keep = (key: Uint8Array): void => void (this.unforgotten.length < mostUnforgotten && this.unforgotten.push(key));
    await Promise.all(keys.map((key) => this.counts.forgetTries(key).catch(() => keep(key))));
  }
}

const mostUnforgotten = 100;

/** What is counted for an event, among others and alone. In a team's own format, different events can have the same body. */
export const crashKeysOf = (eventId: string, body: Uint8Array): readonly [Uint8Array, Uint8Array] => {
  const alone = Buffer.concat([Buffer.from(eventId), body, Buffer.from('\0')]);
  return [alone.subarray(0, -1), alone];
};

export const crashKeyOf = (eventId: string, body: Uint8Array): Uint8Array => crashKeysOf(eventId, body)[0];

/** How long other messages and other suspects wait for a suspect that hangs. */
const milliseconds = { others: 2_000, suspects: 60_000 };

let last: Promise<unknown> = Promise.resolve();
let running: Promise<unknown> | undefined;

/** Runs the handler of a suspect after those of all earlier suspects of the process, or at once when `signal` aborts. */
export const runAlone = <Result>(work: () => Promise<Result>, signal: AbortSignal): Promise<Result> =>
  new Promise((resolve, reject) => {
    let ended: Promise<void> | undefined;
    const begin = (): Promise<void> => {
      signal.removeEventListener('abort', giveUp);
      return (ended ??= work().then(resolve, reject));
    };
    const giveUp = (): void => void begin();
    if (signal.aborted) return giveUp();
    signal.addEventListener('abort', giveUp);
    last = last.then(async () => {
      await (running = withDeadline(begin(), milliseconds.others, () => undefined));
      running = undefined;
      await withDeadline(begin(), milliseconds.suspects, () => undefined);
    });
  });

/** Other handlers wait for this before they begin. Undefined while no suspect runs. */
export const runningSuspect = (): Promise<unknown> | undefined => running;
