import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { withDeadline } from '@ordermill/eventing/internal';
import { DomainError, isError } from '@ordermill/kernel';
import type { Logger } from 'pino';
import { createApp } from './app.js';
import { HttpServer } from './server.js';
import { ExplainedError } from './environment.js';
import { sendProblem } from './errors.js';
import { startTracing } from './tracing.js';

/**
 * Runs a program until SIGINT, SIGTERM, SIGHUP (more signals change nothing) or an uncaught error, and waits until it has ended. Exits with 0, or
 * with 1 and the error on stderr.
 */
export const runProcess = async (program: (stopping: AbortSignal) => Promise<void>): Promise<never> => {
  const stop = new AbortController();
  let code = 0;
  // The reader of the output may be gone, such as a closed terminal.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  const fail = (error: unknown): void => {
    code = 1;
    process.stderr.write(`${describe(error)}\n`);
    stop.abort();
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stop.abort());
  process.on('uncaughtException', fail);
  try {
    await program(stop.signal);
  } catch (error) {
    if (!(stop.signal.aborted && isError(error) && error.name === 'AbortError')) fail(error);
  }
  process.exit(code);
};

const describe = (error: unknown): string => {
  if (error instanceof ExplainedError) return error.message;
  return isError(error) ? (error.stack ?? error.message) : String(error);
};

/** A part of a process that has to end: its name in the log, and how to end it. */
export type DrainStep = readonly [name: string, end: () => Promise<unknown> | undefined];

export interface ServeOptions {
  readonly host: string;
  readonly port: number;
  readonly log: Logger;
  readonly stopping: AbortSignal;
  /** What ends after the last request, in this order. */
  readonly steps: readonly DrainStep[];
  /** The longest time for all steps, and for requests in progress; default 8 and 4 seconds. */
  readonly drainMs?: () => { readonly all: number; readonly requests: number };
}

/**
 * Runs an HTTP server until the process is asked to stop. Listens at once, and answers 503 until `start` passes a listener to `answerWith`. At the end
 * it finishes requests, then the steps in order, within a deadline.
 */
export const serve = async (
  options: ServeOptions,
  start: (answerWith: (listener: RequestListener) => void, port: number) => Promise<void>,
): Promise<void> => {
  const { host, log, stopping, steps } = options;
  const stopTracing = await startTracing(process.env, log);
  const waiting = startingListener(log);
  let listener = waiting;
  const server = new HttpServer((request, response) => listener(request, response));
  const port = await server.listen(host, options.port);
  log.info({ host, port }, 'starting');
  try {
    const starting = start((next) => {
      listener = next;
    }, port);
    await untilStarted(starting, stopping);
    log.info('ready');
    if (!stopping.aborted) await once(stopping, 'abort');
  } finally {
    log.info('draining');
    const drainMs = options.drainMs?.() ?? { all: 8_000, requests: 4_000 };
    const traces: DrainStep = ['traces', stopTracing];
    const requests: DrainStep = ['requests', () => server.drain(drainMs.requests)];
    await drainInOrder([...(listener === waiting ? [] : [announce(server)]), requests, ...steps, traces], drainMs.all, log);
    log.info('stopped');
  }
};

const startGraceMs = 2_000;

/** Any step of a start can hang on a silent server. So after a request to stop, the start gets a moment to end, and is then abandoned. */
const untilStarted = async (starting: Promise<void>, stopping: AbortSignal): Promise<void> => {
  try {
    await unlessStopping(starting, stopping);
  } catch (error) {
    // If the start itself has failed, this throws its error at once.
    const outcome = await withDeadline(starting, startGraceMs, () => 'late');
    if (outcome === 'late') throw error;
  }
};

/**
 * Answers while a process waits for its database and broker: live, not ready, and 503 for other requests. Without metrics, Prometheus reports the
 * process as down.
 */
const startingListener = (log: Logger): RequestListener =>
  createApp({
    service: String(log.bindings()['service'] ?? 'ordermill'),
    log,
    ready: () => Promise.resolve({ ok: false, checks: { service: 'starting' } }),
    metrics: false,
    middleware: [
      (ctx) => {
        ctx.respond = false;
        // This tells the gateway to prefer another replica until this one is ready.
        ctx.set('Connection', 'close');
        // Not thrown, because that would write a warning to the log.
        sendProblem(ctx.res, new DomainError('unavailable', 'starting', 'The service is starting. Try again in a moment.'));
      },
    ],
  });

/** Tells clients with open connections to use another replica, while all requests are still answered. */
export const announce = (server: HttpServer): DrainStep => [
  'announcement',
  () => {
    server.announceEnd();
    return server.untilAvoided();
  },
];

/** Ends one part after the other, all within `ms` milliseconds. A part that fails or is late does not delay the others. */
export const drainInOrder = async (steps: readonly DrainStep[], ms: number, log: Logger): Promise<void> => {
  const late = new AbortController();
  const deadline = sleep(ms, 'late', { signal: late.signal }).catch(() => 'late');
  for (const [name, end] of steps) {
    try {
      if ((await Promise.race([end(), deadline])) === 'late') log.warn(`the ${name} did not end in time`);
      else log.debug(`the ${name} ended`);
    } catch (error) {
      log.error({ err: error }, `the ${name} failed to end`);
    }
  }
  late.abort();
};

/** Settles as `work` does, or rejects with an AbortError as soon as the process is asked to stop. */
export const unlessStopping = async <T>(work: Promise<T>, stopping: AbortSignal): Promise<T> => {
  const settled = new AbortController();
  const aborted = async (): Promise<never> => {
    if (!stopping.aborted) await once(stopping, 'abort', { signal: settled.signal });
    throw stopping.reason;
  };
  try {
    return await Promise.race([work, aborted()]);
  } finally {
    settled.abort();
  }
};
