// @ts-check
// Installs and builds everything: npm run build. With --quiet, it writes nothing to stdout.
// With --tools, it only installs the development tools if they are missing, as they are after `npm start`.
import { onInterrupt } from '../shared/processes.mjs';
import { bootstrap } from './bootstrap.mjs';
import { embedSql } from './embed-sql.mjs';
import { hasTools, install } from './install.mjs';
import { withLock } from './lock.mjs';

// Not 0: other scripts go on after this one.
onInterrupt(130);
// The tools read the sources, which import the embedded files.
embedSql();
if (!process.argv.includes('--tools')) await bootstrap({ quiet: process.argv.includes('--quiet') });
else await withLock(async () => (hasTools() ? undefined : install()));
