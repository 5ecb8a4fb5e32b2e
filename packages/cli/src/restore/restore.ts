import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CommandFailure, confirm, type Terminal, warn } from '@ordermill/console/cli';
import { databaseNameOf, quoteForShell } from '@ordermill/service-kit/internal';
import { findClient } from '../client-programs.js';
import { dumpDatabase, poolerRefusal } from '../commands/backup.js';
import { inspectDumpSource, inspectServer, query, withShopServer } from '../shop-databases.js';
import { type Backup, guide, readBackup, type Target } from './backup-file.js';
import { loadInPlace, loadIntoEmpty } from './load-dump.js';

export interface RestoreOptions extends Readonly<Partial<Record<'inPlace' | 'undo' | 'otherShop' | 'yes' | 'direct', boolean>>> {
  readonly schema?: readonly string[];
}

interface Shop extends Pick<Backup, 'prefix' | 'schema' | 'id'> {
  /** The id of the table eventing.shared_shop. A restore creates that table again, so the id shows whether it has committed. */
  readonly tableId: string;
}

type Restore = RestoreOptions & Target;

/** A failure after which the database may hold the backup. */
class MayHaveChanged extends CommandFailure {}

export const restore = (path: string, options: RestoreOptions, terminal: Terminal): Promise<void> =>
  withShopServer(terminal, async ({ url, discardQueues }) => {
    await restoreFile(resolve(path), url, options, terminal);
    await discardQueues?.();
    terminal.stdout.write(`ordermill: the backup is restored. ${describeNextStep(terminal, discardQueues !== undefined)}\n`);
  });

const restoreFile = async (file: string, url: string, options: RestoreOptions, terminal: Terminal): Promise<void> => {
  try {
    if ((await stat(file)).isDirectory())
      throw new CommandFailure(`${file} is a directory. To restore a whole server, follow ${guide}#separate-databases`);
    const { version, isDirect } = await inspectServer(url);
    if (!isDirect && !options.direct) throw new CommandFailure(poolerRefusal);
    const pgRestore = await findClient('pg_restore', version, terminal);
    const job = { ...options, url, terminal, pgRestore, psql: await findClient('psql', version, terminal) };
    const backup = await readBackup(job, file);
    await (options.inPlace ? restoreInPlace(job, backup) : restoreIntoEmpty(job, backup));
  } catch (cause) {
    const reason = terminal.interrupted.aborted ? 'the command was interrupted' : (cause as Error).message;
    const message = cause instanceof MayHaveChanged ? cause.message : `Nothing was changed: ${reason}`;
    // The caller prints no error after an interrupt.
    if (terminal.interrupted.aborted) warn(terminal, message);
    throw new CommandFailure(message, { cause });
  }
};

const describeNextStep = ({ env }: Terminal, hasPrivateBroker: boolean): string => {
  if (hasPrivateBroker) return `Start the shop, whose queues are now empty, and run restore-queues: ${guide}#a-development-shop`;
  if (env['AMQP_URL']) return `Before you start the shop, switch to empty queues: ${guide}#with-rabbitmq`;
  return `If the shop uses no RabbitMQ, start it now, and settle what happened after the backup: ${guide}#restore`;
};

const restoreIntoEmpty = async (job: Restore, backup: Backup): Promise<void> => {
  const { url, terminal } = job;
  const { file, prefix } = backup;
  if (databaseNameOf('', terminal.env) !== `${prefix}_`)
    throw new CommandFailure(
      `${file} is the backup of the shop "${prefix}". If you mean that shop, set DATABASE_PREFIX=${prefix}`,
    );
  if ((await query(url, `select from pg_namespace where nspname = 'eventing'`)).length > 0)
    throw new CommandFailure('the database in DATABASE_URL already holds a shop. Name an empty one, or add --in-place');
  const shopId = job.otherShop ? randomUUID() : backup.id;
  const loading = loadIntoEmpty(job, { backup, shopId, schemas: await listSchemasOfOthers(url, backup) });
  await loading.catch((error: unknown) => explainOutcome(error, url, undefined));
};

