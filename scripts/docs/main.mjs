// @ts-check
// Updates the parts of the manual that come from the code: npm run docs. With --check it only fails if a page is outdated.
// --check and --no-build use the packages as they are built.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { bootstrap } from '../build/bootstrap.mjs';
import { root } from '../shared/checkout.mjs';
import { formatText } from '../shared/format.mjs';
import { onInterrupt } from '../shared/processes.mjs';

const { values } = parseArgs({ options: { check: { type: 'boolean' }, 'no-build': { type: 'boolean' } } });
onInterrupt(130);
if (!values.check && !values['no-build']) await bootstrap({ directories: [join(root, 'packages/cli')] });

/** @type {Record<string, (present: string) => string | Promise<string>>} */
const pages = {
  'docs/flow.md': (await import('./flow.mjs')).updateFlow,
  'docs/reference/commands.md': (await import('./commands.mjs')).updateCommands,
  'packages/eventing/event-sourcing.md': (await import('./event-sourcing.mjs')).updateEventSourcing,
  'docs/reference/library.md': (await import('./library.mjs')).updateLibrary,
  'docs/reference/limits.md': (await import('./limits.mjs')).updateLimits,
  'docs/reference/metrics.md': (await import('./metrics.mjs')).updateMetrics,
  'docs/reference/settings.md': (await import('./settings.mjs')).updateSettings,
  'docs/reference/tables-and-headers.md': (await import('./tables-and-headers.mjs')).updateTablesAndHeaders,
};

for (const [path, update] of Object.entries(pages)) {
  try {
    const file = join(root, path);
    const present = readFileSync(file, 'utf8');
    const page = await formatText(file, await update(present));
    if (page === present) continue;
    if (values.check) throw new Error('outdated: run "npm run docs"');
    writeFileSync(file, page);
  } catch (error) {
    console.error(`${path}: ${error instanceof Error ? error.message : String(error)}`);
    process.exitCode = 1;
  }
}
