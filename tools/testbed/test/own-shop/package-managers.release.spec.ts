import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { freePort, repository, ShellCommand } from '../../src/index.js';
import { env as newcomer, shell } from '../support/newcomer.js';
import { createdOwnShop } from './new-project.js';

const commands = { Yarn: 'npx --yes -p @yarnpkg/cli-dist@4.18.1 yarn', pnpm: 'npx --yes pnpm@10' };

for (const [name, command] of Object.entries(commands))
  describe(`With ${name}`, function () {
    this.timeout(900_000);
    let env: NodeJS.ProcessEnv;
    before(async () => {
      // Yarn does not read npm's settings.
      const registry = await shell('npm config get registry', repository);
      env = {
        ...newcomer,
        YARN_NPM_REGISTRY_SERVER: registry,
        YARN_UNSAFE_HTTP_WHITELIST: new URL(registry).hostname,
        YARN_ENABLE_IMMUTABLE_INSTALLS: 'false',
      };
    });

    it('a new project installs, passes tests on its own PostgreSQL and starts', async () => {
      const original = await createdOwnShop();
      const cwd = join(original, '..', name);
      await cp(original, cwd, { recursive: true });
      await new ShellCommand(`${command} install && ${command} test --grep reward`, { cwd, env }).succeeded();
      const port = await freePort();
      const running = new ShellCommand(`${command} start`, { cwd, env: { ...env, PORT: String(port) } });
      try {
        await running.printed('ready on');
        expect((await fetch(`http://localhost:${port}`)).status).to.equal(200);
      } finally {
        await running.end('SIGTERM');
      }
    });

    it('an existing project installs and imports a core', async () => {
      const cwd = join(await createdOwnShop(), '..', `existing-${name}`);
      await mkdir(cwd);
      await writeFile(join(cwd, 'package.json'), JSON.stringify({ scripts: { start: 'node main.mjs' } }));
      await writeFile(join(cwd, 'main.mjs'), "import '@ordermill/order-core';");
      const add = `${command} add $(node '${repository}/scripts/pack.mjs' order-core) pg @types/pg typeorm reflect-metadata`;
      await new ShellCommand(`${add} && ${command} start`, { cwd, env }).succeeded();
    });
  });
