/** A test that shares nothing with the tests beside it. */
export interface Case {
  readonly title: string;
  readonly run: () => Promise<void>;
}

/**
 * Defines a test for each case. The first of these tests that runs starts all cases, so that they wait for leases, retries and polls together.
 * Each test then reports the outcome of its own case.
 */
export const itSideBySide = (cases: readonly Case[]): void => {
  let running: readonly Promise<void>[] | undefined;

  for (const [position, { title }] of cases.entries())
    it(title, async () => {
      running ??= cases.map(({ run }) => run());
      await Promise.allSettled(running);
      await running[position];
    });
};
