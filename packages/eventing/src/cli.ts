#!/usr/bin/env node
import { parseArgs } from 'node:util';
import { type DatabaseClient, limitIdleTime, messageOf } from './core/database-client.js';
import { isError } from './core/realms.js';
import { removeConsumer } from './features.js';
import { eraseEvents } from './features/jobs/erase.js';
import { discardRefusedEvent, listRefusedEvents } from './outbox/refused-events.js';
import { republish, servicesIn } from './outbox/republish.js';
import { migrateDatabase } from './postgres/migrate.js';
import { checkSchema } from './postgres/schema-damage.js';
import { explainMissingSchema } from './postgres/schema-errors.js';
import { readSchemaVersion, schemaVersions, statementsAfter } from './postgres/schema.js';
import { followReplay, hasInstance, planReplay, type ReplayOptions } from './features/replays/replay.js';
import { cancelReplay, listReplays, type Replay, type ReplayPlan, storeReplay } from './features/replays/replay-rows.js';
import { listConsumers } from './runtime/subscriptions.js';
import { brokerUrlsOf } from './runtime/options.js';
import { createKnownQueues } from './transports/rabbitmq/known-queues.js';
import { parseBrokerUrls } from './transports/rabbitmq/urls.js';

const help = `Manages the schema "eventing" of a service that uses @ordermill/eventing.

Usage: npx @ordermill/eventing <command> [options]

Commands
  migrate        brings the schema to the newest version, and restores missing functions and triggers
  status         prints the version of the schema; exits with 1 when it is behind or damaged
  sql            prints the SQL of the schema, for a migration tool of your own
  create-queues  creates the queues of this database's consumers on the RabbitMQ at AMQP_URL, so that they miss no event after a restore
  republish      publishes events again, after a restore or when they reached no queue; consumers skip those that they have handled
  republish --to CONSUMER --type TYPE
                 a replay: sends events of these types to one consumer only, and shows the progress
  replays        lists the last 100 replays
  replays stop ID
                 stops a replay; the consumer still handles the events that were sent
  refused        lists events that the broker refuses, the oldest 100 of each service
  discard        drops a refused event, so that later events of its subject can be published
  consumers      lists the consumers that have a queue in this database, with their patterns and backlog
  consumers remove NAME
                 ends the subscription of the consumer SERVICE or SERVICE.NAME; refuses while events are waiting
  erase          deletes what --service has stored about the events of --subject or --extension; exits with 1 while some are still in use

Options
  --url URL      PostgreSQL database of the service, default: DATABASE_URL
  --from N       with sql: only the statements after schema version N, default 0
  --since TIME   with republish: the time of the first event, for example 2026-11-30T02:00Z
  --to CONSUMER  with republish: SERVICE or SERVICE.NAME
  --type TYPE    with republish --to: a type or a pattern; can be repeated
  --service NAME with republish, replays, refused and discard: only this service, default: all in the database
  --subject S    with erase: the subject of the events
  --extension NAME=VALUE
                 with erase: an extension of the events, such as tenant=acme; a value like 7 or true also matches that number or boolean
  --id ID        with discard: the id of the event
  --pattern P    with consumers remove: only this pattern
  --force        with consumers remove: even if events or sagas remain; without --pattern they are deleted
                 with republish --to: even if inbox records have expired, so events may take effect twice;
                 events whose dead letters were discarded are handled too
  -h, --help     prints this help

All commands except sql need the npm package "pg".`;

const newest = schemaVersions.length;
/** One day less than the default retention of inbox records. */
const longestRepublishedDays = 29;
/** `--since` may be this far in the future, because it may come from another machine's clock. */
const clockDifferenceMs = 60_000;
const noService = 'No service has published from this database.';

/** Runs `work` on a connection of the npm package `pg`, then closes it. */
const withDatabase = async <Result>(
  url: string | undefined,
  work: (database: DatabaseClient) => Promise<Result>,
): Promise<Result> => {
  if (!url) throw new Error('No database: set DATABASE_URL or pass --url');
  const [{ default: pg }, { fromPg }] = await Promise.all([import('pg'), import('./clients/pg.js')]).catch((error: unknown) => {
    throw new Error('The npm package "pg" is missing. Run: npm install pg', { cause: error });
  });
  const pool = new pg.Pool({ connectionString: url, connectionTimeoutMillis: 10_000 });
  try {
    return await work(fromPg(pool)).catch(explainMissingSchema);
  } finally {
    await pool.end();
  }
};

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

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Rejects when the schema is damaged. */
const checkedVersion = async (database: DatabaseClient): Promise<number> => {
  const version = await readSchemaVersion((statement) => database.query(statement));
  if (version >= newest) await checkSchema((statement) => database.query(statement), version);
  return version;
};

