import { spawn } from 'node:child_process';
import { existsSync, renameSync } from 'node:fs';
import { resolve } from 'node:path';

const fail = (message) => {
  console.error(`ordermill: ${message}`);
  process.exit(1);
};

const [target] = process.argv.slice(2);
if (!target || target.startsWith('-')) fail('Pass the directory for the backup: npm run backup -- DIRECTORY');
const directory = resolve(target);
if (existsSync(directory)) fail(`${directory} already exists. Choose a new directory`);
if (!URL.canParse(process.env.DATABASE_URL ?? '')) fail('Set DATABASE_URL to the PostgreSQL server: postgres://…');

// Other users of this machine can see arguments, but not the environment.
const url = new URL(process.env.DATABASE_URL);
const env = { ...process.env, ...(url.password && { PGPASSWORD: decodeURIComponent(url.password) }) };
url.password = '';

/** Gets its name when it is complete. */
const partial = `${directory}.partial`;
const options = [`--dbname=${url.href}`, `--pgdata=${partial}`, '--checkpoint=fast', '--no-password'];
if (process.stderr.isTTY) options.push('--progress');

const child = spawn('pg_basebackup', options, { env, stdio: 'inherit' });
child.once('error', ({ code, message }) =>
  fail(code === 'ENOENT' ? 'pg_basebackup is missing. Install the PostgreSQL client, in the version of your server' : message),
);
child.once('exit', (code, signal) => {
  if (code !== 0) fail(`No backup was made: pg_basebackup failed (${signal ?? code})`);
  renameSync(partial, directory);
  console.log(`ordermill: the backup in ${directory} is complete`);
});
