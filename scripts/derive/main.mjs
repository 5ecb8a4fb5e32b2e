// @ts-check
// Writes the files that repeat the list of services or of dependencies: npm run derive. With --check it only fails if one is outdated.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compile } from '../build/compile.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { formatText } from '../shared/format.mjs';
import { onInterrupt } from '../shared/processes.mjs';
import { deploymentFiles } from './deployment.mjs';
import { workspaceFiles } from './workspace.mjs';

onInterrupt(130);
const isCheck = process.argv.includes('--check');
if (!isCheck && (await compile([join(root, 'packages/contracts')])) !== 0) fail('the build failed');
const { serviceNames } = await import('../../packages/contracts/dist/src/internal.js');
const { packageManager } = /** @type {{ packageManager: string }} */ (
  JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
);
const installCommand = `npx -p ${packageManager.replace('yarn@', '@yarnpkg/cli-dist@')} yarn install`;

for (const [path, derive] of Object.entries({ ...workspaceFiles(serviceNames), ...deploymentFiles(serviceNames) })) {
  const filepath = join(root, path);
  const present = existsSync(filepath) ? readFileSync(filepath, 'utf8') : '';
  const wanted = await formatText(filepath, derive(present));
  if (wanted === present) continue;
  if (isCheck) fail(`${path} is outdated: run "npm run derive", and then "${installCommand}" to update yarn.lock`);
  writeFileSync(filepath, wanted);
  console.log(`ordermill: wrote ${path}`);
}
