import { userInfo } from 'node:os';
import { parseBrokerUrls, normalizeDatabaseUrl } from '@ordermill/eventing/internal';
import { type AppMiddleware, createApp, createLogger, ExplainedError, HttpProblem, isLoopback, serve } from '@ordermill/http-kit';
import { isError } from '@ordermill/kernel';
import type { ConsoleFlags } from './cli/console-flags.js';
import { code } from './cli/input.js';
import { type ConsoleOptions, defaultNamespace, type OperationsConsole } from './operations-console.js';
import { RabbitMqBroker } from './rabbitmq/broker.js';

const parseBrokers = (option: string | undefined): readonly string[] => {
  const expected = '--broker: must be the URL of a RabbitMQ server, such as amqp://localhost, or postgres or none.';
  if (option === undefined) throw new ExplainedError(`${expected} See --help.`);
  try {
    return parseBrokerUrls(option);
  } catch (error) {
    throw new ExplainedError(`${expected}\n${isError(error) ? error.message : String(error)}`);
  }
};

const checkNamespace = (name: string): string => {
  if (/^[a-z\d][\w.-]*$/i.test(name)) return name;
  throw new ExplainedError(`--namespace: must be the namespace that the services pass to createEventing, not "${name}"`);
};

const parseDatabases = (options: readonly string[]): Readonly<Record<string, string>> => {
  if (options.length === 0) throw new ExplainedError('--database: name at least one service. See --help.');
  const entries = options.map(parseDatabase);
  const twice = entries.find(([name, url]) => entries.some((other) => other[0] === name && other[1] !== url));
  if (twice) throw new ExplainedError(`--database: ${twice[0]} has two URLs`);
  return Object.fromEntries(entries);
};

const parseDatabase = (option: string): readonly [name: string, url: string] => {
  const withCleanName = option.trim().replace(/^[^=]*/, code);
  const [, name, given = ''] = /^([a-z\d][\w-]{0,62})=\s*(postgres(?:ql)?:\/\/.+)$/i.exec(withCleanName) ?? [];
  const url = normalizeDatabaseUrl(given);
  if (name && URL.canParse(url)) return [name, url];
  throw new ExplainedError('--database: must be NAME=URL, for example billing=postgres://user:password@localhost:5432/billing');
};

const parsePort = (value: string): number => {
  if (/^\d{1,5}$/.test(value) && Number(value) <= 65_535) return Number(value);
  throw new ExplainedError(`--port: must be a port number from 0 to 65535, not "${value}"`);
};

/** Serves the console that `create` returns on this machine, until the process is asked to stop. */
export const openConsole = async (
  flags: ConsoleFlags,
  create: (options: ConsoleOptions) => OperationsConsole,
  stopping: AbortSignal,
): Promise<void> => {
  const databases = parseDatabases(flags.database ?? []);
  const urls = /^\s*(?:none|postgres)\s*$/i.test(flags.broker ?? '') ? undefined : parseBrokers(flags.broker);
  const namespace = checkNamespace(flags.namespace ?? defaultNamespace);
  const port = parsePort(flags.port);
  const log = createLogger('warn', { service: 'operations' });
  const userId = userInfo().username;
  const operations = create({
    databases,
    broker: urls ? new RabbitMqBroker(urls, namespace) : 'none',
    namespace,
    authenticate: () => ({ userId, roles: ['admin'] }),
    log,
    readOnly: flags.readOnly === true,
    pages: true,
  });
  const middleware = [onlyThisMachine, operations.middleware, toPages];
  const host = '127.0.0.1';
  await serve({ host, port, log, stopping, steps: [['operations', () => operations.close()]] }, (answerWith, listening) => {
    answerWith(createApp({ service: 'operations', log, ready: () => operations.ready(), metrics: false, middleware }));
    process.stdout.write(`The operations console is open on http://localhost:${listening}/ops\n`);
    // Not awaited, so that a database which does not answer cannot delay the start.
    void operations
      .checkServices()
      .then((warnings) => process.stderr.write(warnings.map((text) => `Warning: ${text}\n`).join('')));
    return Promise.resolve();
  });
};

/** Pages of other sites must not reach the console by a name that resolves to this machine. */
const onlyThisMachine: AppMiddleware = (ctx, next) => {
  if (!isLoopback(ctx.get('Host'))) throw new HttpProblem(421, 'unknown_host', 'Use http://localhost.');
  ctx.set('Content-Security-Policy', "default-src 'self'; img-src 'self' data:; font-src 'self' data:; frame-ancestors 'none'");
  return next();
};

const toPages: AppMiddleware = (ctx, next) => (ctx.path === '/' ? ctx.redirect('/ops') : next());