const printRefused = async (database: DatabaseClient, only: string | undefined): Promise<void> => {
  const services = await servicesIn(database, only);
  if (services.length === 0) print(noService);
  for (const service of services) {
    const events = await listRefusedEvents(database, service);
    if (events.length === 0) print(`${service}: no event is refused.`);
    for (const { id, type, subject, attempts, waiting, error } of events)
      print(`${service}: ${JSON.stringify({ id, type, subject, attempts, waiting, error })}`);
  }
};

const discard = async (database: DatabaseClient, only: string | undefined, id: string): Promise<void> => {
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
  throw new Error(`No refused event has the id "${id}". To list them, run: npx @ordermill/eventing refused`);
};

/** Resolves with the exit code. */
const createQueues = async (database: DatabaseClient): Promise<number> => {
  const broker = process.env['AMQP_URL'];
  if (!broker) throw new Error('No broker: set AMQP_URL');
  // The nodes of a cluster share their queues.
  const [url = broker] = parseBrokerUrls(broker);
  const faults: unknown[] = [];
  const queues = await createKnownQueues(database, url, (error) => faults.push(error));
  for (const fault of faults) process.stderr.write(`${messageOf(fault)}\n`);
  if (faults.length > 0) return 1;
  print(queues.length > 0 ? `These queues are ready: ${queues.join(', ')}.` : 'No consumer of this database has used RabbitMQ.');
  return 0;
};

interface EraseArguments {
  readonly service?: string | undefined;
  readonly subject?: string | undefined;
  readonly extension?: readonly string[] | undefined;
}

