import { messageOf } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';
import { stalledMs } from '../engine/watchdog.js';

/** A step that has failed every time since some moment, and is still being repeated. */
export interface FailingStep {
  /** By the clock of `performance.now()`. */
  readonly since: number;
  readonly lastError: unknown;
}

/** `earlier` is undefined if the step succeeded last time. */
export const noteFailure = (earlier: FailingStep | undefined, error: unknown): FailingStep => ({
  since: earlier?.since ?? performance.now(),
  lastError: error,
});

/** Reports a step once it has failed for as long as any other stall. `what` begins the message. */
export const problemsOfStep = (what: string, step: FailingStep | undefined): readonly Problem[] => {
  const ms = step ? performance.now() - step.since : 0;
  if (!step || ms < stalledMs) return [];
  return [
    { code: 'stalled', message: `${what} for ${Math.round(ms / 1_000)} seconds. Last error: ${messageOf(step.lastError)}` },
  ];
};
