import { rm } from 'node:fs/promises';
import {
  type Environment,
  eventually,
  freePort,
  mainOf,
  type PrivateRabbitmq,
  skipWithoutRabbitmq,
  startProgram,
  startRabbitmq,
  stopPrograms,
  temporaryDirectory,
} from '@ordermill/testbed';
import { expect } from 'chai';

describe('The commands beside a shop with webhooks in one embedded database', () => {
  const since = new Date().toISOString();
  let broker: PrivateRabbitmq | undefined;
  let dataDir: string | undefined;
  let settings: Environment;

  const run = async (words: string, env: Environment = {}, expectedCode = 0): Promise<string> => {
    const { exited, stdout, stderr } = startProgram(mainOf('cli'), { ...settings, ...env }, words.split(' '));
    expect(await exited, stdout() + stderr()).to.equal(expectedCode);
    return stdout() + stderr();
  };
  const listRepublished = (output: string) => output.match(/(?<=^postgres \| )\S+(?=: \d+ events? will be published again)/gm);

  before(async function () {
    skipWithoutRabbitmq(this);
    broker = await startRabbitmq();
    dataDir = await temporaryDirectory('ordermill-commands-');
    settings = {
      DATABASE_LAYOUT: 'shared',
      DATA_DIR: dataDir,
      AMQP_URL: broker.url,
      WEBHOOK_URL: `http://127.0.0.1:${await freePort()}`,
      WEBHOOK_SECRET: `whsec_${Buffer.alloc(32).toString('base64')}`,
    };
    await startProgram(mainOf('standalone'), { ...settings, PORT: '0' }).says(/ordermill ready/);
    await eventually(() => run('topology apply --yes'));
  });
  after(async () => {
    await stopPrograms();
    await broker?.kill();
    if (dataDir) await rm(dataDir, { recursive: true });
  });

  it('check the schema once', async () => {
    expect(await run('eventing status')).to.match(/^postgres \| The schema eventing has version \d+\.\n$/);
  });

  it('create all queues on a new virtual host, mark it, and send the events of each service again', async () => {
    await broker?.rabbitmqctl('add_vhost', 'restored');
    await broker?.rabbitmqctl('set_permissions', '-p', 'restored', 'guest', '.*', '.*', '.*');
    const AMQP_URL = `${broker?.url}/restored`;
    const output = await run(`restore-queues --since ${since}`, { AMQP_URL });
    expect(output).to.contain('ordermill.order,').and.contain('ordermill.webhook.deliveries');
    expect(listRepublished(output)).to.have.members(['event-store', 'order', 'payment', 'voucher', 'webhook']);
    expect(await run('topology apply --yes', { AMQP_URL, DATABASE_LAYOUT: '' }, 1)).to.contain('DATABASE_LAYOUT');
  });

  it('change only the service of --service', async () => {
    expect(listRepublished(await run(`eventing republish --since ${since} --service order`))).to.deep.equal(['order']);
    expect(await run('eventing erase --service webhook --subject none')).to.contain('webhook: deleted rows: 0');
  });

  for (const [words, env, reason] of [
    ['eventing refused --service mail', {}, '"mail" has not published'],
    ['eventing status', { DATABASE_LAYOUT: '' }, 'DATABASE_LAYOUT'],
    ['eventing migrate', { DATABASE_PREFIX: 'staging' }, 'DATABASE_PREFIX'],
  ] as const)
    it(`refuse "${words}" with ${JSON.stringify(env)}`, async () => {
      expect(await run(words, env, 1)).to.contain(reason);
    });
});
