// The commands of `npx @ordermill/eventing`. `ordermill eventing` runs the same commands on each of a shop's databases.
import { addAbortListener } from 'node:events';
import { parseArgs } from 'node:util';
import { translateTlsParameters } from './clients/pg-connection.js';
import { adviseCommand } from './core/advice.js';
import { type DatabaseClient, limitIdleTime, messageOf } from './core/database-client.js';
import { removeConsumer } from './features.js';
import { eraseEvents } from './features/jobs/erase.js';
import { discardRefusedEvent, listRefusedEvents } from './outbox/refused-events.js';
import { republish, servicesIn } from './outbox/republish.js';
import { migrateDatabase } from './postgres/migrate.js';
import { checkSchema } from './postgres/schema-damage.js';
import { explainMissingSchema } from './postgres/schema-errors.js';
import { minSchemaVersion, readSchemaVersion, schemaVersions, statementsAfter } from './postgres/schema.js';
import { followReplay, hasInstance, planReplay, type ReplayOptions } from './features/replays/replay.js';
import { cancelReplay, listReplays, type Replay, type ReplayPlan, storeReplay } from './features/replays/replay-rows.js';
import { listConsumers } from './runtime/subscriptions.js';
import { brokerUrlsOf } from './runtime/options.js';
import { createKnownQueues } from './transports/rabbitmq/known-queues.js';
import { parseBrokerUrls } from './transports/rabbitmq/urls.js';

const newest = schemaVersions.length;
/** One day less than the default retention of inbox records. */
const maxRepublishedDays = 29;
/** `--since` may be this far in the future, because it may come from another machine's clock. */
const clockDifferenceMs = 60_000;
const noService = 'No service has published from this database.';

type Print = (text: string) => void;

export interface CommandContext {
  /** Has DATABASE_URL and AMQP_URL. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly print: Print;
  readonly warn: Print;
  /** Interrupts the command. */
  readonly signal?: AbortSignal;
}

export type ParsedCommand = ReturnType<typeof parseCommand>;

/** Throws for an unknown option. */
export const parseCommand = (args: readonly string[]) =>
  parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      url: { type: 'string' },
      from: { type: 'string', default: '0' },
      since: { type: 'string' },
      service: { type: 'string' },
      to: { type: 'string' },
      type: { type: 'string', multiple: true },
      id: { type: 'string' },
      pattern: { type: 'string' },
      subject: { type: 'string' },
      extension: { type: 'string', multiple: true },
      force: { type: 'boolean' },
      help: { type: 'boolean', short: 'h' },
    },
  });

