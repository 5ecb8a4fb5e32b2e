import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { temporaryDirectory } from '@ordermill/testbed';
import { expect } from 'chai';
import { provideMigrationsFolder } from '../../src/project/generate-migration.js';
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
