// The tests take their ports from this file too, so it imports only Node's own modules.
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

// Below the ephemeral range (Linux 32768, macOS 49152). Otherwise a client that reconnects to a stopped server could get the server's port as
// its local port, and the server could not start again.
const LOWEST = 20_000;
const HIGHEST = 32_000;

// Reserves the port for this process until it ends, also while its server restarts. Binds the UDP port of the same number, which no server here
// uses.
const claim = async (port: number): Promise<Socket | undefined> => {
  const socket = createSocket('udp4').unref();
  const listening = once(socket, 'listening');
  socket.bind({ port, address: '127.0.0.1', exclusive: true });
  try {
    await listening;
    return socket;
  } catch {
    socket.close();
    return undefined;
  }
};

/** Reserves the port if it is free. @public The testbed imports it by its URL. */
export const reserve = async (port: number): Promise<boolean> => {
  const claimed = await claim(port);
  if (claimed && !(await isTaken({ host: '127.0.0.1', port }))) return true;
  claimed?.close();
  return false;
};

interface KeepOptions {
  /** The port to try at the first start. */
  readonly usual?: number;
  /** The program is started by hand, so it may be the one that listens on its port. */
  readonly mayBeRunning?: boolean;
}

/** The port that the named program had at the last start in this data folder, so that its clients find it again, or else a free one. */
export const keepPort = async (folder: string, name: string, { usual, mayBeRunning }: KeepOptions = {}): Promise<number> => {
  const file = join(folder, 'ports', name);
  const saved = existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0;
  const last = Number.isInteger(saved) && saved > 0 && saved <= 65_535 ? saved : undefined;
  if (last && mayBeRunning) return last;
  const preferred = last ?? usual;
  const port = preferred && (await reserve(preferred)) ? preferred : await freePort();
  if (last && port !== last) process.stdout.write(`ordermill moves ${name} to port ${port}, because port ${last} is in use\n`);
  mkdirSync(join(folder, 'ports'), { recursive: true });
  writeFileSync(file, `${port}\n`);
  return port;
};

export const freePort = async (): Promise<number> => {
  for (;;) {
    const port = LOWEST + Math.floor(Math.random() * (HIGHEST - LOWEST));
    if (await reserve(port)) return port;
  }
};

/** Whether a program listens on the port. */
export const isTaken = async ({ host, port }: { readonly host: string; readonly port: number }): Promise<boolean> => {
  const server = createServer().listen(port, host);
  try {
    await once(server, 'listening');
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
};

/** Whether the server at this port of the loopback interface answers the request. */
export const answers = (port: number, request: Buffer): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port }, () => socket.write(request));
    socket.setTimeout(2_000, () => socket.destroy());
    socket.once('data', () => socket.destroy());
    socket.on('error', () => resolve(false));
    socket.once('close', () => resolve(socket.bytesRead > 0));
  });