/** Resolves with the exit code, or rejects with an error whose message is for the user. */
export const runCommand = async ({ positionals, values }: ParsedCommand, context: CommandContext): Promise<number> => {
  const { env, print, warn, signal } = context;
  const [command, ...others] = positionals;
  const { url = env['DATABASE_URL'], from } = values;
  const server = { url, signal };
  if (command === 'consumers' && others[0] === 'remove') {
    const [, name, ...rest] = others;
    if (!name || rest.length > 0) throw new Error('Name one consumer, for example: consumers remove accounts.mail');
    const deleted = await withSchema(server, (database) => removeConsumer(database, name, values));
    print(values.pattern ? `${name} no longer gets ${values.pattern}.` : `${name} is removed. Deleted events: ${deleted}.`);
    return 0;
  }
  if (command === 'replays' && others[0] === 'stop') {
    const [, id, ...rest] = others;
    if (!id || rest.length > 0) throw new Error(`Name one replay by its id. To list them, run: ${adviseCommand('replays')}`);
    const replay = await withSchema(server, (database) => cancelReplay(database, id.trim()));
    if (!replay) throw new Error(`No replay with the id "${id}" is running or waiting`);
    print(`Stopped the replay to ${replay.to} after ${replay.sent} of ${eventsText(replay.total)}.`);
    return 0;
  }
  if (others.length > 0) throw new Error(`Unexpected argument "${others.join(' ')}"`);
  switch (command) {
    case 'migrate': {
      const version = await withDatabase(server, (database) => migrateDatabase(database).then(() => checkedVersion(database)));
      print(`The schema eventing has version ${version}.`);
      return 0;
    }
    case 'status': {
      const version = await withDatabase(server, checkedVersion);
      const isBehind = version < newest;
      print(
        `The schema eventing has version ${version}${isBehind ? `, ${newest} is needed. Run: ${adviseCommand('migrate')}` : '.'}`,
      );
      if (version === 0) print("If the service has already run, first check that the URL names the service's own database.");
      return isBehind ? 1 : 0;
    }
    case 'sql': {
      if (!/^\d+$/.test(from) || Number(from) > newest) throw new Error(`--from must be a number from 0 to ${newest}`);
      if (Number(from) < newest) print(`${statementsAfter(Number(from)).join(';\n\n')};`);
      return 0;
    }
    case 'create-queues':
      return withSchema(server, (database) => createQueues(database, context));
    case 'republish': {
      const since = parseSince(values.since);
      if (values.to !== undefined || values.type) {
        const { to, type, force } = values;
        if (to === undefined || !type)
          throw new Error('--to and --type belong together: name the consumer and the event types to send to it');
        const options = { to: to.trim(), since, types: type.map((one) => one.trim()), force };
        if (force)
          warn('With --force, old events may take effect twice, and events whose dead letters were discarded are handled too.');
        await withSchema(server, (database) => replayTo(database, values.service, options, print));
        return 0;
      }
      if (since.getTime() < Date.now() - maxRepublishedDays * 24 * 3_600_000)
        throw new Error(
          `--since can be ${maxRepublishedDays} days ago at most: services forget older events, and would handle them a second time`,
        );
      const services = await withSchema(server, (database) => republish(database, since, values.service));
      if (services.length === 0) print(noService);
      for (const { service, events } of services) print(`${service}: ${eventsText(events)} will be published again.`);
      return 0;
    }
    case 'replays': {
      const replays = await withSchema(server, (database) => listReplays(database, values.service, 100));
      if (replays.length === 0) print('There are no replays.');
      for (const { service, position: _position, last: _last, ...details } of replays)
        print(`${service}: ${JSON.stringify(details)}`);
      return 0;
    }
    case 'refused': {
      await withSchema(server, (database) => printRefused(database, values.service, print));
      return 0;
    }
    case 'discard': {
      const id = values.id?.trim();
      if (!id) throw new Error('--id must be the id of a refused event');
      await withSchema(server, (database) => discard(database, values.service, id, print));
      return 0;
    }
    case 'erase':
      return withSchema(server, (database) => erase(database, values, context));
    case 'consumers': {
      const consumers = await withSchema(server, listConsumers);
      if (consumers.length === 0)
        print("No consumer has a queue in this database. A service creates them when it starts, unless it has broker: 'memory'.");
      for (const { consumer, ...details } of consumers) print(`${consumer}: ${JSON.stringify(details)}`);
      return 0;
    }
    case undefined:
      throw new Error('No command given. See --help');
    default:
      throw new Error(`Unknown command "${command}". See --help`);
  }
};

/** Runs `work` on a connection of the npm package `pg`, then closes it. */
const withDatabase = async <Result>(
  { url, signal }: { readonly url: string | undefined; readonly signal: AbortSignal | undefined },
  work: (database: DatabaseClient) => Promise<Result>,
): Promise<Result> => {
  if (!url) throw new Error('No database: set DATABASE_URL or pass --url');
  const [{ default: pg }, { fromPg }] = await Promise.all([import('pg'), import('./clients/pg.js')]).catch((error: unknown) => {
    throw new Error('The npm package "pg" is missing. Run: npm install pg', { cause: error });
  });
  const pool = new pg.Pool({ connectionString: translateTlsParameters(url), connectionTimeoutMillis: 10_000 });
  if (signal) {
    // Closing the connections makes the running statement fail. The derived signal takes its listeners with it.
    const aborted = AbortSignal.any([signal]);
    pool.on('connect', (client) => addAbortListener(aborted, () => void client.end()));
  }
  try {
    return await work(fromPg(pool)).catch(explainMissingSchema);
  } finally {
    await pool.end();
  }
};

