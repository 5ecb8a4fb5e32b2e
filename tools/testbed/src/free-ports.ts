import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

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

const reserve = async (port: number): Promise<boolean> => {
  const claimed = await claim(port);
  if (claimed && !(await isTaken({ host: '127.0.0.1', port }))) return true;
  claimed?.close();
  return false;
};

/** The preferred port if it is free, or else any free one. */
export const preferPort = async (preferred: number): Promise<number> => ((await reserve(preferred)) ? preferred : freePort());

export const freePort = async (): Promise<number> => {
  for (;;) {
    const port = LOWEST + Math.floor(Math.random() * (HIGHEST - LOWEST));
    if (await reserve(port)) return port;
  }
};

/** Returns the first of `size` consecutive free ports, and reserves them all. */
export const freePortRange = async (size: number): Promise<number> => {
  for (;;) {
    const first = await freePort();
    const others = Array.from({ length: size - 1 }, (_, index) => reserve(first + 1 + index));
    if (!(await Promise.all(others)).includes(false)) return first;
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

export const freePorts = (count: number): Promise<number[]> => Promise.all(Array.from({ length: count }, freePort));