const restoreInPlace = async (job: Restore, backup: Backup): Promise<void> => {
  const { url, terminal } = job;
  const { file, prefix, schema } = backup;
  const shop = await readShop(url);
  if (!shop) throw new CommandFailure('the database in DATABASE_URL holds no shop with DATABASE_LAYOUT=shared');
  if (prefix !== shop.prefix || schema !== shop.schema)
    throw new CommandFailure(
      `${file} is not the backup of the shop "${shop.prefix}" in the schema ${shop.schema}, but of "${prefix}" in ${schema}`,
    );
  if (backup.id && backup.id !== shop.id && !job.otherShop)
    throw new CommandFailure(
      `${file} is the backup of another shop: its id is ${backup.id}, and this shop's is ${shop.id || 'not set'}. ` +
        "Check the file and the database. To replace this shop's data with the other shop's, add --other-shop",
    );
  await refuseRunningShop(url);
  const schemas = await listSchemasToReplace(job, backup);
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

  const present = await readBackup(job, presentDump);
  const load = { schemas, shopId: shop.id };
  await loadInPlace(job, { ...load, backup: present, rules: present, isTrial: true }).catch((cause: unknown) => {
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
  const replacing = loadInPlace(job, { ...load, backup, rules: job.undo ? backup : present, isTrial: false });
  await replacing.catch((error: unknown) => explainOutcome(error, url, shop.tableId));
};

/** The shop's own schemas, those that --schema names, and those in which a service has tables, now or in the backup. */
const listSchemasToReplace = async ({ url, terminal, schema: named = [] }: Restore, backup: Backup): Promise<string[]> => {
  const present = await query<{ name: string }>(url, 'select nspname as name from pg_namespace');
  const exists = (schema: string): boolean => backup.hasSchema(schema) || present.some(({ name }) => name === schema);
  const unknown = named.find((name) => !exists(name));
  if (unknown !== undefined) throw new CommandFailure(`the database has no schema "${unknown}"`);

  // A table outside the shop's schema is recorded as SCHEMA.TABLE, and both parts may contain dots.
  const recorded = await query<{ name: string }>(url, `select name from eventing.name_owners where kind = 'table'`);
  const tables = [...backup.tables, ...recorded.map(({ name }) => name)];
  const ofServices = new Set(tables.flatMap((table) => [...table.matchAll(/\./g)].map(({ index }) => table.slice(0, index))));
  // An entity may also map a table of the hosting provider.
  for (const name of await listSchemasOfOthers(url, backup))
    if (ofServices.delete(name) && !named.includes(name))
      warn(terminal, `leaving the schema ${name} as it is, because it belongs to another role`);
  return [...new Set(['eventing', backup.schema, ...[...ofServices].filter(exists), ...named])];
};

/** The schemas that another role owns and uses, and in which the shop's role has no table. Hosting providers create these. */
const listSchemasOfOthers = async (url: string, { schema }: Backup): Promise<string[]> => {
  const rows = await query<{ name: string }>(
    url,
    `select nspname as name from pg_namespace n,
       coalesce((select relowner from pg_class where oid = to_regclass('eventing.shared_shop')), quote_ident(current_user)::regrole) shop
     where nspname not in ('public', $1) and nspowner <> shop
       and exists (select from pg_depend where (refclassid, refobjid, deptype) = (n.tableoid, n.oid, 'n'))
       and not exists (select from pg_class where (relnamespace, relowner) = (n.oid, shop))`,
    [schema],
  );
  return rows.map(({ name }) => name);
};

/** Reads the shop's record. This blocks while the server still runs a restore in place, which has locked the table. */
const readShop = async (url: string): Promise<Shop | undefined> => {
  if ((await query(url, `select where to_regclass('eventing.shared_shop') is not null`)).length === 0) return undefined;
  const [shop] = await query<Shop>(
    url,
    `select prefix, schema, coalesce(obj_description(tableoid, 'pg_class'), '') as id, tableoid::text as "tableId" from eventing.shared_shop`,
  );
  return shop;
};

/**
 * An instance that hangs writes no heartbeats, so any session of the shop's role counts. Another role's session counts only if there is
 * also a recent heartbeat. A heartbeat alone is not enough, because it may have been restored from a backup.
 */
const refuseRunningShop = async (url: string, attempt = 1): Promise<void> => {
  const sessions = await query<{ pid: number }>(
    url,
    `select pid from pg_stat_activity join pg_roles on pg_roles.oid = usesysid, pg_class shop
     where shop.oid = 'eventing.shared_shop'::regclass and datname = current_database() and pid <> pg_backend_pid()
       and coalesce(backend_type, 'client backend') = 'client backend'
       and (usesysid = relowner or not rolsuper and pg_has_role(usesysid, relowner, 'member')
         or exists (select from eventing.instances where seen_at > now() - interval '30 seconds'))`,
  );
  if (sessions.length === 0) return;
  // The server lists a session for a moment after its client has left, so this waits five seconds, as DROP DATABASE does.
  if (attempt < 25) return sleep(200).then(() => refuseRunningShop(url, attempt + 1));
  throw new CommandFailure(
    'the shop still has sessions in the database. Stop all its instances, including any that hang. If only a pooler or a tool is left, ' +
      `run: select pg_terminate_backend(pid) from unnest(array[${sessions.map(({ pid }) => pid).join(', ')}]) pid`,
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