/** As `withDatabase`, but refuses a schema that is too old to be read, such as that of a restored backup. */
const withSchema: typeof withDatabase = (server, work) =>
  withDatabase(server, async (database) => {
    const version = await readSchemaVersion((statement) => database.query(statement));
    if (version > 0 && version < minSchemaVersion)
      throw new Error(
        `The schema eventing has version ${version}, and ${minSchemaVersion} or later is needed. Run: ${adviseCommand('migrate')}`,
      );
    return work(database);
  });

/** Whether a date begins with two numbers that could be day and month in either order, such as `3/4/2026`. */
const isAmbiguous = (date: string): boolean => {
  const match = /^\s*(\d\d?)[./-]\s*(\d\d?)\b/.exec(date);
  if (!match) return false;
  const first = Number(match[1]);
  const second = Number(match[2]);
  return first !== second && Math.max(first, second) <= 12;
};

const parseSince = (text: string | undefined): Date => {
  const since = new Date(text ?? '');
  if (Number.isNaN(since.getTime())) throw new Error('--since must be a time, for example 2026-11-30T02:00Z');
  if (isAmbiguous(text ?? ''))
    throw new Error('--since can begin with the day or with the month. Begin with the year, for example 2026-11-30T02:00Z');
  if (since.getTime() > Date.now() + clockDifferenceMs)
    throw new Error(`--since is in the future: ${since.toISOString()}. Check its date and its time zone`);
  return since;
};

/** Rejects when the schema is damaged. */
const checkedVersion = async (database: DatabaseClient): Promise<number> => {
  const version = await readSchemaVersion((statement) => database.query(statement));
  if (version >= newest) await checkSchema((statement) => database.query(statement), version);
  return version;
};

const printRefused = async (database: DatabaseClient, only: string | undefined, print: Print): Promise<void> => {
  const services = await servicesIn(database, only);
  if (services.length === 0) print(noService);
  for (const service of services) {
    const events = await listRefusedEvents(database, service);
    if (events.length === 0) print(`${service}: no event is refused.`);
    for (const { id, type, subject, attempts, waiting, error } of events)
      print(`${service}: ${JSON.stringify({ id, type, subject, attempts, waiting, error })}`);
  }
};

const discard = async (database: DatabaseClient, only: string | undefined, id: string, print: Print): Promise<void> => {
  for (const service of await servicesIn(database, only)) {
    const isDiscarded = await database.transaction(async (tx) => {
      await database.queryIn(tx, limitIdleTime);
      if (!(await discardRefusedEvent({ query: (statement) => database.queryIn(tx, statement) }, service, id))) return false;
      // Record the discard as the console does, so that journeys and erasure stop waiting for the event.
      await database.queryIn(tx, {
        text: `insert into eventing.operations (id, at, actor, action, letter_id, event_id)
               values (gen_random_uuid(), date_trunc('milliseconds', now()), current_user, 'discard', $1, $2)`,
        values: [`${service}.`, id],
      });
      return true;
    });
    if (isDiscarded) return print(`${service}: the event ${id} will not be published.`);
  }
  throw new Error(`No refused event has the id "${id}". To list them, run: ${adviseCommand('refused')}`);
};

/** Resolves with the exit code. */
const createQueues = async (database: DatabaseClient, { env, print, warn }: CommandContext): Promise<number> => {
  const broker = env['AMQP_URL'];
  if (!broker) throw new Error('No broker: set AMQP_URL');
  // The nodes of a cluster share their queues.
  const [url = broker] = parseBrokerUrls(broker);
  const faults: unknown[] = [];
  const queues = await createKnownQueues(database, url, (error) => faults.push(error));
  for (const fault of faults) warn(messageOf(fault));
  if (faults.length > 0) return 1;
  print(queues.length > 0 ? `These queues are ready: ${queues.join(', ')}.` : 'No consumer of this database has used RabbitMQ.');
  return 0;
};

