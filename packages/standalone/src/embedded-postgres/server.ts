import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoring } from './data-directory.js';
import { isServerOf } from './processes.js';
import { type ServerUser, spawnAs } from './server-user.js';

export interface ServerOptions {
  /** The path of the program `postgres`. */
  readonly program: string;
  readonly user: ServerUser;
  readonly cluster: string;
  readonly logFile: string;
  readonly log: (line: string) => void;
}

export interface Server {
  readonly port: number;
  readonly exited: Promise<void>;
  readonly stop: () => Promise<void>;
  readonly crash: () => Promise<void>;
}

const temporaryFailure = /Address already in use|lock file "postmaster.pid" already exists|pre-existing shared memory block/;

/** Starts the server on a free port. Tries again while another program takes the port, or parts of an earlier server still run. */
export const startServer = async (options: ServerOptions, choosePort = freePort): Promise<Server> => {
  for (let attempt = 1; ; attempt += 1) {
    await removeLeftovers(options.cluster, options.log);
    try {
      return await startOnce(options, await choosePort());
    } catch (error) {
      if (attempt === 10 || !(error instanceof StartFailed && temporaryFailure.test(error.message))) throw error;
      await sleep(attempt * 50);
    }
  }
};

const freePort = async (): Promise<number> => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  server.close();
  await once(server, 'close');
  if (address === null || typeof address === 'string') throw new Error('no port is free on 127.0.0.1');
  return address.port;
};

/** The server ended before it was ready. The message has the last lines of its log. */
class StartFailed extends Error {
  constructor(lines: readonly string[]) {
    super(`the server ended while starting\n${lines.join('\n')}`);
  }
}

const recovery = /elapsed time/;
const trouble = /FATAL:|PANIC:|was terminated by signal/;

/** Resolves when the server accepts connections. A recovery may take long. */
const startOnce = async ({ program, user, cluster, logFile, log }: ServerOptions, port: number): Promise<Server> => {
  const child = spawnAs(user, program, ['-D', cluster, ...settings(port)]);
  await once(child, 'spawn');
  const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const closed = once(child, 'close').then(() => false);
  const file = createWriteStream(logFile, { mode: 0o600 }).on('error', (error) => log(`${logFile}: ${error.message}`));
  // `pipe` would pause the output if the disk is full, so the line that ends the start would never be read.
  child.stderr.on('data', (chunk: Buffer) => file.write(chunk)).on('end', () => file.end());
  child.stdout.resume();

  const lastLines: string[] = [];
  let reported: RegExp | undefined = recovery;
  const ready = new Promise<true>((resolve) => {
    createInterface({ input: child.stderr }).on('line', (line) => {
      lastLines.splice(0, lastLines.length - 19);
      lastLines.push(line);
      if (line.includes('database system is ready to accept connections')) resolve(true);
      if (reported?.test(line)) log(line);
    });
  });
  if (!(await Promise.race([ready, closed]))) throw new StartFailed(lastLines);
  reported = trouble;
  child.once('exit', (code, signal) => {
    if (reported) log(`PostgreSQL ended unexpectedly (${signal ?? code}), see ${logFile}`);
  });

  const endsWithin = async (milliseconds: number): Promise<boolean> => {
    const timer = new AbortController();
    const late = sleep(milliseconds, false, { signal: timer.signal }).catch(() => false);
    return Promise.race([exited.then(() => true), late]).finally(() => timer.abort());
  };
  const stop = (): Promise<void> => {
    reported = undefined;
    return shutDown((signal) => child.kill(signal), endsWithin);
  };
  const crash = (): Promise<void> => {
    reported = undefined;
    child.kill('SIGQUIT');
    return exited;
  };
  return { port, exited, stop, crash };
};

/** The command line of the server. It takes precedence over all configuration files. */
const settings = (port: number): readonly string[] =>
  Object.entries({
    port,
    listen_addresses: '127.0.0.1',
    unix_socket_directories: '', // their paths are limited to about 100 characters
    max_connections: 200,
    shared_buffers: '128MB',
    fsync: 'on',
    synchronous_commit: 'on',
    full_page_writes: 'on',
    log_min_messages: 'log',
    log_checkpoints: 'off',
    log_destination: 'stderr',
    logging_collector: 'off',
  }).flatMap(([name, value]) => ['-c', `${name}=${value}`]);

const shutdownSteps = [
  ['SIGINT', 5_000], // fast shutdown
  ['SIGQUIT', 6_000], // immediate shutdown: the next start recovers
  ['SIGKILL', 5_000],
] as const;

export const shutDown = async (
  send: (signal: NodeJS.Signals) => void,
  endsWithin: (milliseconds: number) => Promise<boolean>,
): Promise<void> => {
  for (const [signal, milliseconds] of shutdownSteps) {
    send(signal);
    if (await endsWithin(milliseconds)) return;
  }
  throw new Error('the PostgreSQL server does not end');
};

/**
 * Stops a server that an earlier process left running, and replaces the pid in a stale lock file: another program may have that pid now, and
 * PostgreSQL would not start. The rest of the file stays, because it names the shared memory that processes of the dead server may still use.
 */
export const removeLeftovers = async (cluster: string, log: (line: string) => void): Promise<void> => {
  const path = join(cluster, 'postmaster.pid');
  const readLock = async () => (await readFile(path, 'utf8').catch(ignoring('ENOENT')))?.split('\n');
  const pid = Number((await readLock())?.[0]);
  if (pid > 0 && (await isServerOf(pid, cluster))) {
    log(`Stopping PostgreSQL server ${pid}, which an earlier run has left`);
    await stopLeftover(pid, cluster);
  }
  const [stalePid, ...rest] = (await readLock()) ?? [];
  // PostgreSQL ignores the pid of its parent.
  if (stalePid !== undefined) await writeFile(path, [process.pid, ...rest].join('\n'));
};

const stopLeftover = (pid: number, cluster: string): Promise<void> => {
  const send = (signal: NodeJS.Signals): void => {
    try {
      process.kill(pid, signal);
    } catch (error) {
      ignoring('ESRCH')(error);
    }
  };
  return shutDown(send, async (milliseconds) => {
    for (const deadline = Date.now() + milliseconds; Date.now() < deadline; await sleep(20))
      if (!(await isServerOf(pid, cluster))) return true;
    return false;
  });
};
