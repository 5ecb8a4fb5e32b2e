import { freePorts, mainOf, ShellCommand, startProgram, stopPrograms, temporaryDirectory, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { once } from 'node:events';
import { readdir, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { clientOf } from '../support/client.js';
import { findPostmaster } from '../support/postmaster.js';

describe('The standalone', () => {
  let dataDir: string;
  let command: ShellCommand | undefined;

  before(async () => {
    dataDir = await temporaryDirectory('ordermill-standalone-');
  });
  afterEach(() => command?.end('SIGTERM'));
  afterEach(stopPrograms);
  after(() => rm(dataDir, { recursive: true }));

  it('starts with `npm start`, delivers an order, and leaves no process after two SIGINTs', async () => {
    const [port = 0] = await freePorts(1);
    const url = `http://localhost:${port}`;
    command = new ShellCommand('exec npm start', {
      cwd: fileURLToPath(new URL('../../../../..', import.meta.url)),
      env: { DATA_DIR: dataDir, PORT: `${port}`, DISPATCH_DELAY_MS: '0', DELIVERY_DELAY_MS: '0', LOG_LEVEL: 'error' },
    });
    await command.printed(`ordermill ready on ${url}\n`);

    const client = clientOf(url);
    const { id } = await client.place({ amount: 207.0, description: 'test top up e wallet' });
    const order = await client.reaching(id);
    expect(order).to.include({ status: 'delivered', amount: '207.00', currency: 'EUR', version: 4 });
    expect(await client.payment(id)).to.include({ status: 'confirmed', amount: '207.00' });
    const vouchers = await until(
      () => client.vouchersOf(id),
      (found) => found.length > 0,
    );
    expect(vouchers).to.have.length(1);
    expect(vouchers[0]).to.include({ amount: '5.00', currency: 'EUR', status: 'issued' });

    const group = -command.pid;
    const postgres = (await findPostmaster(dataDir)) ?? 0;
    process.kill(group, 'SIGINT');
    process.kill(group, 'SIGINT');
    await command.succeeded();
    for (const ended of [group, postgres]) expect(() => process.kill(ended, 0)).to.throw(/ESRCH/);
    // Nothing was printed between these lines.
    await command.printed(`ordermill ready on ${url}\nordermill stopping\n`);
  });

  it('names PORT when it is in use, exits with 1 and leaves nothing behind @long', async () => {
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

  it('names the arguments that it ignores, without their values, and continues @long', async () => {
    const args = ['--token', 'secret', '--key=secret', '--migrate'];
    const { exited, stderr, stdout } = startProgram(mainOf('standalone'), { PORT: 'none' }, args);
    await exited;
    expect(stdout()).to.contain('ordermill ignores --token --key. ').and.not.contain('secret');
    expect(stderr()).to.contain('PORT');
  });

  it('names every bad variable before it starts anything @long', async () => {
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
