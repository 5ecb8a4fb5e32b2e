import type { Problem } from '../core/ports.js';

/** A receiver repeats a refused write within this time, so an older refusal has been resolved. */
const recentMs = 15_000;

/** Remembers the queues and tables that refuse a consumer's retries or dead letters, so that `status()` can report them. */
export class RefusedCopies {
  private readonly refusals = new Map<string, { readonly error: unknown; readonly at: number }>();

  add(target: string, error: unknown): void {
    this.refusals.set(target, { error, at: performance.now() });
  }

  accepted(target: string): void {
    this.refusals.delete(target);
  }

  problems(): readonly Problem[] {
    return [...this.refusals].flatMap(([target, { error, at }]) => {
      const message = `A failed event cannot be stored in ${target}, so it waits in this instance. Fix the cause: ${String(error)}`;
      return performance.now() - at < recentMs ? { code: 'copy_refused', message } : [];
    });
  }
}
