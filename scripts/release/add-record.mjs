import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrap } from '../build/bootstrap.mjs';
import { root } from '../shared/checkout.mjs';
import { onInterrupt } from '../shared/processes.mjs';

// Adds the record of this version. Tests fail if a later change would break its users.
onInterrupt(130);
await bootstrap();
const { openApi } = await import('../../packages/gateway/dist/src/docs/openapi.js');
const { asyncApi } = await import('../../packages/gateway/dist/src/docs/asyncapi.js');
const { asyncApiDocument, openApiDocument } = await import('../../packages/gateway/dist/test/docs/breaking-changes.js');
const { archiveOf } = await import('../../tools/testbed/dist/src/releases/checkout.js');
const { manualOf } = await import('../../tools/testbed/dist/src/releases/manual.js');
const { addRecord, archiveName, recordsDirectory } = await import('../../tools/testbed/dist/src/releases/records.js');
const { usageOf } = await import('../../tools/testbed/dist/src/releases/usage.js');

const { version } = JSON.parse(readFileSync(join(root, 'lerna.json'), 'utf8'));
try {
  addRecord(recordsDirectory, version, {
    'openapi.json': `${JSON.stringify(openApiDocument.parse(openApi()), null, 2)}\n`,
    'asyncapi.json': `${JSON.stringify(asyncApiDocument.parse(asyncApi()), null, 2)}\n`,
    'usage.txt': `${(await usageOf(root)).join('\n')}\n`,
    'manual.json': `${JSON.stringify(manualOf(root), null, 2)}\n`,
    [archiveName]: archiveOf(root),
  });
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
