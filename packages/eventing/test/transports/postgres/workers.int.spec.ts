import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { InvalidValue } from '../../../src/index.js';
import { gate, Services, subjects, textOf, writeEffect, countOf } from '../../support/services.js';

const codesOf = async (eventing: { status(): Promise<{ readonly problems: readonly { code: string }[] }> }) =>
  (await eventing.status()).problems.map(({ code }) => code);

describe("Workers with broker: 'postgres'", () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL');
  });
  afterEach(() => services.close());

  it('share the events of an instance that only publishes, also those that came while they were down', async () => {
    const [web, both] = [services.open(), gate()];
    const busy = new Set<number>();
    const workers = [0, 1].map((n) =>
      services.open({ concurrency: 2 }).on('thing.*', async (event, tx) => {
        if (busy.add(n).size === 2) both.open();
        await both.opened;
        await writeEffect(event, tx);
      }),
    );
    await web.start();
    await workers[0]?.start();
    await workers[0]?.stop();
    await services.publish(web, subjects(30));
    await until(async () => (await countOf(services, 'jobs')) === 30);
    for (const worker of workers) await worker.start();
    await web.idle();
    expect(await services.effects()).to.have.members(subjects(30));
    expect(await countOf(services, 'jobs')).to.equal(0);
    expect(services.errors.all).to.deep.equal([]);
  });

  it('hear other services of their namespace, from the first start of a publisher that lists them', async () => {
    const shop = services.open({ subscribers: { mail: ['thing.*'], 'depot.stock': { patterns: ['#'], ordered: true } } });
    const stranger = services.open({ service: 'stranger', namespace: 'other' }).on('#', writeEffect);
    await stranger.start();
    await shop.start();
    await services.publish(shop, ['a1', 'a2']);
    await shop.idle();
    const depot = services.open({ service: 'depot' });
    depot.consumer('stock', { ordered: true }).on('#', (event, tx) => writeEffect({ data: { text: `${textOf(event)}!` } }, tx));
    await services.open({ service: 'mail' }).on('thing.*', writeEffect).start();
    await shop.idle();
    await depot.start();
    await Promise.all([shop.idle(), stranger.idle()]);
    expect(await services.effects()).to.deep.equal(['a1', 'a2', 'a1!', 'a2!']);
  });

  it('do not start without their subscription', async () => {
    const first = services.open();
    await first.start();
    await services.pool.query('alter table eventing.queues add constraint closed check (false)');
    expect(await services.open().on('thing.*', writeEffect).start().catch(String)).to.include('"closed"');
  });

  it('get each event once when the statement that copies it fails, or its answer is lost', async () => {
    let faults = 0;
    const query: typeof services.database.query = async (statement) => {
      const fault = statement.text.includes('insert into eventing.jobs') ? (faults += 1) : 0;
      const rows = fault === 1 ? [] : await services.database.query<never>(statement);
      if (fault === 1 || fault === 2) throw new Error('Connection terminated');
      return rows;
    };
    const web = services.open({ database: { ...services.database, query }, subscribers: { mail: ['#'] } });
    await web.start();
    await services.publish(web, ['a', 'b']);
    await until(() => faults === 2);
    await services.publish(web, ['c']);
    await web.idle();
    const { rows } = await services.pool.query<{ subject: string }>('select subject from eventing.jobs order by due');
    expect(rows.map(({ subject }) => subject)).to.deep.equal(['a', 'b', 'c']);
  });

  it('are named by status() when none runs and events wait', async () => {
    const web = services.open({ subscribers: { 'shop.mail': ['#'] } });
    await web.start();
    await services.publish(web, ['a']);
    await web.idle();
    expect(await codesOf(web)).to.deep.equal([]);
    await services.pool.query(`update eventing.jobs set due = now() - interval '20 seconds'`);
    expect(await codesOf(web)).to.deep.equal(['consumer_missing']);
  });

  it('refuse an exchange', () => {
    expect(() => services.open().consumer('old', { exchange: 'legacy' })).to.throw(InvalidValue, /exchange: needs RabbitMQ/);
    expect(() => services.open({ subscribers: { old: { patterns: ['#'], exchange: 'legacy' } } })).to.throw(/subscribers.old/);
  });
});

describe('A service without the option broker', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this);
  });
  afterEach(() => services.close());

  it('keeps the events for a worker that is down', async () => {
    const web = services.open({ broker: undefined });
    const worker = services.open({ broker: undefined }).on('thing.*', writeEffect);
    await worker.start();
    await worker.stop();
    await services.open({ broker: undefined }).start();
    await services.publish(web, ['a']);
    await until(async () => (await web.status()).pending === 0);
    await services.open({ broker: undefined }).on('thing.*', writeEffect).start();
    expect(await services.effects(1)).to.deep.equal(['a']);
  });

  it("does not start with a handler for the shop's events, which would never arrive", async () => {
    const eventing = services.open({ broker: undefined, namespace: 'ordermill' }).on('order.created', writeEffect);
    expect(await eventing.start().catch(String)).to.match(/order\.created.*'memory'/);
  });
});
