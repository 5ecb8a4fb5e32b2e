import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { devNull, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { CommandFailure, confirm, type Terminal, warn } from '@ordermill/console/cli';
import { databaseNameOf, quoteForShell } from '@ordermill/service-kit/internal';
import { findClient, runClient } from '../client-programs.js';
import { dumpDatabase, poolerRefusal } from '../commands/backup.js';
import { inspectDumpSource, inspectServer, query, readServerUrl } from '../shop-databases.js';
import { buildReplaceScript } from './replace-script.js';

export interface RestoreOptions extends Readonly<Partial<Record<'inPlace' | 'undo' | 'yes' | 'direct', boolean>>> {
  readonly schema?: readonly string[];
}

interface Shop {
  readonly prefix: string;
  readonly schema: string;
  /** The id of the table eventing.shared_shop. A restore creates that table again, so the id shows whether it has committed. */
  readonly tableId?: string;
}

interface Restore extends RestoreOptions {
  readonly file: string;
  readonly url: string;
  readonly version: number;
  readonly pgRestore: string;
  readonly terminal: Terminal;
}

/** A failure after which the database may hold the backup. */
class MayHaveChanged extends CommandFailure {}

const guide = 'docs/guides/operating/back-up-and-restore.md';

export const restore = async (path: string, options: RestoreOptions, terminal: Terminal): Promise<void> => {
  try {
    const file = resolve(path);
    if ((await stat(file)).isDirectory())
      throw new CommandFailure(`${file} is a directory. To restore a whole server, follow ${guide}#separate-databases`);
    const url = readServerUrl(terminal.env);
    const { version, isDirect } = await inspectServer(url);
    if (!isDirect && !options.direct) throw new CommandFailure(poolerRefusal);
    const job = { ...options, file, url, version, terminal, pgRestore: await findClient('pg_restore', version, terminal) };
    await (options.inPlace ? restoreInPlace(job) : restoreIntoEmpty(job));
  } catch (cause) {
    const reason = terminal.interrupted.aborted ? 'the command was interrupted' : (cause as Error).message;
    const message = cause instanceof MayHaveChanged ? cause.message : `Nothing was changed: ${reason}`;
    // The caller prints no error after an interrupt.
    if (terminal.interrupted.aborted) warn(terminal, message);
    throw new CommandFailure(message, { cause });
  }
  const next = terminal.env['AMQP_URL']
    ? `Before you start the shop, switch to empty queues: ${guide}#with-rabbitmq`
    : `If the shop uses no RabbitMQ, start it now, and settle what happened after the backup: ${guide}#restore`;
  terminal.stdout.write(`ordermill: the backup is restored. ${next}\n`);
};

const restoreIntoEmpty = async (job: Restore): Promise<void> => {
  const { file, url, pgRestore, terminal } = job;
  const { prefix } = await readShopOfBackup(job);
  if (databaseNameOf('', terminal.env) !== `${prefix}_`)
    throw new CommandFailure(
      `${file} is the backup of the shop "${prefix}". If you mean that shop, set DATABASE_PREFIX=${prefix}`,
    );
  if ((await query(url, `select from pg_namespace where nspname = 'eventing'`)).length > 0)
    throw new CommandFailure('the database in DATABASE_URL already holds a shop. Name an empty one, or add --in-place');
  const options = ['--no-owner', '--no-acl', '--no-comments', '--single-transaction', file];
  await runClient(pgRestore, url, options, terminal).catch((error: unknown) => explainOutcome(error, url, undefined));
};

const restoreInPlace = async (job: Restore): Promise<void> => {
  const { file, url, version, terminal } = job;
  const psql = await findClient('psql', version, terminal);
  const { prefix, schema } = await readShopOfBackup(job);
  const shop = await readShop(url);
  if (!shop) throw new CommandFailure('the database in DATABASE_URL holds no shop with DATABASE_LAYOUT=shared');
  if (prefix !== shop.prefix || schema !== shop.schema)
    throw new CommandFailure(
      `${file} is not the backup of the shop "${shop.prefix}" in the schema ${shop.schema}, but of "${prefix}" in ${schema}`,
    );
  await refuseRunningShop(url);
  const schemas = ['eventing', schema, ...(job.schema ?? [])];
  for (const name of schemas)
    if ((await query(url, 'select from pg_namespace where nspname = $1', [name])).length === 0)
      throw new CommandFailure(`the database has no schema "${name}"`);
  const { host, pathname } = new URL(url);
  const question = `Replace everything in the schemas ${schemas.join(', ')} of ${host}${pathname} with ${file}?`;
  if (!job.yes && !(await confirm(terminal, question))) throw new CommandFailure('the restore was not confirmed');

  const presentDump = join(dirname(file), `before-restore-${new Date().toISOString().replaceAll(':', '-')}.dump`);
  if (existsSync(presentDump)) throw new CommandFailure(`${presentDump} already exists`);
  await dumpDatabase(url, await inspectDumpSource(url), presentDump, terminal);
  warn(
    terminal,
    `the present state is saved in ${presentDump}. Restoring, which first waits for the database's open transactions`,
  );

  const inSchemas = { ...job, psql, schemas };
  await replaceSchemas(inSchemas, { dump: presentDump, rules: presentDump, isTrial: true }).catch((cause: unknown) => {
    throw new CommandFailure(
      `the trial restore of ${presentDump} failed, so there would be no undo: ${(cause as Error).message}`,
    );
  });
  await refuseRunningShop(url);
  // This comes first, because a restore that is cut off may still commit.
  const flags = [...(job.direct ? ['--direct'] : []), ...(job.schema ?? []).map((name) => `--schema=${name}`)];
  const undo = ['ordermill', 'restore', presentDump, '--undo', ...flags].map(quoteForShell).join(' ');
  terminal.stdout.write(`ordermill: to undo the restore, run:\n  ${undo}\n`);
  // The access rules come from the present state, so that a role that was shut out after the backup stays out. An undo takes
  // them from its file instead, because the restore has removed the rules of the objects that the backup lacked.
  const replacing = replaceSchemas(inSchemas, { dump: file, rules: job.undo ? file : presentDump, isTrial: false });
  await replacing.catch((error: unknown) => explainOutcome(error, url, shop.tableId));
};

/** Replaces the contents of the schemas with `dump`, and applies the access rules of the dump `rules`. A trial is rolled back. */
const replaceSchemas = async (
  job: Restore & { readonly psql: string; readonly schemas: readonly string[] },
  { dump, rules, isTrial }: { readonly dump: string; readonly rules: string; readonly isTrial: boolean },
): Promise<void> => {
  const folder = await mkdtemp(join(tmpdir(), 'ordermill-restore-'));
  const files = { list: join(folder, 'dump.list'), dump: join(folder, 'dump.sql'), rules: join(folder, 'rules.sql') };
  const script = join(folder, 'replace.sql');
  const selection = ['--no-owner', ...job.schemas.map((name) => `--schema=${name}`)];
  try {
    const entries = await readDump(job, dump, ['--list']);
    await writeFile(files.list, entries.replaceAll(/^[\d; ]+(?:ROW SECURITY|POLICY|PUBLICATION) .*$/gm, ''));
    await readDump(job, dump, [...selection, '--no-acl', `--use-list=${files.list}`, `--file=${files.dump}`]);
    await readDump(job, rules, [...selection, '--schema-only', `--file=${files.rules}`]);
    await writeFile(script, buildReplaceScript(isTrial ? 'rollback' : 'commit'));
    const variables = {
      ...files,
      schemas: JSON.stringify(job.schemas),
      is_trial: isTrial,
      rules_are_from_dump: dump === rules,
      ON_ERROR_STOP: 1,
    };
    const settings = Object.entries(variables).map(([name, value]) => `--set=${name}=${value}`);
    await runClient(
      job.psql,
      job.url,
      ['--no-psqlrc', '--quiet', `--output=${devNull}`, ...settings, `--file=${script}`],
      job.terminal,
    );
  } finally {
    await rm(folder, { recursive: true });
  }
};

/** Runs pg_restore without a database, and resolves with its output. */
const readDump = async ({ pgRestore, terminal }: Restore, dump: string, args: readonly string[]): Promise<string> => {
  const options = { env: terminal.env, signal: terminal.interrupted, maxBuffer: Infinity };
  const { stdout } = await promisify(execFile)(pgRestore, [...args, dump], options).catch((error: unknown) => {
    const { stderr = String(error) } = error as { readonly stderr?: string };
    throw new CommandFailure(
      `${dump} is cut short, is no backup, or was written by a pg_dump that is newer than the server: ${stderr.trim()}`,
    );
  });
  return stdout;
};

/** Reads the whole file first, because a backup that is cut short still has its list of contents. */
const readShopOfBackup = async (job: Restore): Promise<Shop> => {
  await readDump(job, job.file, [`--file=${devNull}`]);
  const table = await readDump(job, job.file, ['--data-only', '--schema=eventing', '--table=shared_shop', '--file=-']);
  const [, prefix, schema] = /^COPY .*\n(.*)\t(.*)$/m.exec(table) ?? [];
  if (prefix !== undefined && schema !== undefined) return { prefix, schema };
  throw new CommandFailure(`${job.file} is not the backup of a shop in one database. See ${guide}#separate-databases`);
};

/** Reads the shop's record. This blocks while the server still runs a restore in place, which has locked the table. */
const readShop = async (url: string): Promise<Shop | undefined> => {
  if (!(await hasTable(url, 'eventing.shared_shop'))) return undefined;
  const [shop] = await query<Shop>(url, 'select prefix, schema, tableoid::text as "tableId" from eventing.shared_shop');
  return shop;
};

const hasTable = async (url: string, name: string): Promise<boolean> =>
  (await query(url, 'select where to_regclass($1) is not null', [name])).length > 0;

/** A recent heartbeat alone proves nothing, because it may have come back with a backup. A running instance is also connected. */
const refuseRunningShop = async (url: string): Promise<void> => {
  if (!(await hasTable(url, 'eventing.instances'))) return;
  const running = await query<{ service: string }>(
    url,
    `select distinct service from eventing.instances where seen_at > now() - interval '30 seconds'
       and exists (select from pg_stat_activity where datname = current_database() and usename is not null and pid <> pg_backend_pid())`,
  );
  if (running.length === 0) return;
  const services = running.map(({ service }) => service).join(', ');
  throw new CommandFailure(
    `the shop is running (${services}). Stop all its instances. One that was killed appears to run for 30 more seconds`,
  );
};

/** A program that was interrupted or has lost its connection may have committed just before, so this asks the database. */
const explainOutcome = async (error: unknown, url: string, idBefore: string | undefined): Promise<never> => {
  const readTableId = async (): Promise<string | undefined> => {
    // A restore into an empty database locks nothing that a reader could wait for.
    const writing = 'select from pg_stat_activity where datname = current_database() and backend_xid is not null';
    if (idBefore === undefined && (await query(url, writing)).length > 0) throw new Error('a transaction is still open');
    return (await readShop(url))?.tableId;
  };
  const id = await readTableId().catch(() => {
    throw new MayHaveChanged(
      'The restore was cut off, so the database will hold either its old state or the whole backup. When it is idle, it is unchanged if ' +
        `"select tableoid from eventing.shared_shop" ${idBefore ? `still gives ${idBefore}` : 'finds no such table'}.`,
    );
  });
  if (id === idBefore) throw error;
  throw new MayHaveChanged(
    'The command was cut off, but the database holds the backup, unless another restore ran at the same time.',
  );
};
