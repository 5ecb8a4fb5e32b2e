import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { archiveName, recordsDirectory, releasesWith, repository } from '@ordermill/testbed';
import { listDatabases, withDatabase } from '../support/postgres.js';

/** The only release whose instances may run beside this version. Those of older releases stop before the update. */
export const previousRelease = releasesWith('usage.txt').at(-1) ?? '';

/** The releases before `previousRelease`, oldest first. */
export const olderReleases = releasesWith(archiveName).filter((release) => release !== previousRelease);

export const releasesSince = (first: string): readonly string[] => {
  const releases = releasesWith(archiveName);
  return releases.slice(releases.indexOf(first));
};

export interface ServerUrls {
  readonly databaseUrl: string;
  /** Without RabbitMQ, all unfinished work is in PostgreSQL. */
  readonly brokerUrl?: string | undefined;
}

/** Unfinished work that a release leaves for this version. */
export interface Scenario<Notes> {
  /** The name of its dumps. */
  readonly name: string;
  readonly releases: readonly string[];
  /** Runs a release on empty servers, and stops it. Resolves with what the test needs to know, such as ids, as plain JSON. */
  readonly leave: (release: string, servers: ServerUrls) => Promise<Notes>;
}

/** The first line of a dump. */
interface Header<Notes> {
  readonly writtenAtMs: number;
  readonly lastTransactionId: number;
  readonly notes: Notes;
}

export const dumpPath = ({ name }: Scenario<unknown>, release: string): string =>
  join(recordsDirectory, release, 'dumps', `${name}.sql.gz`);

/**
 * Fills empty servers with what a release has left. The release itself runs only to leave messages in RabbitMQ, or if it is so new that it
 * has no dump yet.
 */
export const inherit = async <Notes>(scenario: Scenario<Notes>, release: string, servers: ServerUrls): Promise<Notes> => {
  if (servers.brokerUrl !== undefined) return scenario.leave(release, servers);
  const path = dumpPath(scenario, release);
  if (existsSync(path)) return restoreDump(gunzipSync(await readFile(path)).toString(), servers.databaseUrl) as Promise<Notes>;
  if (release === previousRelease) return scenario.leave(release, servers);
  throw new Error(`${path} is missing. See tools/releases/README.md#dumps-of-releases.`);
};

/** How long ago the release seems to have stopped. Its leases have expired by then, but no retention or payment period has. */
const downtimeMs = 10_000;

const restoreDump = async (dump: string, serverUrl: string): Promise<unknown> => {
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
  return parseHeader(recent).notes;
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

/** Runs a release on an empty server, and saves all databases. Needs the `pg_dump` of the server's version on the PATH. */
export const writeDump = async (scenario: Scenario<unknown>, release: string, databaseUrl: string): Promise<void> => {
  const notes = await scenario.leave(release, { databaseUrl });
  const { rows } = await withDatabase(databaseUrl, 'postgres', (client) =>
    client.query<{ id: string }>('select pg_current_xact_id() as id'),
  );
  const header: Header<unknown> = { writtenAtMs: Date.now(), lastTransactionId: Number(rows[0]?.id), notes };
  const sections = (await listDatabases(databaseUrl)).map((name) => `\\connect ${name}\n${dumpDatabase(databaseUrl, name)}`);
  const path = dumpPath(scenario, release);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, gzipSync(`-- ${JSON.stringify(header)}\n${sections.join('')}`, { level: 9 }));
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
  // The stacks of dead letters name the folder of this checkout.
  return sql.replaceAll(repository, '/').replaceAll(headings, '\n').replaceAll(unportable, '');
};
