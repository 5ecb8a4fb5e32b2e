// @ts-check
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './checkout.mjs';

/**
 * Removes the shop's settings from the environment of this process, and so of its children. A developer's shell may name a real database,
 * broker, webhook or Stripe account, and tests, benchmarks and fault runs delete and consume what they find. The reference is generated
 * from the code, so it covers new settings too.
 * @type {() => void}
 */
export const forgetShopSettings = () => {
  const reference = readFileSync(join(root, 'docs/reference/settings.md'), 'utf8');
  for (const [, name = ''] of reference.matchAll(/^\| `([A-Z][A-Z\d_]+)`/gm)) {
    if (name !== 'PATH') delete process.env[name];
  }
};
