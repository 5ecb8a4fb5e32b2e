import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { temporaryDirectory } from '@ordermill/testbed';
import { expect } from 'chai';
import { provideMigrationsFolder, registerMigrations } from '../../src/project/generate-migration.js';
import { planProcesses } from '../../src/project/run-all-services.js';

describe('The processes of a project', () => {
  const programs = ['gateway', 'order', 'gift-cards', 'webhook'];
  const planPorts = (chosen: string[], env = {}) => Object.fromEntries(planProcesses(programs, chosen, env).ports);

  it('get consecutive ports, and include the webhook service only with WEBHOOK_URL', () => {
    expect(planPorts([], { PORT: '9000' })).to.deep.equal({ gateway: '9000', order: '9001', 'gift-cards': '9002' });
    expect(planPorts([], { WEBHOOK_URL: 'http://localhost:7000' })).to.include({ webhook: '8003' });
  });

  it('keep their addresses if only some are started', () => {
    const { ports, urls } = planProcesses(programs, ['order'], { ORDER_URL: 'http://localhost:7000' });
    expect([...ports]).to.deep.equal([['order', '7000']]);
    expect(urls).to.deep.equal({ ORDER_URL: 'http://localhost:7000', GIFT_CARDS_URL: 'http://127.0.0.1:8002' });
  });

  it('do not start with an unknown name, or without a port', () => {
    expect(() => planPorts(['orders'])).to.throw('gateway, order, gift-cards');
    expect(() => planPorts([], { ORDER_URL: 'http://localhost' })).to.throw('ORDER_URL: must be one URL with a port');
  });
});

describe('The folder of a generated migration', () => {
  let src: string;
  before(async () => {
    src = await temporaryDirectory('ordermill-generate-');
  });
  after(() => rm(src, { recursive: true }));

  it('is created for a service that has no folder', async () => {
    expect(await provideMigrationsFolder(join(src, 'notes'))).to.equal(join(src, 'notes/migrations'));
    expect(await readdir(join(src, 'notes'))).to.deep.equal(['migrations']);
  });

  it('is the one that the service already has', async () => {
    const folder = join(src, 'stock/adapters/migrations');
    await mkdir(folder, { recursive: true });
    expect(await provideMigrationsFolder(join(src, 'stock'))).to.equal(folder);
  });
});

describe('Registering a generated migration', () => {
  const head = "import {\n  defineTypeOrmService,\n} from '@ordermill/service-kit';\n";
  const added = "import { New2 } from './migrations/2-new.js';\n";
  const define = (migrations: string) => `\n// migrations: [Example]\ndefineTypeOrmService({ migrations: ${migrations} });\n`;

  const register = async (text: string) => {
    const folder = await temporaryDirectory('ordermill-register-');
    try {
      await writeFile(join(folder, 'index.ts'), text);
      const changed = await registerMigrations(folder, join(folder, 'migrations/2-new.ts'), 'New2');
      return { isRegistered: changed !== undefined, text: await readFile(join(folder, 'index.ts'), 'utf8') };
    } finally {
      await rm(folder, { recursive: true });
    }
  };

  for (const [name, before, after] of [
    ['an empty list', '[]', '[New2]'],
    ['a list on one line', '[Old1]', '[Old1, New2]'],
    ['a list with one name per line', '[\n    Old1,\n  ]', '[\n    Old1,\n    New2,\n  ]'],
  ] as const)
    it(`imports the class, and appends it to ${name}`, async () => {
      expect(await register(head + define(before))).to.deep.equal({ isRegistered: true, text: head + added + define(after) });
    });

  for (const [name, text] of Object.entries({
    'a computed list': define('[...listMigrations()]'),
    'two lists': define('[]') + define('[]'),
    'two services': define('[]') + define('others'),
  }))
    it(`changes nothing in a file with ${name}`, async () => {
      expect(await register(head + text)).to.deep.equal({ isRegistered: false, text: head + text });
    });
});
