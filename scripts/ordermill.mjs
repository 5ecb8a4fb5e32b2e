#!/usr/bin/env node
// @ts-check
// The command `ordermill`, in a checkout and in the installed package.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrapCommandLine, bootstrapProduct } from './build/bootstrap.mjs';
import { importProduct, wasProductBuilt } from './build/product.mjs';
import { isCheckout } from './shared/checkout.mjs';
import { endWithParent, onInterrupt, untilHandled } from './shared/processes.mjs';

// npx passes signals to a shell between itself and this process. The shell ends without passing them on.
if (process.env.npm_command === 'exec') endWithParent();

const args = process.argv.slice(2);
if (args[0] === 'start') {
  process.argv.splice(2, 1);
  await import('./start.mjs');
} else {
  const ignoreInterrupts = onInterrupt(130);
  // A nightly backup must not fail because somebody is editing the clone.
  const isBuiltBackup = args[0] === 'backup' && wasProductBuilt();
  // Only the command `console` serves the portal's pages. Options may stand before it.
  if (args.some((word) => /^console$/i.test(word))) await bootstrapProduct({ quiet: true });
  else if (!isBuiltBackup) await bootstrapCommandLine();

  const { environment, noteUnreadDotEnv } = await import('./shared/environment.mjs');
  // The group "local" names the servers of `start:services`. A backup or a restore must not fall back to those servers, and
  // neither must advice from a shop that runs on its embedded database.
  const { DATA_DIR = '' } = environment('defaults', 'embedded');
  const isRunningIn = (/** @type {string} */ folder) =>
    existsSync(join(DATA_DIR || '.data', folder, 'postgres/cluster/postmaster.pid'));
  const isForEmbedded =
    isRunningIn('rabbitmq') || (args[0] === 'eventing' && (isRunningIn('.') || Boolean(process.env.DATA_DIR)));
  const usesLocal = isCheckout && !isForEmbedded && !['backup', 'restore', 'restore-queues'].includes(args[0] ?? '');
  Object.assign(process.env, environment('defaults', usesLocal ? 'local' : 'embedded'));
  noteUnreadDotEnv();

  untilHandled(ignoreInterrupts);
  await importProduct('cli', 'main');
}
