import { once } from 'node:events';
import { readdir, readFile, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { mainOf, startProgram, stopPrograms, temporaryDirectory, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { withDatabase } from './support/histories.js';
import { startStandalone } from './support/system.js';
import { findPostmaster } from './support/postmaster.js';

describe('The standalone', () => {
  let dataDir: string;

  before(async () => {
    dataDir = await temporaryDirectory('ordermill-standalone-');
  });
  afterEach(stopPrograms);
  after(() => rm(dataDir, { recursive: true }));

  const start = (env: Readonly<Record<string, string>> = {}) => startStandalone({ DATA_DIR: dataDir, ...env });
  const readServerUrl = async (): Promise<string> => {
    const password = await readFile(join(dataDir, 'postgres/password'), 'utf8');
    const [, , , port] = (await readFile(join(dataDir, 'postgres/cluster/postmaster.pid'), 'utf8')).split('\n');
    return `postgres://postgres:${password}@127.0.0.1:${port}`;
  };

  it('delivers an order once after it was killed before the dispatch', async () => {
    const first = await start({ DISPATCH_DELAY_MS: '3600000' });
    const { id } = await first.client.place({ amount: 207, description: 'test' });
    await first.client.reaching(id, new Set(['confirmed']));
    first.child.kill('SIGKILL');
    expect(await first.exited).to.equal('SIGKILL');
    const { client } = await start();
    expect(await client.order(id)).to.include({ status: 'confirmed' });
    await withDatabase(await readServerUrl(), 'order', (database) => database.query('update eventing.timers set due = now()'));
    expect(await client.reaching(id)).to.include({ status: 'delivered', version: 4 });
    expect(
      await until(
        () => client.vouchersOf(id),
        (found) => found.length > 0,
      ),
    ).to.have.length(1);
  });

  for (const moment of ['starting PostgreSQL', 'starting the services'])
    it(`exits with 0 after SIGINT while it prints "${moment}"`, async () => {
      const standalone = startProgram(mainOf('standalone'), { DATA_DIR: dataDir, PORT: '0' });
      await standalone.says(new RegExp(moment));
      standalone.child.kill('SIGINT');
      expect(await standalone.exited).to.equal(0);
      expect(await findPostmaster(dataDir)).to.equal(undefined);
      expect(standalone.stderr()).to.equal('');
    });

  it('reports the end of PostgreSQL and exits with 1', async () => {
    const { exited, stderr } = await start();
    process.kill((await findPostmaster(dataDir)) ?? expect.fail('PostgreSQL does not run'), 'SIGKILL');
    expect(await exited).to.equal(1);
    expect(stderr()).to.contain('PostgreSQL ended unexpectedly');
  });

  it('names PORT when it is in use, exits with 1 and leaves nothing behind', async () => {
    const other = createServer().listen(0, '127.0.0.1');
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    const elsewhere = join(dataDir, 'elsewhere');
    const { exited, stderr } = startProgram(mainOf('standalone'), { DATA_DIR: elsewhere, PORT: `${port}` });
    expect(await exited).to.equal(1);
    other.close();
    expect(stderr())
      .to.match(/PORT: must be a free port/)
      .and.to.not.match(/^ +at /m);
    expect(await readdir(dataDir)).to.not.include('elsewhere');
  });

  it('names the arguments that it ignores, without their values, and continues', async () => {
    const args = ['--token', 'secret', '--key=secret', '--migrate'];
    const { exited, stderr, stdout } = startProgram(mainOf('standalone'), { PORT: 'none' }, args);
    await exited;
    expect(stdout()).to.contain('ordermill ignores --token --key. ').and.not.contain('secret');
    expect(stderr()).to.contain('PORT');
  });

  it('names every bad variable before it starts anything', async () => {
    const bad = {
      DATA_DIR: join(dataDir, 'elsewhere'),
      PORT: 'x',
      VOUCHER_VALUE: 'much',
      DISPATCH_DELAY_MS: '-1',
      PAYMENT_POLICY: 'none',
    };
    const { exited, stderr, stdout } = startProgram(mainOf('standalone'), bad);
    expect(await exited).to.equal(1);
    for (const name of ['PORT', 'VOUCHER_VALUE', 'DISPATCH_DELAY_MS', 'PAYMENT_POLICY'])
      expect(stderr()).to.match(new RegExp(`^  ${name}: `, 'm'));
    expect(stdout()).to.equal('');
  });
});
