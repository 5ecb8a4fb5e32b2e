import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { CommandFailure, type Terminal, trimmed } from '@ordermill/console/cli';
import type { Command } from 'commander';
import { findProject } from '../project.js';

export const addNewCommand = (program: Command, { stdout }: Terminal): void => {
  program
    .command('new')
    .description('Create a part of your own shop.')
    .command('service')
    .description(
      'In a project, create a service with an entity, a migration, a handler, a route and a test, and add it to `services`.',
    )
    .argument('<name>', 'lower-case letters, digits and hyphens, such as gift-cards', trimmed)
    .action(async (name: string) => {
      // Loaded late, so that other commands start fast.
      const { findNameFault, webhookQueue } = await import('@ordermill/service-kit/internal');
      const fault = name === webhookQueue.service ? 'the webhook service is built in. Choose another name' : findNameFault(name);
      if (fault !== undefined) throw new CommandFailure(fault);
      const project = findProject();
      if (project === undefined)
        throw new CommandFailure('Run this in a project. To create one, run npm run new in a clone of Ordermill.');
      stdout.write(`${createService(project, name).join('\n')}\n`);
    });
};

/** Returns what to tell the user. */
const createService = (project: string, name: string): readonly string[] => {
  // The template must suit the project's packages, whichever copy of this command runs.
  const template = join(dirname(createRequire(join(project, 'package.json')).resolve('@ordermill/cli/package.json')), 'template');
  const variable = `${name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase())}Service`;
  const replacements: Readonly<Record<string, string>> = {
    sampleService: variable,
    sample_: `${name.replaceAll('-', '_')}_`,
    sample: name,
    Sample: name.charAt(0).toUpperCase() + name.slice(1).replaceAll('-', ' '),
    1_770_000_000_000: String(Date.now()),
  };
  const rename = (text: string): string =>
    text.replaceAll(/sampleService|sample_|[Ss]ample|1770000000000/g, (word) => replacements[word] ?? word);
  const files = readdirSync(template, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.ts'));
  const taken = [join('src', name), ...files.map(rename)].find((path) => existsSync(join(project, path)));
  if (taken !== undefined) throw new CommandFailure(`${taken} exists already, so nothing was written. Choose another name.`);

  for (const file of files) {
    const target = join(project, rename(file));
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, rename(readFileSync(join(template, file), 'utf8')), { flag: 'wx' });
  }
  const isListed = addToServices(join(project, 'src/services.ts'), variable, `./${name}/index.js`);
  const installed = dependenciesOf(project);
  const missing = Object.entries(dependenciesOf(template)).filter(([dependency]) => !(dependency in installed));
  return [
    `Created src/${name} and test/${name}.`,
    isListed ? `Added ${variable} to src/services.ts.` : `Add ${variable} to the services of your shop.`,
    ...(missing.length > 0 ? [`Add its dependencies: npm install ${missing.map((entry) => entry.join('@')).join(' ')}`] : []),
  ];
};

const dependenciesOf = (folder: string): Readonly<Record<string, string>> =>
  (JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8').trim()) as { dependencies?: Record<string, string> })
    .dependencies ?? {};

/** Changes nothing unless the file has the list in the form in which a new project has it. */
const addToServices = (file: string, variable: string, specifier: string): boolean => {
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  const list = /(?<=^export const services = \[)[\w\s,.()]*(?=\];)/m;
  if (!list.test(text) || new RegExp(`\\b${variable}\\b`).test(text)) return false;
  const longer = text.replace(list, (names) => (names.trim() === '' ? variable : names.replace(/(?=,?\s*$)/, `, ${variable}`)));
  const lineEnd = text.includes('\r\n') ? '\r\n' : '\n';
  writeFileSync(file, longer.replace(/^\uFEFF?/, `$&import { ${variable} } from '${specifier}';${lineEnd}`));
  return true;
};
