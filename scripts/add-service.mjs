// Adds a service that does nothing yet: node scripts/add-service.mjs NAME
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { bootstrap } from './build/bootstrap.mjs';
import { fail, root } from './shared/checkout.mjs';
import { onInterrupt, run } from './shared/processes.mjs';
import { workspaces } from './shared/workspaces.mjs';

const [name = ''] = process.argv.slice(2);
if (!/^[a-z]+$/.test(name)) {
  console.error('Usage: node scripts/add-service.mjs NAME, one word in lower case');
  process.exit(1);
}
if (workspaces().some((folder) => [name, `${name}-core`].includes(basename(folder)))) fail(`the name "${name}" is taken`);
onInterrupt(130);
await bootstrap();

const title = name[0].toUpperCase() + name.slice(1);

/** Turns text about the voucher service into text about the new one. */
const renamed = (text) =>
  text
    .replaceAll(/vouchers?/g, name)
    .replaceAll(/Vouchers?/g, title)
    .replaceAll('VOUCHER', name.toUpperCase());

const change = async (file, edit, target = file) => {
  const text = edit(await readFile(join(root, file), 'utf8'));
  await mkdir(dirname(join(root, target)), { recursive: true });
  await writeFile(join(root, target), text);
};

// `npm run derive` writes all other lists from this one.
await change('packages/contracts/src/events/definition.ts', (text) => {
  const end = text.indexOf('} as const', text.indexOf('export const servicePaths'));
  return `${text.slice(0, end)}  ${name}: '/api/${name}',\n${text.slice(end)}`;
});

for (const file of ['README.md', 'package.json', 'tsconfig.json', 'src/main.ts'])
  await change(`packages/voucher-service/${file}`, renamed, `packages/${name}-service/${file}`);
await change('packages/voucher-core/tsconfig.json', renamed, `packages/${name}-core/tsconfig.json`);
await change(
  'packages/voucher-core/package.json',
  (text) => {
    const { dependencies, ...manifest } = JSON.parse(renamed(text));
    const pick = (...names) => Object.fromEntries(names.map((each) => [each, dependencies[each]]));
    manifest.exports = { '.': manifest.exports['.'] };
    manifest.keywords = [name];
    manifest.dependencies = pick('@ordermill/contracts', '@ordermill/eventing', '@ordermill/service-kit', 'zod');
    return `${JSON.stringify(manifest, null, 2)}\n`;
  },
  `packages/${name}-core/package.json`,
);

await change('packages/README.md', (text) =>
  text
    .replace('\n\n## The runners', `\n| [\`${name}-core\`](${name}-core) | The ${name} service |$&`)
    .replace('\n\n## The programs', `\n| [\`${name}-service\`](${name}-service) | \`${name}-core\` |$&`),
);

const sources = {
  [`${name}-core/README.md`]: `# @ordermill/${name}-core

The ${name} service of [Ordermill](../../README.md) as a library. It has the layout of [the voucher core](../voucher-core/README.md).
`,
  [`${name}-core/src/index.ts`]: `export { ${name}Module } from './${name}.module.js';
`,
  [`${name}-core/src/${name}.module.ts`]: `import { catalog } from '@ordermill/contracts';
import { defineService } from '@ordermill/service-kit/internal';
import { ${name}Routes } from './adapters/http/routes.js';
import { ${name}Subscriptions } from './adapters/messaging/subscriptions.js';
import { migrations } from './adapters/postgres/migrations/index.js';
import { ${name}Settings } from './settings.js';

export const ${name}Module = defineService({
  name: '${name}',
  catalog,
  settings: ${name}Settings,
  projections: [],
  migrations,

  wire: () => undefined,

  adapters: (get) => ({
    router: ${name}Routes(get),
    handlers: ${name}Subscriptions(get),
    timers: {},
  }),
});
`,
  [`${name}-core/src/settings.ts`]: `import { z } from 'zod';

export const ${name}Settings = z.object({});
`,
  [`${name}-core/src/adapters/postgres/migrations/index.ts`]: `import type { Migration } from '@ordermill/eventing/event-sourcing';

export const migrations: readonly Migration[] = [];
`,
  [`${name}-core/src/adapters/http/routes.ts`]: `import { mount, type Resolve } from '@ordermill/service-kit';

export const ${name}Routes = (_get: Resolve) => mount({}, {});
`,
  [`${name}-core/src/adapters/messaging/subscriptions.ts`]: `import type { Resolve } from '@ordermill/service-kit';
import type { Subscriptions } from '@ordermill/service-kit/internal';

// oxlint-disable-next-line typescript/no-generated-empty-object-type -- Empty until an event lists this service as a consumer.
export const ${name}Subscriptions = (_get: Resolve): Subscriptions<'${name}'> => ({});
`,
  [`${name}-core/test/module/${name}-module.int.spec.ts`]: `import { InProcessEventBus } from '@ordermill/eventing/event-sourcing';
import { createLogger } from '@ordermill/service-kit';
import { createService } from '@ordermill/service-kit/internal';
import { InMemoryDeadLetterStore, testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { ${name}Module } from '../../src/index.js';

describe('The ${name} service', () => {
  it('is ready when it has migrated its database', async () => {
    const service = await createService(${name}Module, {
      env: { AUTH_STATIC_TOKENS: 'token=demo' },
      databaseUrl: testServerUrl(),
      bus: new InProcessEventBus(new InMemoryDeadLetterStore()),
      log: createLogger('silent'),
      stopping: new AbortController().signal,
    });
    await service.attach();
    const readiness = await service.ready();
    await service.drain();
    await service.close();
    expect(readiness).to.deep.include({ ok: true });
  });
});
`,
};
for (const [path, text] of Object.entries(sources)) {
  const file = join(root, 'packages', path);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}

const { packageManager } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
const yarn = ['--yes', '-p', packageManager.replace('yarn@', '@yarnpkg/cli-dist@'), 'yarn'];
const step = async (command, args, env = process.env) => {
  if ((await run(command, args, { cwd: root, env })) !== 0) fail(`${command} ${args.join(' ')} failed`);
};
await step(process.execPath, ['scripts/derive/main.mjs']);
await step('npx', ['oxfmt', 'packages/README.md']);
await step('npx', [...yarn, 'install', '--no-immutable']);
await bootstrap();
console.log("ordermill: running the Helm chart's tests to update their snapshots. They may download PostgreSQL and Helm");
await step('npx', ['mocha', 'tools/testbed/dist/test/helm/chart.long.spec.js'], { ...process.env, UPDATE_SNAPSHOTS: '1' });

console.log(`ordermill: created packages/${name}-core and packages/${name}-service. The service does nothing yet. Next:
  1. Add "${name}" to the consumers of an event in packages/contracts/src/events.
  2. Handle that event in packages/${name}-core/src/adapters/messaging/subscriptions.ts.
  3. Run npm run dev -- --rabbitmq. For routes and views, see docs/guides/contributing/change-the-shop.md#add-a-service`);
