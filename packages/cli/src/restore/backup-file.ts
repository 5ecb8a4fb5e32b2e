import { execFile } from 'node:child_process';
import { devNull } from 'node:os';
import { promisify } from 'node:util';
import { CommandFailure, type Terminal } from '@ordermill/console/cli';

export const guide = 'docs/guides/operating/back-up-and-restore.md';

/** The database to restore into, and the client programs for its version. */
export interface Target {
  readonly url: string;
  readonly pgRestore: string;
  readonly psql: string;
  readonly terminal: Terminal;
}

export interface Backup {
  readonly file: string;
  readonly prefix: string;
  readonly schema: string;
  readonly encoding: string;
  /** The shop's random id, or an empty string if the shop has not yet run with a release that assigns one. */
  readonly id: string;
  /** The services' tables, as eventing.name_owners records them. */
  readonly tables: readonly string[];
  /** The lines of `pg_restore --list`, such as `218; 1259 16386 TABLE public orders shop`. */
  readonly entries: readonly string[];
  readonly hasSchema: (name: string) => boolean;
}

/** Reads the whole file first, because a backup that is cut short still has its list of contents. */
export const readBackup = async (target: Target, file: string): Promise<Backup> => {
  await readDump(target, file, [`--file=${devNull}`]);
  const readTable = (name: string) => readDump(target, file, ['--schema=eventing', `--table=${name}`, '--file=-']);
  const record = await readTable('shared_shop');
  const [, prefix, schema] = /^COPY .*\n(.*)\t(.*)$/m.exec(record) ?? [];
  if (prefix === undefined || schema === undefined)
    throw new CommandFailure(`${file} is not the backup of a shop in one database. See ${guide}#separate-databases`);
  const [, id = ''] = /^COMMENT ON TABLE .* IS '(.*)';$/m.exec(record) ?? [];
  const [, encoding = ''] = /^SET client_encoding = '(.*)';$/m.exec(record) ?? [];
  const tables = (await readTable('name_owners')).match(/(?<=^table\t)[^\t\n]+/gm) ?? [];
  const entries = (await readDump(target, file, ['--list'])).split('\n');
  // pg_dump assumes that every database has the schema public.
  const hasSchema = (name: string): boolean => name === 'public' || entries.some((entry) => isSchema(entry, name));
  return { file, prefix, schema, encoding, id, tables, entries, hasSchema };
};

/** Whether the entry creates this schema, or has its privileges. */
export const isSchema = (entry: string, name: string): boolean =>
  [`SCHEMA - ${name}`, `ACL - SCHEMA ${name}`, `ACL - SCHEMA "${name}"`].some((words) => entry.includes(` ${words} `));

/** Runs pg_restore without a database, and resolves with its output. */
export const readDump = async ({ pgRestore, terminal }: Target, dump: string, args: readonly string[]): Promise<string> => {
  const options = { env: terminal.env, signal: terminal.interrupted, maxBuffer: Infinity };
  const { stdout } = await promisify(execFile)(pgRestore, [...args, dump], options).catch((error: unknown) => {
    const { stderr = String(error) } = error as { readonly stderr?: string };
    throw new CommandFailure(
      `${dump} is cut short, is no backup, or was written by a pg_dump that is newer than the server: ${stderr.trim()}`,
    );
  });
  return stdout;
};
