#!/usr/bin/env node
import { existsSync } from 'node:fs';
import { findPrivateServers } from './private-servers.js';
import { findProject, readProjectSettings, startProject } from './project.js';

const runCommand = async (args: readonly string[]): Promise<number> => {
  // Loaded late, so that the processes of a project do not keep the commands in memory.
  const [{ processTerminal }, { run }] = await Promise.all([import('@ordermill/console/cli'), import('./program.js')]);
  const terminal = processTerminal();
  // The standalone accepts this token unless it is given others, so a development shop needs no settings on either side.
  const defaults = terminal.env['NODE_ENV'] === 'production' ? {} : { AUTH_STATIC_TOKENS: 'thisisanadmintoken=admin:admin' };
  const ofProject = await readSettingsFor(args);
  const env = { ...defaults, ...terminal.env, ...ofProject };
  return run(args, { ...terminal, env: { ...env, ...findPrivateServers(env) } });
};

/** The settings in a project's code that the environment leaves unset or empty, for the commands that use the servers. */
const readSettingsFor = async (args: readonly string[]): Promise<Readonly<Record<string, string>>> => {
  const isUnset = (name: string): boolean => !process.env[name]?.trim();
  const changesDatabases = args.some((word) => /^(?:eventing|restore-queues)$/i.test(word));
  if (!changesDatabases && !args.some((word) => /^(?:backup|restore|topology)$/i.test(word))) return {};

  // Without the project's DATABASE_PREFIX, a command would change the databases of another shop.
  const settings = await readProjectSettings({ isRequired: changesDatabases && isUnset('DATABASE_PREFIX') });
  return Object.fromEntries(Object.entries(settings).filter(([name]) => isUnset(name)));
};

/** npx passes signals to a shell between itself and this process, and that shell ends without passing them on. */
const endWithNpx = (): void => {
  const shell = process.ppid;
  setInterval(() => {
    if (process.ppid !== shell) process.kill(process.pid, 'SIGTERM');
  }, 500).unref();
};

const args = process.argv.slice(2);
const isStart = args[0] === 'start' && args[1] !== '--help' && args[1] !== '-h';
const project = isStart ? findProject() : undefined;

// In a clone, node_modules/.bin/ordermill can be a link to this file instead of to the clone's script.
const cloneScript = new URL('../../../../scripts/ordermill.mjs', import.meta.url);
const isInClone = !import.meta.url.includes('/node_modules/') && existsSync(cloneScript);

if (project !== undefined) {
  if (process.env['npm_command'] === 'exec') endWithNpx();
  await startProject(project, args.slice(1));
} else if (isStart && isInClone) {
  await import(cloneScript.href);
} else {
  process.exitCode = await runCommand(args);
}
