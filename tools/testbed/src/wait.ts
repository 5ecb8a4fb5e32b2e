// The one place where tests poll. Prefer an event that can be awaited, and poll only for state that announces nothing.
import { clearTimeout, setTimeout } from 'node:timers';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

export interface WaitOptions {
  /** What the test waits for, such as "the order is delivered". The default is the source text of the check. */
  readonly goal?: string;
  /** The default is 2 minutes, which is below Mocha's timeout, so that the report of the wait is what fails the test. */
  readonly timeoutMs?: number;
  /** A fixed pause for an expensive check. By default the pause grows from 10 to 100 ms, which leaves the CPU to the system under test. */
  readonly pauseMs?: number;
}

type Read<Value> = () => Value | PromiseLike<Value>;

const defaultTimeoutMs = 120_000;
const firstPauseMs = 10;
const maxPauseMs = 100;
const timedOut = Symbol('timed out');

/**
 * Waits until a condition is true, or until `read` returns a value that is wanted, and resolves with that value. An error ends the wait at
 * once. After the deadline, it rejects with what it waited for and what it saw last.
 */
export function until<Value>(read: Read<Value>, isWanted: (value: Value) => boolean, options?: WaitOptions): Promise<Value>;
export function until(condition: Read<boolean>, options?: WaitOptions): Promise<void>;
export async function until(
  read: Read<unknown>,
  second?: WaitOptions | ((value: unknown) => boolean),
  options?: WaitOptions,
): Promise<unknown> {
  if (typeof second === 'function') return poll(read, second, { goal: `${String(read)} meets ${String(second)}`, ...options });
  await poll(read, Boolean, { goal: String(read), ...second });
  return undefined;
}

/** `until` for assertions: repeats `check` until it does not throw, and resolves with its result. */
export const eventually = async <Result>(check: Read<Result>, options?: WaitOptions): Promise<Result> => {
  const attempt = async (): Promise<{ result?: Result; error?: unknown }> => {
    try {
      return { result: await check() };
    } catch (error) {
      return { error };
    }
  };
  const { result } = await until(attempt, (outcome) => 'result' in outcome, { goal: String(check), ...options });
  return result as Result;
};

const poll = async (
  read: Read<unknown>,
  isWanted: (value: unknown) => boolean,
  { goal, timeoutMs = defaultTimeoutMs, pauseMs }: WaitOptions,
): Promise<unknown> => {
  let describeLast = (): string => 'nothing, because the first check has not returned';
  let timer: NodeJS.Timeout | undefined;
  // A timer also ends a check that never returns.
  const deadline = new Promise<typeof timedOut>((resolve) => {
    timer = setTimeout(resolve, timeoutMs, timedOut);
  });
  try {
    for (let growingMs = firstPauseMs; ; growingMs = Math.min(growingMs * 1.1, maxPauseMs)) {
      const value = await Promise.race([deadline, read()]);
      if (value === timedOut) break;
      if (isWanted(value)) return value;
      describeLast = () => inspect(value, { depth: 5 });
      if ((await Promise.race([deadline, sleep(pauseMs ?? growingMs)])) === timedOut) break;
    }
  } finally {
    clearTimeout(timer);
  }
  throw new Error(`Timed out after ${timeoutMs} ms waiting until ${goal}\nLast seen: ${describeLast()}`);
};
