// @ts-check
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { fail, root } from '../shared/checkout.mjs';

/**
 * A socket, because it stops answering when its process ends in any way. On Linux it has no file that could stay behind. Elsewhere its path must be
 * short, and the same whatever TMPDIR is.
 */
const hasFile = process.platform !== 'linux';

/** @type {(name: string) => string} */
const pathOf = (name) => {
  const id = createHash('sha256').update(`${process.getuid?.()} ${root} ${name}`).digest('hex').slice(0, 12);
  return hasFile ? `/tmp/ordermill-${id}.lock` : `\0ordermill-${id}`;
};

/**
 * Does the work when no other process holds this lock of the checkout. Installs and long builds hold the lock `checkout`. Compiling the product
 * is quick, and has a lock of its own. Where no socket can be created, it does the work at once.
 * @type {<Result>(work: () => Promise<Result>, name?: 'checkout' | 'product') => Promise<Result>}
 */
export const withLock = async (work, name = 'checkout') => {
  const path = pathOf(name);
  /** @type {import('node:net').Socket[]} */
  const waiting = [];
  const server = createServer((socket) => waiting.push(socket.on('error', () => socket.destroy())));
  while ((await errorOf(once(server.listen(path), 'listening'))) === 'EADDRINUSE') await untilReleased(path);
  try {
    return await work();
  } finally {
    server.close();
    for (const socket of waiting) socket.destroy();
  }
};

/** @type {(path: string) => Promise<void>} */
const untilReleased = async (path) => {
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
