import { existsSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { CommandFailure, type Terminal } from '@ordermill/console/cli';
import type { Command } from 'commander';
import { findClient, runClient } from '../client-programs.js';
import type { DumpSource } from '../shop-databases.js';
import { withShopDatabases } from './eventing.js';

export const addBackupCommand = (program: Command, terminal: Terminal): void => {
  program
    .command('backup')
    .summary('Back up the running shop at DATABASE_URL.')
    .description(
      'Back up the running shop at DATABASE_URL: with DATABASE_LAYOUT=shared into a file with pg_dump, ' +
        'and otherwise the whole server into a directory with pg_basebackup.',
    )
    .argument('<path>', 'a file or directory that does not exist yet')
    .option('--direct', directHelp)
    .action((path: string, { direct = false }: { readonly direct?: boolean }) =>
      withShopDatabases(program, terminal, ({ withShopServer, sharesDatabase, inspectDumpSource, inspectServer }) =>
        withShopServer(terminal, async ({ url }) => {
          const target = resolve(path);
          if (existsSync(target)) throw new CommandFailure(`${target} already exists. Choose a new name`);

          if (sharesDatabase(terminal.env)) {
            const source = await inspectDumpSource(url).catch(explainNoBackup);
            if (!source.isDirect && !direct) throw new CommandFailure(poolerRefusal);
            await dumpDatabase(url, source, target, terminal).catch(explainNoBackup);
          } else {
            // A role for replication may have no access to any database.
            const server = await inspectServer(url).catch(() => undefined);
            await copyServer(url, server?.version, target, terminal).catch(explainNoBackup);
          }
          terminal.stdout.write(`ordermill: the backup in ${target} is complete\n`);
        }),
      ),
    );
};

const explainNoBackup = (error: unknown): never => {
  throw error instanceof CommandFailure ? new CommandFailure(`No backup was made: ${error.message}`) : error;
};

export const directHelp = 'accept a proxy that gives each client its own session; never use it with a transaction pooler';
export const poolerRefusal =
  'DATABASE_URL leads through a pooler or proxy. A transaction pooler would pass the empty search_path of pg_dump on to the shop, ' +
  "so set DATABASE_URL to your host's direct address for this command. If it already is, or the pooler is in session mode, add --direct";

// A backup gets its name when it is complete.
const copyServer = async (url: string, version: number | undefined, target: string, terminal: Terminal): Promise<void> => {
  const directory = `${target}.partial`;
  const options = [`--pgdata=${directory}`, '--checkpoint=fast', ...(terminal.stderr.isTTY ? ['--progress'] : [])];
  const program = version === undefined ? 'pg_basebackup' : await findClient('pg_basebackup', version, terminal);
  await runClient(program, url, options, terminal, '. For a shop in one database, set DATABASE_LAYOUT=shared');
  await rename(directory, target);
};

export const dumpDatabase = async (url: string, source: DumpSource, target: string, terminal: Terminal): Promise<void> => {
  const file = `${target}.partial`;
  const pgDump = await findClient('pg_dump', source.version, terminal);
  const options = ['--format=custom', `--file=${file}`];
  for (const schema of source.unreadableSchemas) {
    terminal.stderr.write(`ordermill: leaving out the schema ${schema}, which this role cannot read\n`);
    options.push(`--exclude-schema=${schema}`);
  }

  if (existsSync(file))
    throw new CommandFailure(
      `${file} exists, so another backup is running or was interrupted. If none is running, delete that file`,
    );
  // pg_dump keeps the mode of an existing file, but would create one that every user can read.
  await writeFile(file, '', { flag: 'wx', mode: 0o600 });
  try {
    await runClient(pgDump, url, options, terminal);
  } catch (error) {
    await rm(file);
    throw error;
  }
  await rename(file, target);
};
