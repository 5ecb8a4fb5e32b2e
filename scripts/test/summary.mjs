// @ts-check
// The end of a run. It repeats what matters, because the end of a long output is all that some CI systems show.

/**
 * @typedef {object} Result
 * @property {string} name
 * @property {boolean} ok
 * @property {string} detail
 * @property {number} ms
 * @property {number} [passed]
 * @property {number} [failed]
 * @property {number} [skipped]
 * @property {{ title: string, error: string }[]} [failures]
 * @property {{ file: string, ms: number, skipped: number }[]} [files]
 * @property {string[]} [skipReasons]
 */

/** @type {(ms: number) => string} */
export const formatSeconds = (ms) => `${(ms / 1_000).toFixed(1)} s`;

/** @type {(results: readonly Result[], tookMs: number) => void} */
export const printSummary = (results, tookMs) => {
  /** @type {(kind: 'passed' | 'failed' | 'skipped') => number} */
  const count = (kind) => results.reduce((total, result) => total + (result[kind] ?? 0), 0);
  printSlowest(results);
  let verdict = 'All good';
  if (count('skipped') > 0) {
    printSkipped(results);
    verdict = 'Passed with skipped tests';
  }
  if (results.some(({ ok }) => !ok)) {
    if (results.length > 1) printFailures(results);
    verdict = 'Failed';
  }
  console.log(`\n${verdict} after ${formatSeconds(tookMs)}`);
  const hasSpecs = results.some(({ passed }) => passed !== undefined);
  if (hasSpecs) console.log(`${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped`);
};

/** @type {(results: readonly Result[]) => void} */
const printSlowest = (results) => {
  const slowest = results.flatMap(({ files = [] }) => files).toSorted((a, b) => b.ms - a.ms);
  if (slowest.length > 0) console.log('\nSlowest specs');
  for (const { file, ms } of slowest.slice(0, 10)) console.log(`  ${formatSeconds(ms).padStart(8)}  ${file}`);
};

/** @type {(results: readonly Result[]) => void} */
const printSkipped = (results) => {
  console.log('\nSkipped tests');
  for (const { file, skipped } of results.flatMap(({ files = [] }) => files)) {
    if (skipped > 0) console.log(`  ${String(skipped).padStart(8)}  ${file}`);
  }
  for (const reason of new Set(results.flatMap(({ skipReasons = [] }) => skipReasons))) console.log(`\n${reason}`);
};

/** @type {(results: readonly Result[]) => void} */
const printFailures = (results) => {
  for (const { name, detail, failures = [] } of results.filter(({ ok }) => !ok)) {
    console.log(`\n  ✘ ${name}  ${detail}`);
    for (const { title, error } of failures.slice(0, 5))
      console.log(`    ${title}\n${error.slice(0, 700).replaceAll(/^/gm, '      ')}`);
  }
};
