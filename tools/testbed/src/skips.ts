const reasons = new Set<string>();

/** Skips a test, or from a `before` hook its suite. `npm test` ends with the reason, so it should say how to get what is missing. */
export const skipBecause = (test: Mocha.Context, reason: string): never => {
  if (!reasons.has(reason)) process.stderr.write(`ordermill: skipping tests. ${reason}\n`);
  reasons.add(reason);
  return test.skip(); // the reporter lists it
};

/** Why this process has skipped tests. */
export const listSkipReasons = (): string[] => [...reasons];