/** Resolves with the exit code. */
const erase = async (
  database: DatabaseClient,
  { service: only, subject, extension = [] }: ParsedCommand['values'],
  { env, print }: CommandContext,
): Promise<number> => {
  if (!only) throw new Error('Name the service whose data is to be erased, for example: --service billing');
  if (subject === undefined && extension.length === 0) throw new Error('Pass --subject or --extension to say what to erase');
  if (extension.length > 1) throw new Error('Pass --extension only once');
  const [, name, text = ''] = /^([^=]+)=(.*)$/s.exec(extension[0] ?? '') ?? [];
  if (extension.length > 0 && !name) throw new Error('--extension must be NAME=VALUE, for example tenant=acme');
  const urls = brokerUrlsOf({ broker: env['AMQP_URL'] });
  const total = { deleted: 0, remaining: 0 };
  for (const service of await servicesIn(database, only)) {
    const filter = { subject, ...(name && { extensions: { [name]: text } }) };
    const { deleted, remaining } = await eraseEvents(database, service, filter, { urls });
    total.deleted += deleted;
    total.remaining += remaining;
  }
  print(
    `${only}: deleted rows: ${total.deleted}. Still in use: ${total.remaining}.${total.remaining > 0 ? ' Run this command again later.' : ''}`,
  );
  return total.remaining > 0 ? 1 : 0;
};

/** Replays the events of every service that has some. The instances of the service send them. */
const replayTo = async (
  database: DatabaseClient,
  only: string | undefined,
  options: ReplayOptions,
  print: Print,
): Promise<void> => {
  const plans: ReplayPlan[] = [];
  for (const service of await servicesIn(database, only)) plans.push(await planReplay(database, { service }, options));
  if (plans.length === 0) print(noService);
  const [role] = await database.query<{ name: string }>({ text: 'select current_user::text as name' });
  const replays: Replay[] = [];
  for (const plan of plans) {
    if (plan.total > 0) replays.push(await storeReplay(database, plan, role?.name ?? ''));
    else printOutcome({ ...plan, sent: 0 }, print);
  }
  for (const { id, service, to, total } of replays)
    print(`${service}: the replay ${id} sends ${eventsText(total)} to ${to}. It continues after this command ends.`);
  for (const replay of replays) {
    if (await hasInstance(database, replay.service)) await printProgress(database, replay, print);
    else printOutcome(replay, print, `it begins when an instance of ${replay.service} starts.`);
  }
};

const printProgress = async (database: DatabaseClient, first: Replay, print: Print): Promise<void> => {
  let shown = { line: '', at: -Infinity };
  const replay = await followReplay(database, first, ({ service, sent, total, error }, failure) => {
    if (failure !== undefined) throw new Error(`The replay continues, but its progress cannot be read: ${messageOf(failure)}`);
    const line = `${service}: ${sent} of ${eventsText(total)} sent. ${error ?? ''}`.trim();
    if (line === shown.line || performance.now() - shown.at < 1_000) return;
    shown = { line, at: performance.now() };
    print(line);
  });
  const sent = `${replay.sent} of ${eventsText(replay.total)}`;
  if (replay.status === 'failed') throw new Error(`The replay failed after ${sent}: ${replay.error}`);
  if (replay.status === 'cancelled') throw new Error(`The replay was stopped after ${sent}`);
  printOutcome(replay, print);
};

/** Prints what a replay has sent, or `text` instead, and warns if retention has deleted some of its events. */
const printOutcome = (
  { service, to, sent, oldest, deletedUntil }: Pick<Replay, 'service' | 'to' | 'sent' | 'oldest' | 'deletedUntil'>,
  print: Print,
  text?: string,
): void => {
  print(`${service}: ${text ?? `sent ${eventsText(sent)} to ${to}${oldest === null ? '' : `, the oldest from ${oldest}`}.`}`);
  if (deletedUntil !== null) print(`${service}: retention has deleted its events up to ${deletedUntil}. They are not sent.`);
};

const eventsText = (count: number): string => `${count} ${count === 1 ? 'event' : 'events'}`;
