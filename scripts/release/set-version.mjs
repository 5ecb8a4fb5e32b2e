import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/checkout.mjs';

const { version } = JSON.parse(readFileSync(join(root, 'lerna.json'), 'utf8'));
const change = (file, edit) => writeFileSync(join(root, file), edit(readFileSync(join(root, file), 'utf8')));

// The Helm chart installs the images of its own version, and the examples install the libraries of theirs.
change('docker/helm/Chart.yaml', (text) => text.replaceAll(/^(version|appVersion): .*/gm, `$1: ${version}`));
const examples = readdirSync(join(root, 'examples'), { withFileTypes: true }).filter((entry) => entry.isDirectory());
for (const { name } of examples)
  change(`examples/${name}/package.json`, (text) => text.replaceAll(/("@ordermill\/[\w-]+": "\^?)[^"]+/g, `$1${version}`));

change('package.json', (text) => text.replace(/("version": ")[^"]+/, `$1${version}`));
change('CHANGELOG.md', (text) => text.replace('\n## Unreleased\n', `\n## ${version}\n`));

// lerna writes no newline at the end.
change('lerna.json', (text) => `${text.trimEnd()}\n`);
