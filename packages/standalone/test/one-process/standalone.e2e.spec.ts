import { freePorts, ShellCommand, temporaryDirectory, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { rm } from 'node:fs/promises';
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
});
