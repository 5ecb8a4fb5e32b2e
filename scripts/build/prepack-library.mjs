// npm and Yarn run this in a published package before they pack it.
import { copyFileSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrap } from './bootstrap.mjs';
import { root } from '../shared/checkout.mjs';
import { onInterrupt } from '../shared/processes.mjs';

onInterrupt(130);
const directory = process.cwd();
// Checking the build takes seconds for each package, so callers that have just built everything skip it.
if (process.env.ORDERMILL_IS_BUILT !== 'true') await bootstrap({ quiet: true, directories: [directory] });
copyFileSync(join(root, 'LICENSE'), join(directory, 'LICENSE'));

// tsc does not delete the output of deleted sources.
const compiled = join(directory, 'dist/src');
for (const name of readdirSync(compiled, { recursive: true })) {
  const source = /^(.+?)(?:\.d\.c?ts|\.c?js)(?:\.map)?$/.exec(name)?.[1];
  if (source && !['ts', 'tsx', 'cts'].some((type) => existsSync(join(directory, 'src', `${source}.${type}`))))
    rmSync(join(compiled, name));
}
