// @ts-check
// The seconds that each spec and tool took on two cores, by which the runner starts the slowest jobs first.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/checkout.mjs';

const path = join(root, 'scripts/test/durations.json');

/** @type {Record<string, number>} */
const stored = JSON.parse(readFileSync(path, 'utf8'));

/** Most specs are quicker than this, and the file leaves them out. */
const MIN_SECONDS = 2;
const UNLISTED_SECONDS = 0.5;

/**
 * Takes the name of a tool, or the path of a spec from the root.
 * @type {(name: string) => number}
 */
export const secondsOf = (name) => stored[name] ?? UNLISTED_SECONDS;

/**
 * Stores the durations of the jobs that passed. It keeps those of specs that did not run, unless the spec was deleted.
 * @type {(results: readonly import('./summary.mjs').Result[]) => void}
 */
export const saveDurations = (results) => {
  const durations = new Map(Object.entries(stored));
  for (const { name, ms, files } of results.filter(({ ok }) => ok)) {
    for (const part of files ?? [{ file: name, ms }]) durations.set(part.file, Math.round(part.ms / 1_000));
  }
  /** @type {(name: string) => boolean} */
  const isDeleted = (name) => name.endsWith('.spec.ts') && !existsSync(join(root, name));
  const kept = [...durations].filter(([name, seconds]) => seconds >= MIN_SECONDS && !isDeleted(name));
  kept.sort(([a], [b]) => a.localeCompare(b, 'en'));
  writeFileSync(path, `${JSON.stringify(Object.fromEntries(kept), null, 2)}\n`);
};
