import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bootstrap } from '../build/bootstrap.mjs';
import { root } from '../shared/checkout.mjs';
import { onInterrupt } from '../shared/processes.mjs';
import { manifestOf, scope } from '../shared/workspaces.mjs';

const usage = `Releases the packages, in two steps:

  npm run release -- version     asks for the version, sets it everywhere, commits, tags and pushes; takes the options of lerna version
  npm run release                checks the packages and publishes those whose version is not on npm yet

  --dry-run                      checks the packages and shows what would be published

Publish from the CI job of the tag. If a manifest names its repository, npm then records which build made the package (provenance).
GitHub Actions needs the permission id-token: write, and NPM_TOKEN or a trusted publisher. After a failure, run it again.`;

const npx = (...args) => execFileSync('npx', ['--yes', ...args], { cwd: root, stdio: 'inherit' });

const raiseVersions = async (options) => {
  await bootstrap();
  const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  // lerna needs the pinned Yarn on the PATH to update yarn.lock.
  npx('-p', packageManager.replace('yarn@', '@yarnpkg/cli-dist@'), 'yarn', 'lerna', 'version', ...options);
};

const isPublished = (name, version) => {
  const options = { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] };
  try {
    return execFileSync('npm', ['view', `${name}@${version}`, 'version'], options).trim() === version;
  } catch (error) {
    if (error.stderr.includes('E404')) return false;
    throw error;
  }
};

const publish = async (options) => {
  await bootstrap();
  // This spec runs publint and attw on the tarballs.
  npx('mocha', 'tools/testbed/test/packed/manifests.release.spec.ts');
  const { packPackages } = await import('../../tools/testbed/dist/src/pack.js');
  const { version } = JSON.parse(readFileSync(join(root, 'lerna.json'), 'utf8'));
  const directory = mkdtempSync(join(tmpdir(), 'ordermill-release-'));
  try {
    const tarballs = Object.entries(await packPackages(directory));
    for (const [name, tarball] of tarballs) {
      // The registry refuses a provenance whose repository is not that of the manifest.
      const provenance = manifestOf(name.slice(scope.length)).repository ? ['--provenance'] : [];
      if (isPublished(name, version)) console.log(`${name} ${version} is already on npm`);
      else execFileSync('npm', ['publish', tarball, '--access', 'public', ...provenance, ...options], { stdio: 'inherit' });
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
};

onInterrupt(130);
const [command, ...options] = process.argv.slice(2);
if (command === 'version') await raiseVersions(options);
else if (command === undefined || (command === '--dry-run' && options.length === 0)) await publish(command ? [command] : []);
else {
  console.log(usage);
  process.exitCode = command === '--help' ? 0 : 1;
}
