import { relative } from 'node:path';
import Mocha from 'mocha';
import { listSkipReasons } from '../../tools/testbed/dist/src/skips.js';
import { sourceOf } from './selection.mjs';

/**
 * The spec reporter; it also sends the test counts, the failures, the skipped tests and the duration of each spec file, hooks included, to the parent process.
 */
export default class CountingReporter extends Mocha.reporters.Spec {
  constructor(runner, options) {
    super(runner, options);
    const files = new Map();
    const entryOf = (file) => {
      if (!files.has(file)) files.set(file, { file: relative(process.cwd(), sourceOf(file)), ms: 0, skipped: 0 });
      return files.get(file);
    };
    let began = 0;
    runner.on('suite', ({ parent }) => {
      if (parent?.root) began = performance.now();
    });
    runner.on('suite end', ({ parent, file }) => {
      if (parent?.root) entryOf(file).ms += performance.now() - began;
    });
    runner.on('pending', ({ file }) => {
      entryOf(file).skipped += 1;
    });
    runner.once('end', () =>
      process.send?.({
        passed: this.stats.passes,
        failed: this.stats.failures,
        skipped: this.stats.pending,
        failures: this.failures.map((test) => ({ title: test.fullTitle(), error: String(test.err?.stack ?? test.err) })),
        files: [...files.values()],
        skipReasons: listSkipReasons(),
      }),
    );
  }
}
