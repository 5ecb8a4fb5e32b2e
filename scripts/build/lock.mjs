// @ts-check
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { fail, root } from '../shared/checkout.mjs';

const id = createHash('sha256').update(`${process.getuid?.()} ${root}`).digest('hex').slice(0, 12);

/**
 * A socket, because it stops answering when its process ends in any way. On Linux it has no file that could stay behind. Elsewhere its path must be
 * short, and the same whatever TMPDIR is.
 */
const hasFile = process.platform !== 'linux';
const path = hasFile ? `/tmp/ordermill-${id}.lock` : `\0ordermill-${id}`;

/**
 * Does the work when no other process installs or builds this checkout. Where no socket can be created, it does the work at once.
 * @type {(work: () => Promise<void>) => Promise<void>}
 */
export const withLock = async (work) => {
  /** @type {import('node:net').Socket[]} */
  const waiting = [];
  const server = createServer((socket) => waiting.push(socket.on('error', () => socket.destroy())));
  while ((await errorOf(once(server.listen(path), 'listening'))) === 'EADDRINUSE') await untilReleased();
  try {
    await work();
  } finally {
    server.close();
    for (const socket of waiting) socket.destroy();
  }
};

/** @type {() => Promise<void>} */
const untilReleased = async () => {
  const socket = connect(path);
  const error = await errorOf(once(socket, 'connect'));
  if (error === 'ECONNREFUSED' && hasFile) rmSync(path, { force: true });
  if (error === 'EACCES') fail(`${path} belongs to another user. Remove it`);
  if (error !== undefined) return;
  const note = setTimeout(() => console.error('ordermill: waiting for another install or build of this checkout'), 5_000);
  await errorOf(once(socket.resume(), 'close'));
  clearTimeout(note);
};

/** @type {(promise: Promise<unknown>) => Promise<string | undefined>} */
const errorOf = (promise) =>
  promise.then(
    () => undefined,
    (/** @type {unknown} */ error) => /** @type {NodeJS.ErrnoException} */ (error).code,
  );
