#!/usr/bin/env node
// @ts-check
// The command `ordermill`, in a checkout and in the installed package.
import { bootstrapProduct } from './build/bootstrap.mjs';
import { importProduct } from './build/product.mjs';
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
  await bootstrapProduct({ quiet: true });

  const { environment, noteUnreadDotEnv } = await import('./shared/environment.mjs');
  Object.assign(process.env, environment('defaults', isCheckout ? 'local' : 'embedded'));
  noteUnreadDotEnv();

  untilHandled(ignoreInterrupts);
  await importProduct('cli', 'main');
  if (['', '-h', '--help', 'help'].includes(args.join(' ')))
    console.log('\nTo run the whole system in one process: ordermill start [--demo]');
}
