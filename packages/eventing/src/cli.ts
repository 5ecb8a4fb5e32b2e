#!/usr/bin/env node
import { parseCommand, runCommand } from './commands.js';
import { isError } from './core/realms.js';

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

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const warn = (text: string): void => void process.stderr.write(`${text}\n`);

// A reader such as `head` closes the pipe early. The command still runs to its end, because it may be changing the database.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
});

try {
  const command = parseCommand(process.argv.slice(2));
  if (command.values.help) print(help);
  else process.exitCode = await runCommand(command, { env: process.env, print, warn });
} catch (error) {
  warn(isError(error) ? error.message : String(error));
  process.exitCode = 1;
}