/** Resolves with the exit code. */
const erase = async (database: DatabaseClient, { service: only, subject, extension = [] }: EraseArguments): Promise<number> => {
  if (!only) throw new Error('Name the service whose data is to be erased, for example: --service billing');
  if (subject === undefined && extension.length === 0) throw new Error('Pass --subject or --extension to say what to erase');
  if (extension.length > 1) throw new Error('Pass --extension only once');
  const [, name, text = ''] = /^([^=]+)=(.*)$/s.exec(extension[0] ?? '') ?? [];
  if (extension.length > 0 && !name) throw new Error('--extension must be NAME=VALUE, for example tenant=acme');
  const urls = brokerUrlsOf({ broker: process.env['AMQP_URL'] });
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
const replayTo = async (database: DatabaseClient, only: string | undefined, options: ReplayOptions): Promise<void> => {
  const plans: ReplayPlan[] = [];
  for (const service of await servicesIn(database, only)) plans.push(await planReplay(database, { service }, options));
  if (plans.length === 0) print(noService);
  const [role] = await database.query<{ name: string }>({ text: 'select current_user::text as name' });
  const replays: Replay[] = [];
  for (const plan of plans) {
    if (plan.total > 0) replays.push(await storeReplay(database, plan, role?.name ?? ''));
    else printOutcome({ ...plan, sent: 0 });
  }
  for (const { id, service, to, total } of replays)
    print(`${service}: the replay ${id} sends ${eventsText(total)} to ${to}. It continues after this command ends.`);
  for (const replay of replays) {
    if (await hasInstance(database, replay.service)) await printProgress(database, replay);
    else printOutcome(replay, `it begins when an instance of ${replay.service} starts.`);
  }
};

const printProgress = async (database: DatabaseClient, first: Replay): Promise<void> => {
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
  printOutcome(replay);
};

/** Prints what a replay has sent, or `text` instead, and warns if retention has deleted some of its events. */
const printOutcome = (
  { service, to, sent, oldest, deletedUntil }: Pick<Replay, 'service' | 'to' | 'sent' | 'oldest' | 'deletedUntil'>,
  text?: string,
): void => {
  print(`${service}: ${text ?? `sent ${eventsText(sent)} to ${to}${oldest === null ? '' : `, the oldest from ${oldest}`}.`}`);
  if (deletedUntil !== null) print(`${service}: retention has deleted its events up to ${deletedUntil}. They are not sent.`);
};

const eventsText = (count: number): string => `${count} ${count === 1 ? 'event' : 'events'}`;

const run = async (): Promise<number> => {
  const { positionals, values } = parseArgs({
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
  const [command, ...others] = positionals;
  const { url = process.env['DATABASE_URL'], from } = values;
  if (values.help) {
    print(help);
    return 0;
  }
  if (command === 'consumers' && others[0] === 'remove') {
    const [, name, ...rest] = others;
    if (!name || rest.length > 0) throw new Error('Name one consumer, for example: consumers remove accounts.mail');
    const deleted = await withDatabase(url, (database) => removeConsumer(database, name, values));
    print(values.pattern ? `${name} no longer gets ${values.pattern}.` : `${name} is removed. Deleted events: ${deleted}.`);
    return 0;
  }
  if (command === 'replays' && others[0] === 'stop') {
    const [, id, ...rest] = others;
    if (!id || rest.length > 0) throw new Error('Name one replay by its id. To list them, run: npx @ordermill/eventing replays');
    const replay = await withDatabase(url, (database) => cancelReplay(database, id.trim()));
    if (!replay) throw new Error(`No replay with the id "${id}" is running or waiting`);
    print(`Stopped the replay to ${replay.to} after ${replay.sent} of ${eventsText(replay.total)}.`);
    return 0;
  }
  if (others.length > 0) throw new Error(`Unexpected argument "${others.join(' ')}"`);
  switch (command) {
    case 'migrate': {
      const version = await withDatabase(url, (database) => migrateDatabase(database).then(() => checkedVersion(database)));
      print(`The schema eventing has version ${version}.`);
      return 0;
    }
    case 'status': {
      const version = await withDatabase(url, checkedVersion);
      const isBehind = version < newest;
      print(
        `The schema eventing has version ${version}${isBehind ? `, ${newest} is needed. Run: npx @ordermill/eventing migrate` : '.'}`,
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
      return withDatabase(url, createQueues);
    case 'republish': {
      const since = parseSince(values.since);
      if (values.to !== undefined || values.type) {
        const { to, type, force } = values;
        if (to === undefined || !type)
          throw new Error('--to and --type belong together: name the consumer and the event types to send to it');
        const options = { to: to.trim(), since, types: type.map((one) => one.trim()), force };
        if (force)
          process.stderr.write(
            'With --force, old events may take effect twice, and events whose dead letters were discarded are handled too.\n',
          );
        await withDatabase(url, (database) => replayTo(database, values.service, options));
        return 0;
      }
      if (since.getTime() < Date.now() - longestRepublishedDays * 24 * 3_600_000)
        throw new Error(
          `--since can be ${longestRepublishedDays} days ago at most: services forget older events, and would handle them a second time`,
        );
      const services = await withDatabase(url, (database) => republish(database, since, values.service));
      if (services.length === 0) print(noService);
      for (const { service, events } of services) print(`${service}: ${eventsText(events)} will be published again.`);
      return 0;
    }
    case 'replays': {
      const replays = await withDatabase(url, (database) => listReplays(database, values.service, 100));
      if (replays.length === 0) print('There are no replays.');
      for (const { service, position: _position, last: _last, ...details } of replays)
        print(`${service}: ${JSON.stringify(details)}`);
      return 0;
    }
    case 'refused': {
      await withDatabase(url, (database) => printRefused(database, values.service));
      return 0;
    }
    case 'discard': {
      const id = values.id?.trim();
      if (!id) throw new Error('--id must be the id of a refused event');
      await withDatabase(url, (database) => discard(database, values.service, id));
      return 0;
    }
    case 'erase':
      return withDatabase(url, (database) => erase(database, values));
    case 'consumers': {
      const consumers = await withDatabase(url, listConsumers);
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

// A reader such as `head` closes the pipe early. The command still runs to its end, because it may be changing the database.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
});

try {
  process.exitCode = await run();
} catch (error) {
  process.stderr.write(`${isError(error) ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
