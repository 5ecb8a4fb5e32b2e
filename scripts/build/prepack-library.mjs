// npm and Yarn run this in a published package before they pack it.
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrap } from './bootstrap.mjs';
import { root } from '../shared/checkout.mjs';
import { onInterrupt } from '../shared/processes.mjs';

onInterrupt(130);
const directory = process.cwd();
// Checking the build takes seconds for each package, so callers that have just built everything skip it.
if (process.env.ORDERMILL_IS_BUILT !== 'true') await bootstrap({ quiet: true, directories: [directory] });
copyFileSync(join(root, 'LICENSE'), join(directory, 'LICENSE'));
// Imported late, because it needs TypeScript, which bootstrap installs.
const { omitUnusedTypes } = await import('./omit-unused-types.mjs');
omitUnusedTypes(directory);
