import { existsSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import {
  eventually,
  freePort,
  programOrSkip,
  repository,
  ShellCommand,
  startProgram,
  stopPrograms,
  temporaryDirectory,
  until,
} from '../../src/index.js';
import { deliverOrder } from '../support/newcomer.js';
import { listDescendants, listSurvivors, type Shop, startCommand, startShop } from './rabbitmq-shop.js';

describe('npm start -- --rabbitmq', function () {
  this.timeout(600_000);
  let directory: string;
  let env: { readonly DATA_DIR: string; readonly PORT: string };
  let shop: Shop;

  before(async function () {
    directory = await temporaryDirectory('ordermill-start-');
    env = { DATA_DIR: join(directory, 'my data'), PORT: String(await freePort()) };
    programOrSkip(this, 'rabbitmq-server');
    // RabbitMQ would prefer these variables of the shell to its configuration.
    shop = await startShop({ ...env, DEFAULT_USER: 'ada', RABBITMQ_DEFAULT_PASS: 'other' });
  });
  after(async () => {
    await stopPrograms();
    await rm(directory, { recursive: true });
  });

  const expectRefusal = async (settings: Readonly<Record<string, string>>, message: string): Promise<void> => {
    const program = startCommand({ ...env, ...settings });
    expect(await program.exited).to.equal(1);
    expect(program.stderr()).to.contain(message);
  };

  it('refuses the settings of a real shop', () =>
    expectRefusal(
      { DATABASE_URL: 'postgres://127.0.0.1:1', AMQP_URL: 'amqp://127.0.0.1:1', NODE_ENV: 'production' },
      'Unset DATABASE_URL and AMQP_URL and NODE_ENV=production',
    ));

  it('refuses a second start on the same data', async () =>
    expectRefusal({ PORT: String(await freePort()) }, `in use by process ${shop.program.child.pid}`));

  it('earns the voucher of an order, with a process for each service', async () => {
    await deliverOrder(shop.url);
    const commands = listDescendants(shop.program).map(({ command }) => command);
    for (const name of ['order', 'payment', 'voucher', 'event-store'])
      expect(commands.filter((command) => command.endsWith(`service-program.js ${name}`))).to.have.length(1);
  });

  it("shows the exchange and the queues in RabbitMQ's pages, but not to guest", async () => {
    expect(await shop.manage('exchanges/%2F/ordermill.events')).to.include({ type: 'topic' });
    const queues = await shop.manage<{ name: string }[]>('queues/%2F');
    expect(queues.map(({ name }) => name)).to.include.members(['ordermill.payment', 'ordermill.voucher.dlq']);
    const asGuest = await fetch(`${shop.pages}/api/overview`, { headers: { authorization: `Basic ${btoa('guest:guest')}` } });
    expect(asGuest.status).to.equal(401);
  });

  it('is found by the commands that use the servers', async () => {
    const status = startProgram(join(repository, 'scripts/ordermill.mjs'), env, ['eventing', 'status']);
    expect(await status.exited, status.stderr()).to.equal(0);
    expect(status.stdout()).to.contain('ordermill_voucher |');
    const plan = startProgram(join(repository, 'scripts/ordermill.mjs'), env, ['topology', 'plan']);
    expect(await plan.exited, plan.stderr()).to.equal(0);
  });

  it('keeps its data in one folder, and its secrets from other users', () => {
    expect(readdirSync(env.DATA_DIR)).to.deep.equal(['rabbitmq']);
    for (const path of ['.', '../servers.env', 'password', 'rabbitmq.conf', '.erlang.cookie'])
      expect(statSync(join(env.DATA_DIR, 'rabbitmq/broker', path)).mode & 0o077, path).to.equal(0);
  });

  it("listens only on loopback, and has none of the tests' timeouts", function () {
    if (process.platform !== 'linux') this.skip(); // the sockets are read from /proc
    const processes = listDescendants(shop.program);
    const addresses = listListeningAddresses(processes.map(({ pid }) => pid));
    // Six programs, PostgreSQL, epmd, and RabbitMQ's ports for AMQP, for its pages and for other nodes.
    expect(addresses.filter((address) => address === loopback.v4)).to.have.length(11);
    expect(addresses.filter((address) => address !== loopback.v4 && address !== loopback.v6)).to.deep.equal([]);
    expect(processes.find(({ command }) => command.includes('beam.smp'))?.command).not.to.contain('confirm_timeout');
  });

  it('leaves no process after Ctrl-C', async () => {
    const processes = listDescendants(shop.program);
    shop.program.child.kill('SIGINT');
    expect(await shop.program.exited).to.equal(0);
    await eventually(() => expect(listSurvivors(processes)).to.deep.equal([]));
    expect(shop.program.stderr()).not.to.contain('unexpectedly');
  });

  it('keeps its addresses at the next start, and gives one voucher when the service that it left out is started by hand', async () => {
    const readUrls = () => readFileSync(join(env.DATA_DIR, 'rabbitmq/servers.env'), 'utf8');
    const earlier = readUrls();
    shop = await startShop(env, '--without', 'voucher');
    expect(readUrls())
      .to.equal(earlier)
      .and.to.match(/^DATABASE_URL=postgres:.*\nAMQP_URL=amqp:.*\n$/);

    const headers = { Authorization: 'Bearer thisisajwttoken', 'Content-Type': 'application/json' };
    const body = '{"amount":"207.00","description":"test"}';
    const { id } = (await (await fetch(`${shop.url}/api/orders`, { method: 'POST', headers, body })).json()) as { id: string };
    const get = async (path: string) => (await fetch(shop.url + path, { headers })).text();
    await until(
      () => get(`/api/orders/${id}`),
      (order) => order.includes('"status":"delivered"'),
    );

    const byHand = new ShellCommand(await shop.program.says(/^ {2}(PORT=.* voucher)$/m), { cwd: directory });
    try {
      const vouchers = await until(
        () => get('/api/vouchers'),
        (list) => list.includes(id),
      );
      expect(vouchers.split(id)).to.have.length(2);
    } finally {
      await byHand.end('SIGTERM');
    }
  });

  it('ends when RabbitMQ dies, says so last, and leaves no process', async () => {
    const processes = listDescendants(shop.program);
    process.kill(processes.find(({ command }) => command.includes('beam.smp'))?.pid ?? expect.fail('no broker'), 'SIGKILL');
    expect(await shop.program.exited).to.equal(1);
    expect(shop.program.stderr()).to.match(/RabbitMQ ended unexpectedly.*\n$/);
    await eventually(() => expect(listSurvivors(processes)).to.deep.equal([]));
  });

  it('refuses data that was moved, whose queues would never become ready', async () => {
    const moved = join(directory, 'moved');
    await rename(env.DATA_DIR, moved);
    await expectRefusal({ DATA_DIR: moved }, `${join('my data', 'rabbitmq')}, where they were created`);
  });

  for (const name of ["Ada's shop", 'Документы'])
    it(`refuses the folder ${name}, in which RabbitMQ would hang or crash`, () =>
      expectRefusal({ DATA_DIR: join(directory, name) }, 'Set DATA_DIR'));
});

/** As `/proc/net/tcp` writes them. */
const loopback = { v4: '0100007F', v6: '00000000000000000000000001000000' };

const listListeningAddresses = (pids: readonly number[]): readonly string[] => {
  const files = new Set(pids.flatMap(listOpenFiles));
  const tables = ['/proc/net/tcp', '/proc/net/tcp6'].filter(existsSync).map((path) => readFileSync(path, 'utf8'));
  const sockets = tables.flatMap((table) => table.split('\n')).map((line) => line.trim().split(/\s+/));
  const listening = sockets.filter((fields) => fields[3] === '0A' && files.has(`socket:[${fields[9]}]`));
  return listening.map(([, local = '']) => local.replace(/:.*/, ''));
};

const listOpenFiles = (pid: number): readonly string[] =>
  unlessGone(() => readdirSync(`/proc/${pid}/fd`)).flatMap((fd) => unlessGone(() => [readlinkSync(`/proc/${pid}/fd/${fd}`)]));

/** A connection, or PostgreSQL's process for it, can end at any moment. */
const unlessGone = (read: () => readonly string[]): readonly string[] => {
  try {
    return read();
  } catch {
    return [];
  }
};
