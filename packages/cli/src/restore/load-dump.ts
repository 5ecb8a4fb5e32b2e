// Chooses the entries of a backup that belong in the database, has pg_restore turn them into SQL, and has psql run that SQL.
import { mkdtemp, open, readFile, rm, writeFile } from 'node:fs/promises';
import { devNull, tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { CommandFailure, warn } from '@ordermill/console/cli';
import pg from 'pg';
import { runClient } from '../client-programs.js';
import { query, withClient } from '../shop-databases.js';
import { type Backup, isSchema, readDump, type Target } from './backup-file.js';
import { inPlaceScript, intoEmptyScript } from './psql-scripts.js';

interface Load {
  readonly backup: Backup;
  readonly schemas: readonly string[];
  readonly shopId: string;
}

interface InPlace extends Load {
  /** The backup whose access rules are applied. */
  readonly rules: Backup;
  /** A trial is rolled back. */
  readonly isTrial: boolean;
}

/** Loads the backup without the `schemas`, and without the extensions that the role cannot create. */
export const loadIntoEmpty = async (target: Target, load: Load): Promise<void> => {
  const { backup, schemas } = load;
  for (const name of schemas.filter(backup.hasSchema))
    warn(target.terminal, `leaving out the schema ${name}, which another role already has in this database`);
  const skipped = await tryExtensions(target, backup);
  const entries = backup.entries.filter((entry) => !skipped.includes(entry));
  const selection = ['--no-comments', ...schemas.map((name) => `--exclude-schema=${name}`)];
  await runScript(target, intoEmptyScript, { ...load, rules: backup, isTrial: false }, selection, entries);
};

/** Replaces the contents of the `schemas`. Extensions stay as they are, and so do the rows of their tables. */
export const loadInPlace = async (target: Target, load: InPlace): Promise<void> => {
  // pg_restore compares the bytes of names, so it would not find this schema, and the script would leave it empty.
  const schema = load.schemas.find((name) => /\P{ASCII}/u.test(name));
  if (schema && [load.backup, load.rules].some(({ encoding }) => !['UTF8', 'SQL_ASCII'].includes(encoding)))
    throw new CommandFailure(`the schema ${schema} can be replaced only from a backup in UTF-8. Restore into an empty database`);
  const entries = load.backup.entries.filter((entry) => !findExtensionTable(entry, load.backup));
  const selection = load.schemas.map((name) => `--schema=${name}`);
  return runScript(target, inPlaceScript, load, selection, entries);
};

/** Creates the extensions in a transaction that never commits. Names and returns the entries that this role cannot restore. */
const tryExtensions = ({ url, terminal }: Target, backup: Backup): Promise<readonly string[]> =>
  withClient(url, async (client) => {
    const skipped: string[] = [];
    await client.query('begin; create schema ordermill_trial; set local search_path = ordermill_trial');
    for (const entry of backup.entries) {
      const [, name] = /^[\d; ]+EXTENSION - (\S+)/.exec(entry) ?? [];
      if (name === undefined) continue;
      await client
        .query(`savepoint trial; create extension if not exists ${pg.escapeIdentifier(name)} cascade`)
        .catch(async (error: unknown) => {
          await client.query('rollback to trial');
          warn(
            terminal,
            `leaving out the extension ${name} (${(error as Error).message}). If the backup needs it, have your host install it`,
          );
          skipped.push(entry);
        });
    }
    const writable = `select from pg_class where relname = $1 and has_table_privilege(oid, 'update')`;
    for (const entry of backup.entries) {
      const table = findExtensionTable(entry, backup);
      if (table === undefined || (await client.query(writable, [table])).rowCount) continue;
      warn(terminal, `leaving out the rows of ${table}, which belongs to an extension that this role cannot write to`);
      skipped.push(entry);
    }
    await client.query('rollback');
    return skipped;
  });

/** If the entry has the data of a table or sequence that the backup does not create, such as spatial_ref_sys of PostGIS, returns its name. */
const findExtensionTable = (entry: string, { entries }: Backup): string | undefined => {
  const [, type, rest = ''] = /^[\d; ]+(TABLE|SEQUENCE) (?:DATA|SET) (.*)/.exec(entry) ?? [];
  if (type === undefined || entries.some((other) => other.endsWith(` ${type} ${rest}`))) return undefined;
  return rest.split(' ')[1];
};

/** The scripts apply these after the data, from the access rules. */
const ruleEntry = /^[\d; ]+(?:ROW SECURITY|POLICY|PUBLICATION|EVENT TRIGGER) /;

const runScript = async (
  target: Target,
  script: string,
  load: InPlace,
  selection: readonly string[],
  entries: readonly string[],
): Promise<void> => {
  const { backup, rules, schemas } = load;
  const present = await query<{ name: string }>(target.url, 'select nspname as name from pg_namespace');
  const isPresent = (entry: string): boolean => present.some(({ name }) => isSchema(entry, name));
  const folder = await mkdtemp(join(tmpdir(), 'ordermill-restore-'));

  /** Resolves with the path of a file that has the SQL of these entries. */
  const extract = async (name: string, from: Backup, list: readonly string[], options: readonly string[]): Promise<string> => {
    const file = join(folder, `${name}.sql`);
    await writeFile(`${file}.list`, list.join('\n'));
    await readDump(target, from.file, ['--no-owner', ...options, `--use-list=${file}.list`, `--file=${file}`]);
    return file;
  };
  const contents = entries.filter((entry) => !ruleEntry.test(entry) && !isPresent(entry));
  const extractSection = (name: string): Promise<string> =>
    extract(name, backup, contents, [...selection, `--section=${name}`, '--no-acl', '--single-transaction']).then(adaptToScript);
  try {
    const isInPlace = script === inPlaceScript;
    // With --schema, pg_restore leaves out the privileges on the schema itself, which a schema needs if the script creates it.
    const ofNewSchemas = rules.entries.filter(
      (entry) => isInPlace && !isPresent(entry) && schemas.some((name) => isSchema(entry, name)),
    );
    const variables = {
      pre_data: await extractSection('pre-data').then(editSql),
      data: await extractSection('data'),
      post_data: await extractSection('post-data'),
      rules: await extract('rules', rules, rules.entries, [...selection, '--schema-only']).then(editSql),
      schema_rules: await extract('schema-rules', rules, ofNewSchemas, []).then(editSql),
      rules_encoding: rules.encoding,
      marker: basename(folder),
      schemas: formatArray(schemas),
      schemas_in_dump: formatArray(schemas.filter(backup.hasSchema)),
      shop_schema: backup.schema,
      shop_id: load.shopId,
      is_in_place: isInPlace,
      is_trial: load.isTrial,
      rules_are_from_dump: backup === rules,
      ON_ERROR_STOP: 1,
    };
    const settings = Object.entries(variables).map(([name, value]) => `--set=${name}=${value}`);
    await writeFile(join(folder, 'restore.sql'), script);
    const options = ['--no-psqlrc', '--quiet', `--output=${devNull}`, ...settings, `--file=${join(folder, 'restore.sql')}`];
    await runClient(target.psql, target.url, options, target.terminal);
  } finally {
    await rm(folder, { recursive: true });
  }
};

/** Marks the start of each entry with the folder's random name. Quoted text, such as a function's body, stays as it is. */
const editSql = async (file: string): Promise<string> => {
  const edit = (part: string): string =>
    // PostgreSQL 18.7 keeps `pg_attver` among a column's options, and refuses to set it. An earlier pg_dump writes it out all the same.
    part.startsWith('ALTER ')
      ? part.replace(/^.*\(pg_attver=\d+\);|pg_attver=\d+, |, pg_attver=\d+/, '')
      : part.replace(/^-- (?=Name: |PostgreSQL database dump complete)/, `-- ${basename(dirname(file))} `);
  const parts = /^--.*|^ALTER .* SET \(.*\);$|'[^']*'|"[^"]*"|(\$\w*\$)[^]*?\1/gm;
  // Latin-1 keeps the bytes of any encoding.
  await writeFile(file, (await readFile(file, 'latin1')).replaceAll(parts, edit), 'latin1');
  return file;
};

const formatArray = (names: readonly string[]): string => `{${names.map((name) => JSON.stringify(name)).join(',')}}`;

/**
 * Comments out the statements with which pg_restore empties the search_path, and begins and commits its transaction. Without
 * --single-transaction, it would commit in the middle, after the large objects. The file can be huge, so only its ends are read.
 */
const adaptToScript = async (file: string): Promise<string> => {
  const handle = await open(file, 'r+');
  try {
    const tailStart = Math.max(0, (await handle.stat()).size - 1024);
    const { buffer: head } = await handle.read({ position: 0 });
    const { buffer: tail } = await handle.read({ position: tailStart });
    await handle.write('--', head.indexOf('BEGIN;'));
    await handle.write('--', head.indexOf("SELECT pg_catalog.set_config('search_path'"));
    await handle.write('--', tailStart + tail.lastIndexOf('COMMIT;'));
  } finally {
    await handle.close();
  }
  return file;
};
