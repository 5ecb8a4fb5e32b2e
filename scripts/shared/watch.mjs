// @ts-check
// Watches by polling, which also works on mounted folders, and with editors that replace a file, where `fs.watch` misses changes.
import { setTimeout as delay } from 'node:timers/promises';
import { describeFiles } from '../build/stamps.mjs';

const POLL_MS = 500;
const QUIET_MS = 100;

/** The build writes this file, so watching it would start everything twice. */
const generated = 'packages/eventing/src/postgres/functions/embedded.ts';

/** Some editors keep the previous text of `NAME` as `NAME~`. */
const backupOfEditor = /~ \S+$/;

/**
 * A text with a line for each file in these files and folders. It changes whenever a file is saved, added or removed.
 * @type {(paths: readonly string[]) => string}
 */
export const describeSources = (paths) =>
  describeFiles(paths)
    .filter((line) => !line.startsWith(`${generated} `) && !backupOfEditor.test(line))
    .join('\n');

/**
 * Resolves with the new description once the sources differ from `known` and have stopped changing, so that a Git checkout counts as one change.
 * @type {(paths: readonly string[], known: string) => Promise<string>}
 */
export const waitForChange = async (paths, known) => {
  let previous = known;
  for (;;) {
    await delay(previous === known ? POLL_MS : QUIET_MS);
    const current = describeSources(paths);
    if (current !== known && current === previous) return current;
    previous = current;
  }
};
