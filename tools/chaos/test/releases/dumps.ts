import { execFileSync } from 'node:child_process';
import {
  addFile,
  lastRelease,
  type PrivateRabbitmq,
  readRecord,
  recordsDirectory,
  releasesWith,
  repository,
} from '@ordermill/testbed';
import { listDatabases, withDatabase } from '../support/postgres.js';
import { type BrokerDump, restoreBrokerDump, takeBrokerDump } from './broker-dumps.js';

export interface ServerUrls {
  readonly databaseUrl: string;
  /** Without RabbitMQ, all unfinished work is in PostgreSQL. */
  readonly brokerUrl?: string | undefined;
}

/** Unfinished work that a release leaves for this version. */
export interface Scenario<Notes> {
  /** The name of its dumps. */
  readonly name: string;
  /**
   * Runs the last release on empty servers, and stops it. Resolves with what the test needs to know, such as ids, as plain JSON.
   * A scenario that only earlier releases could leave has just its dumps.
   */
  readonly leave?: (servers: ServerUrls) => Promise<Notes>;
}

/** The first line of a dump. */
interface Header<Notes> {
  readonly writtenAtMs: number;
  readonly lastTransactionId: number;
  readonly notes: Notes;
  readonly broker?: BrokerDump | undefined;
}

const dumpName = ({ name }: Scenario<unknown>, hasBroker: boolean): string => `dumps/${name}${hasBroker ? '-rabbitmq' : ''}.sql`;

/** The releases that have left this work, oldest first. */
export const releasesOf = (scenario: Scenario<unknown>): readonly string[] => [
  ...new Set([...releasesWith(dumpName(scenario, false)), ...(scenario.leave ? [lastRelease] : [])]),
];

export const hasDump = (scenario: Scenario<unknown>, release: string, hasBroker: boolean): boolean =>
  releasesWith(dumpName(scenario, hasBroker)).includes(release);

/** Fills empty servers with what a release has left. The last release runs itself if it is so new that it has no dump yet. */
export const inherit = <Notes>(scenario: Scenario<Notes>, release: string, servers: ServerUrls): Promise<Notes> => {
  const hasBroker = servers.brokerUrl !== undefined;
  if (scenario.leave && release === lastRelease && !hasDump(scenario, release, hasBroker)) return scenario.leave(servers);
  return restoreDump(readRecord(release, dumpName(scenario, hasBroker)), servers) as Promise<Notes>;
};

/** How long ago the release seems to have stopped. Its leases have expired by then, but no retention or payment period has. */
const downtimeMs = 10_000;

const restoreDump = async (dump: string, { databaseUrl: serverUrl, brokerUrl }: ServerUrls): Promise<unknown> => {
  const { writtenAtMs, lastTransactionId } = parseHeader(dump);
  const recent = moveTimes(dump, Date.now() - downtimeMs - writtenAtMs);
  // An update happens on the server that wrote the data, where new transactions have higher ids than all stored events and cursors.
  await withDatabase(serverUrl, 'postgres', (client) =>
    client.query(`do $$ begin while pg_current_xact_id() <= '${lastTransactionId}' loop commit; end loop; end $$`),
  );
  for (const section of recent.split(/^\\connect /m).slice(1)) {
    const name = section.slice(0, section.indexOf('\n'));
    if (name !== 'postgres') await withDatabase(serverUrl, 'postgres', (client) => client.query(`create database "${name}"`));
    await withDatabase(serverUrl, name, (client) => client.query(section.slice(name.length)));
  }
  const { notes, broker } = parseHeader(recent);
  if (broker && brokerUrl) await restoreBrokerDump(broker, brokerUrl);
  return notes;
};

const parseHeader = (dump: string) => JSON.parse(dump.slice('-- '.length, dump.indexOf('\n'))) as Header<unknown>;

/** Moves all times by the same whole seconds, in columns as well as in JSON and in stored messages, so that a dump never ages. */
const moveTimes = (dump: string, byMs: number): string =>
  dump
    .replaceAll(/(?<="timestamp":)\d{10}\b/g, (seconds) => String(Number(seconds) + Math.floor(byMs / 1_000)))
    .replaceAll(/(2\d{3}-\d\d-\d\d)([T ])(\d\d:\d\d:\d\d)/g, (_, date: string, separator: string, time: string) => {
      const moved = new Date(Date.parse(`${date}T${time}Z`) + byMs);
      return moved.toISOString().slice(0, 19).replace('T', separator);
    });

/** Runs the last release on empty servers, and saves what it leaves. Needs the `pg_dump` of the server's version on the PATH. */
export const writeDump = async (scenario: Scenario<unknown>, databaseUrl: string, rabbitmq?: PrivateRabbitmq): Promise<void> => {
  const notes = await scenario.leave?.({ databaseUrl, brokerUrl: rabbitmq?.url });
  const broker = rabbitmq && (await takeBrokerDump(rabbitmq));
  const { rows } = await withDatabase(databaseUrl, 'postgres', (client) =>
    client.query<{ id: string }>('select pg_current_xact_id() as id'),
  );
  const header: Header<unknown> = { writtenAtMs: Date.now(), lastTransactionId: Number(rows[0]?.id), notes, broker };
  const sections = (await listDatabases(databaseUrl)).map((name) => `\\connect ${name}\n${dumpDatabase(databaseUrl, name)}`);
  // The stacks of dead letters name the folder of this checkout.
  const dump = `-- ${JSON.stringify(header)}\n${sections.join('')}`.replaceAll(repository, '/');
  addFile(recordsDirectory, `${lastRelease}/${dumpName(scenario, rabbitmq !== undefined)}`, dump);
};

const dumpDatabase = (serverUrl: string, name: string): string => {
  const sql = execFileSync('pg_dump', ['--no-owner', '--rows-per-insert=1000', new URL(`/${name}`, serverUrl).href], {
    encoding: 'utf8',
    // `moveTimes` needs times in UTC, and bodies as text.
    env: { PATH: process.env['PATH'], PGTZ: 'UTC', PGOPTIONS: '-c bytea_output=escape' },
  });
  const headings = /\n*^--\n-- .*\n--\n+/gm;
  // Only psql understands the first two, and only PostgreSQL 17 and later the third.
  const unportable = /^(\\restrict|\\unrestrict|SET transaction_timeout) .*\n+/gm;
  return sql.replaceAll(headings, '\n').replaceAll(unportable, '');
};
