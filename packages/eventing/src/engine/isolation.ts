import { withDeadline } from '../core/background.js';

// Runs a message that is suspected of crashing the process while no other handler runs. Other work is held back meanwhile, but only
// for a limited period, because the suspect or a running handler may hang. The period grows with each crash, so even a suspect that
// is slow to crash is eventually identified.

export interface Suspect {
  /** How many crashes happened while the suspect was running, at least 2. Suspects with a low count run first. */
  readonly count: number;
  /** `isAlone` is false when other handlers did not end in time. */
  readonly run: (isAlone: boolean) => Promise<void>;
  /** Called when it has run alone for the whole period. Other handlers begin once this has resolved. Never rejects. */
  readonly endAlone: () => Promise<void>;
}

/** Suspects that are redelivered together arrive within this time. */
const gatherMs = 50;
/** How long a suspect waits for running handlers. It need not grow: if the suspect crashes the process, none is running after the restart. */
const quietMs = 2_000;
/**
 * How long a suspect runs alone: 2 seconds after two crashes, four times as long after each further one, and at most 12 hours.
 */
const periodOf = ({ count }: Suspect): number => Math.min(2_000 * 4 ** (count - 2), 12 * 3_600_000);

const suspects: Suspect[] = [];
/** The number of attempts that are running in this process. */
let running = 0;
/** When the last period of holding back other work ended. */
let endedAt = -Infinity;
let onQuiet: (() => void) | undefined;
/** Present while other work is held back, which lasts until all suspects have had their turn. */
let holding: { readonly since: number; readonly ended: Promise<void> } | undefined;

/** Every attempt in the process calls this with 1 when it starts, and with -1 when it ends. */
export const countRunning = (change: 1 | -1): void => {
  running += change;
  if (running === 0) onQuiet?.();
};

/** For how long other work has been held back. Undefined while no suspect waits or runs alone. */
export const heldBackMs = (): number | undefined => holding && performance.now() - holding.since;

/** Resolves when other work may begin, or after `ms` milliseconds. */
export const untilNotHeldBack = (ms: number): Promise<void> =>
  withDeadline(holding?.ended ?? Promise.resolve(), ms, () => undefined);

/** Runs a suspect when its turn comes, or at once if `signal` aborts. Settles with the result of `suspect.run`. */
export const isolate = (suspect: Suspect, signal: AbortSignal): Promise<void> =>
  new Promise((resolve, reject) => {
    let ended: Promise<void> | undefined;
    const run = (isAlone: boolean): Promise<void> => {
      signal.removeEventListener('abort', giveUp);
      if (ended) return ended;
      countRunning(1);
      ended = suspect
        .run(isAlone)
        .finally(() => countRunning(-1))
        .then(resolve, reject);
      return ended;
    };
    const waiting = { ...suspect, run };
    const giveUp = (): void => {
      if (suspects.includes(waiting)) suspects.splice(suspects.indexOf(waiting), 1);
      if (suspects.length === 0) onQuiet?.();
      void run(false);
    };
    if (signal.aborted) return giveUp();
    signal.addEventListener('abort', giveUp);
    suspects.push(waiting);
    holding ??= { since: performance.now(), ended: runSuspects() };
  });

const runSuspects = async (): Promise<void> => {
  // The suspects of a batch arrive one after another, so only the first waits for the others.
  const followsAnother = Math.abs(performance.now() - endedAt) < gatherMs;
  await new Promise((resolve) => setTimeout(resolve, followsAnother ? 0 : gatherMs));
  for (let suspect = firstSuspect(); suspect; suspect = firstSuspect()) {
    const ms = periodOf(suspect);
    if (running > 0) await withDeadline(new Promise<void>((resolve) => (onQuiet = resolve)), quietMs, () => undefined);
    // `giveUp` may have removed the suspect during the wait.
    if (!suspects.includes(suspect)) continue;
    suspects.splice(suspects.indexOf(suspect), 1);
    const isAlone = running === 0;
    const ended = suspect.run(isAlone).then(() => true);
    const hasOutlastedPeriod = isAlone && !(await withDeadline(ended, ms, () => false));
    if (hasOutlastedPeriod) await suspect.endAlone();
  }
  holding = undefined;
  endedAt = performance.now();
};

/** The suspect with the fewest crashes. */
const firstSuspect = (): Suspect | undefined =>
  suspects.reduce<Suspect | undefined>((first, other) => (first && first.count <= other.count ? first : other), undefined);
