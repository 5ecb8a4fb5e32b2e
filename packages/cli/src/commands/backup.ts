import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { CommandFailure, type Terminal } from '@ordermill/console/cli';
import type { Command } from 'commander';
import { findPgDump } from '../find-pg-dump.js';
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
    .option('--direct', 'accept a proxy that gives each client its own session; never use it with a transaction pooler')
    .action((path: string, { direct = false }: { readonly direct?: boolean }) =>
      withShopDatabases(program, terminal, async ({ readServerUrl, sharesDatabase, inspectDumpSource }) => {
        const url = readServerUrl(terminal.env);
        const target = resolve(path);
        if (existsSync(target)) throw new CommandFailure(`${target} already exists. Choose a new name`);

        // The backup gets its name when it is complete.
        const partial = `${target}.partial`;
        if (sharesDatabase(terminal.env)) {
          const source = await inspectDumpSource(url);
          if (!source.isDirect && !direct) throw new CommandFailure(poolerRefusal);
          await dumpDatabase(url, source, partial, terminal);
        } else {
          await copyServer(url, partial, terminal);
        }
        await rename(partial, target);
        terminal.stdout.write(`ordermill: the backup in ${target} is complete\n`);
      }),
    );
};

const poolerRefusal =
  'DATABASE_URL leads through a pooler or proxy. A transaction pooler would pass the empty search_path of pg_dump on to the shop, ' +
  "so set DATABASE_URL to your host's direct address for this command. If it already is, or the pooler is in session mode, add --direct";

const copyServer = async (url: string, directory: string, terminal: Terminal): Promise<void> => {
  const options = [`--pgdata=${directory}`, '--checkpoint=fast', ...(terminal.stderr.isTTY ? ['--progress'] : [])];
  await runClient('pg_basebackup', url, options, terminal, '. For a shop in one database, set DATABASE_LAYOUT=shared');
};

const dumpDatabase = async (url: string, source: DumpSource, file: string, terminal: Terminal): Promise<void> => {
  const pgDump = await findPgDump(source.version, terminal);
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
};

const runClient = async (program: string, url: string, options: readonly string[], terminal: Terminal, advice = '') => {
  const name = basename(program);
  // Loaded late, because the other commands need no database driver.
  const { withLibpqConnection } = await import('../libpq-connection.js');
  await withLibpqConnection(url, terminal.env, async ({ dbname, env }) => {
    const args = [`--dbname=${dbname}`, '--no-password', ...options];
    const child = spawn(program, args, { env, stdio: 'inherit', signal: terminal.interrupted });
    await once(child, 'exit').catch(explainMissing(name));
    if (child.exitCode !== 0)
      throw new CommandFailure(`No backup was made: ${name} failed (${child.signalCode ?? child.exitCode})${advice}`);
  });
};

const explainMissing =
  (name: string) =>
  (error: unknown): never => {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    throw new CommandFailure(`${name} is missing. Install the PostgreSQL client, in the version of your server`);
  };
