#!/usr/bin/env node
import { spawn } from 'node:child_process';
import { ExplainedError, runProcess, unlessStopping } from '@ordermill/service-kit/internal';
import { findRunAll, isAskedForRabbitmq } from './private-rabbitmq/command.js';
import { runOnRabbitmq } from './private-rabbitmq/run-on-rabbitmq.js';
import { type Group, guardGroup } from './processes/groups.js';

const usage = `A project's "npm run dev": compiles the project whenever you save a file, and restarts its shop.

Usage: ordermill-dev [--rabbitmq [--without NAME ...]]

  --rabbitmq       run each service as a process, on servers that keep running while the services restart
  --without NAME   leave out that service, and print the command that runs it by hand
`;

const watching = ['--watch', '--watch-preserve-output', '--enable-source-maps'];

const startGroup = (command: string, args: readonly string[]): Group =>
  guardGroup(spawn(command, args, { stdio: ['ignore', 'inherit', 'inherit'], detached: true }));

const runInOneProcess = async (stopping: AbortSignal): Promise<void> => {
  const shop = startGroup(process.execPath, [...watching, 'dist/src/main.js', ...process.argv.slice(2)]);
  try {
    throw new ExplainedError(`ordermill: node --watch ended unexpectedly (${await unlessStopping(shop.ended, stopping)})`);
  } finally {
    await shop.end();
  }
};

await runProcess(async (stopping) => {
  if (process.argv.includes('--help')) return void process.stdout.write(usage);
  const compiler = startGroup('tsc', ['--incremental', '--watch', '--preserveWatchOutput']);
  let isStopping = false;
  void compiler.ended.then((outcome) => {
    // runProcess reports this error, and stops the shop.
    if (!isStopping) throw new ExplainedError(`ordermill: tsc --watch ended unexpectedly (${outcome})`);
  });
  try {
    if (isAskedForRabbitmq()) await runOnRabbitmq(stopping, { program: [...watching, findRunAll('dist/src')], hasDemo: false });
    else await runInOneProcess(stopping);
  } finally {
    isStopping = true;
    await compiler.end();
  }
});
