// @ts-check
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../..', import.meta.url));

/** False in the installed package `ordermill`, which carries built packages and no sources. */
export const isCheckout = existsSync(join(root, 'packages'));

/** @type {(message: string) => never} */
export const fail = (message) => {
  console.error(`ordermill: ${message}`);
  process.exit(1);
};
