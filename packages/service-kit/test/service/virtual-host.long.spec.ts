import { createEmptyDatabase, withChannel } from '@ordermill/testbed/eventing';
import { eventually, type PrivateRabbitmq, skipWithoutRabbitmq, startRabbitmq } from '@ordermill/testbed';
import { expect } from 'chai';
import { pino } from 'pino';
import { VirtualHostGuard } from '../../src/internal.js';
import { bareService, failureOf, startHost, stopHosts } from '../support/host.js';

describe('Two shops on one virtual host', () => {
  let broker: PrivateRabbitmq | undefined;
  let url: string;
  let warnings: string[];
  const log = pino({ level: 'warn' }, { write: (line) => void warnings.push(line) });

  const permit = (write: string) => broker?.rabbitmqctl('set_permissions', 'guest', '^ordermill\\.', write, '^ordermill\\.');
  const permitAsDocumented = () => permit('^(ordermill\\.|amq\\.default$)');
  const deleteExchange = (name: string) => withChannel(url, (channel) => channel.deleteExchange(name));
  const createEvents = () => withChannel(url, (channel) => channel.assertExchange('ordermill.events', 'topic'));
  const arrive = (DATABASE_PREFIX?: string, claim = false) =>
    new VirtualHostGuard([url], { env: { DATABASE_PREFIX }, log, claim }).verify(new AbortController().signal);
  const startShop = (DATABASE_PREFIX?: string) => startHost([bareService('order')], { broker: url, env: { DATABASE_PREFIX } });

  before(async function () {
    skipWithoutRabbitmq(this);
    broker = await startRabbitmq();
    url = broker.url;
    await permitAsDocumented();
  });
  beforeEach(async () => {
    warnings = [];
    await deleteExchange('ordermill.shop');
    await deleteExchange('ordermill.events');
  });
  afterEach(stopHosts);
  after(() => broker?.kill());

  it('accepts all programs of one shop, and none of another that starts at the same time', async () => {
    const prefixes = ['live', 'staging', 'live', 'staging', 'live', 'staging'];
    const outcomes = await Promise.allSettled(prefixes.map((prefix) => arrive(prefix).then(createEvents)));
    const accepted = prefixes.filter((_prefix, index) => outcomes[index]?.status === 'fulfilled');
    expect(accepted.join()).to.be.oneOf(['live,live,live', 'staging,staging,staging']);
    expect(warnings).to.deep.equal([]);
  });

  it('tells shared shops apart by their databases, and lets a shop whose database was renamed claim its queues', async () => {
    const arriveShared = (database: string, claim = false) => {
      const env = { DATABASE_LAYOUT: 'shared', DATABASE_URL: `postgres://localhost/${database}` };
      return new VirtualHostGuard([url], { env, log, claim }).verify(new AbortController().signal);
    };
    await arriveShared('live');
    await createEvents();
    await arriveShared('live');
    expect(await failureOf(() => arriveShared('staging'))).to.include('shared database is not "staging"');
    expect(await failureOf(arrive)).to.include('DATABASE_LAYOUT is shared');
    expect(await failureOf(() => arrive('live'))).to.include('DATABASE_LAYOUT is shared');

    await deleteExchange('ordermill.shop');
    await arriveShared('renamed', true);
    await arriveShared('renamed');
  });

  it('refuses a shop with the default prefix on a marked virtual host, before it declares anything', async () => {
    await arrive('live');
    expect(await failureOf(startShop)).to.include('DATABASE_PREFIX is not "ordermill"');
    await deleteExchange('ordermill.shop');
    await arrive('staging');
  });

  it('refuses the virtual host of a shop with the default prefix, until it is claimed', async () => {
    await arrive();
    await createEvents();
    expect(await failureOf(() => arrive('staging'))).to.include('topology apply --claim');
    await arrive('ordermill');
    await arrive('staging', true);
    await arrive('staging');
    expect(await failureOf(() => arrive('other', true))).to.include('DATABASE_PREFIX is not "other"');
  });

  it('leaves the virtual host free after a start that the database refuses', async () => {
    const services = [{ module: bareService('order'), database: await createEmptyDatabase() }];
    const shared = { DATABASE_LAYOUT: 'shared' };
    await startHost([], { services, env: shared });
    await stopHosts();
    // The bus would have time to connect while the first service opens its own database.
    const both = [{ module: bareService('payment'), database: await createEmptyDatabase() }, ...services];
    for (const env of [{}, { DATABASE_PREFIX: 'wrong' }])
      expect(await failureOf(() => startHost([], { services: both, broker: url, env }))).to.include('holds a whole shop');
    await startHost([], { services, broker: url, env: shared });
  });

  it('lets the console check a mark, but not create one', async () => {
    const check = () =>
      new VirtualHostGuard([url], { env: { DATABASE_PREFIX: 'wrong' }, log, onlyChecks: true }).verify(
        new AbortController().signal,
      );
    await check();
    await arrive('live');
    expect(await failureOf(check)).to.include('DATABASE_PREFIX is not "wrong"');
  });

  it('restores a lost mark when a running shop reconnects', async () => {
    await startShop('live');
    await deleteExchange('ordermill.shop');
    await broker?.rabbitmqctl('close_all_connections', 'test');
    await eventually(() => arrive('live'));
  });

  it('starts a shop while its broker is down, and keeps it out when the broker is back', async () => {
    await arrive('live');
    await broker?.stop();
    await startHost([bareService('order')], { broker: url, log });
    await broker?.start();
    await eventually(() => expect(warnings.join()).to.include('this virtual host belongs to'));
  });

  it('only warns if the account may not create the mark, also at its next start', async () => {
    await permit('^amq\\.default$');
    try {
      await arrive('live');
      await createEvents();
      await arrive('live');
    } finally {
      await permitAsDocumented();
    }
    expect(warnings.filter((line) => line.includes('may not read or create'))).to.have.length(2);
  });
});
