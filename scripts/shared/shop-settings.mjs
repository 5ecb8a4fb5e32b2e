// @ts-check
// Tests, benchmarks and fault runs delete and consume what they find, so they must never reach a developer's own shop.
import { readFileSync } from 'node:fs';
import { isAbsolute, join, normalize } from 'node:path';
import { fail, root } from './checkout.mjs';
import groups from './environment.mjs';

/** Libraries read these themselves: they change how PostgreSQL's clients connect, where traces go, and what programs print. */
const librarySettings = /^(PG[A-Z_]+|OTEL_\w+|DEBUG|FORCE_COLOR|NO_COLOR)$/;

/**
 * Removes the shop's settings from the environment of this process, and so of its children. The reference is generated from the code, so it
 * covers new settings too.
 * @type {() => void}
 */
export const forgetShopSettings = () => {
  refuseServersInFile();
  const reference = readFileSync(join(root, 'docs/reference/settings.md'), 'utf8');
  for (const [, name = ''] of reference.matchAll(/^\| `([A-Z][A-Z\d_]+)`/gm)) {
    // `npm test` passes its own servers to each job, and downloads behind a proxy may need its CA.
    if (!['PATH', 'TEST_DATABASE_URL', 'RABBITMQ_SERVER', 'NODE_EXTRA_CA_CERTS'].includes(name)) delete process.env[name];
  }
  for (const name of Object.keys(process.env)) if (librarySettings.test(name)) delete process.env[name];
  // Downloads may need the machine's proxy, but curl would also use it for the servers that the tests start.
  // `no_proxy=*` already covers every host, and appending to it would break it.
  const direct = [process.env.no_proxy ?? process.env.NO_PROXY, 'localhost,127.0.0.1'].filter(Boolean).join(',');
  if (!direct.startsWith('*,')) Object.assign(process.env, { no_proxy: direct, NO_PROXY: direct });
};

/**
 * The settings in .env-cmdrc cannot be ignored, because the tests run `npm start` and other commands that read the file themselves.
 * @type {() => void}
 */
const refuseServersInFile = () => {
  for (const group of ['defaults', 'embedded', 'local', 'test']) {
    for (const [name, value] of Object.entries(groups[group] ?? {})) {
      const isSetByTests = group === 'local' && ['DATABASE_URL', 'AMQP_URL'].includes(name);
      if (!isSetByTests && leadsOutside(name, value))
        fail(`${name} in "${group}" of .env-cmdrc would let this command change your own data. Set it in your shell instead`);
    }
  }
};

/** @type {(name: string, value: unknown) => boolean} */
const leadsOutside = (name, value) => {
  if (typeof value !== 'string' || value === '') return false;
  if (name === 'DATA_DIR') return isAbsolute(value) || normalize(value).startsWith('..');
  return value.includes('://') || name === 'STRIPE_SECRET_KEY';
};
