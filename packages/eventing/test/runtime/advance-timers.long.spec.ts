import { expect } from 'chai';
import sinon from 'sinon';
import { InvalidValue } from '../../src/index.js';
import { countOf, gate, Services, transports } from '../support/services.js';
import { day, failureOf, hour, hoursAhead, setTimer } from './moved-time.js';

for (const transport of transports.slice(0, 2))
  describe(`advance ${transport}`, () => {
    let services: Services;
    beforeEach(async function () {
      services = await Services.create(this, transport);
    });
    afterEach(() => services.close());

    it('fires timers of all consumers at their times, in order', async () => {
      const seen: string[] = [];
      const shop = services.open();
      for (const consumer of [shop, shop.consumer('mail')])
        consumer.on(
          'mail.due',
          ({ subject, time }) => void seen.push(`${subject} ${hoursAhead(time)} ${hoursAhead(shop.now())}`),
        );
      await shop.start();
      await setTimer(services, shop, 'a', 3 * day);
      await setTimer(services, shop, 'b', 2 * day, 'mail');
      await shop.advance(day);
      expect([seen, hoursAhead(shop.now())]).to.deep.equal([[], 24]);

      const at = (hours: number): Date => new Date(shop.now().getTime() + hours * hour);
      await setTimer(services, shop, 'c', hour, 'mail');
      await services.database.transaction(async (tx) => {
        await shop.schedule(tx, { key: 'd', at: at(2), type: 'mail.due', subject: 'd', data: {} });
        await shop.schedule(tx, { consumer: 'mail', key: 'e', at: at(3), type: 'mail.due', subject: 'e', data: {} });
        await shop.schedule(tx, { key: 'f', at: at(49), type: 'mail.due', subject: 'f', data: {} });
      });
      await shop.advance(2 * day);
      expect(seen).to.deep.equal(['c 25 25', 'd 26 26', 'e 27 27', 'b 48 48', 'a 72 72']);
      expect(services.errors.all).to.deep.equal([]);
    });
  });

describe('advance', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'within a process', { isMigrated: false });
  });
  afterEach(() => (sinon.restore(), services.close()));

  it('gives the moved time to an instance that only sets timers, and never starts', async () => {
    const times: string[] = [];
    const worker = services.open().on('mail.due', ({ time }) => void times.push(time));
    await worker.start();
    await worker.advance(day);
    const web = services.open();
    const at = new Date(web.now().getTime() + hour);
    await services.database.transaction((tx) => web.schedule(tx, { key: 'a', at, type: 'mail.due', subject: 'a', data: {} }));
    await worker.advance(hour);
    expect([hoursAhead(at), times]).to.deep.equal([25, [at.toISOString()]]);
  });

  it('adds up calls that overlap', async () => {
    const seen: number[] = [];
    const [shop, audit] = [services.open(), services.open({ service: 'audit' })];
    await Promise.all([shop.on('mail.due', () => void seen.push(hoursAhead(shop.now()))).start(), audit.start()]);
    for (const hours of [1, 30, 50]) await setTimer(services, shop, `${hours}`, hours * hour);
    await Promise.all([shop.advance(day), audit.advance(day)]);
    expect([seen, hoursAhead(shop.now())]).to.deep.equal([[1, 30], 48]);
  });

  it('does not visit the endless retries of a timer that has failed after its last delay', async () => {
    const failedAt = new Set<number>();
    const shop = services.open({ retry: { attempts: 1, delays: [] } }).on('mail.due', () => {
      failedAt.add(hoursAhead(shop.now()));
      throw new Error('broken');
    });
    await shop.start();
    await setTimer(services, shop, 'a', hour);
    await shop.advance(30 * day);
    expect([...failedAt]).to.deep.equal([1, 720]);
  });

  it('leaves claims, retention and timeoutMs in real time', async () => {
    const shop = services.open({ timeoutMs: hour }).on('thing.made', () => undefined);
    await shop.start();
    await services.publish(shop, ['a1']);
    await shop.idle();
    await services.pool.query(
      `insert into eventing.jobs (consumer, event_id, type, subject, body, envelope, claim, claimed_until)
       values ('other', '', '', '', '', '{}', gen_random_uuid(), now() + interval '1 hour');
       insert into eventing.held_subjects (consumer, source, subject, tail, claim, due)
       values ('other', '', '', 1, gen_random_uuid(), now() + interval '1 hour')`,
    );
    await shop.advance(90 * day);
    const rows = [
      'jobs where claimed_until > now()',
      'held_subjects where due > now()',
      `inbox where handled_at > now() - interval '1 hour'`,
      `event_log where appended_at > now() - interval '1 hour'`,
    ];
    expect(await Promise.all(rows.map((table) => countOf(services, table)))).to.deep.equal([1, 1, 1, 1]);
  });

  it('rejects when the service stops meanwhile', async () => {
    const [begun, finished] = [gate(), gate()];
    const shop = services.open().on('mail.due', () => (begun.open(), finished.opened));
    await shop.start();
    await setTimer(services, shop, 'a', hour);
    const advancing = failureOf(shop.advance(day));
    await begun.opened;
    const stopping = shop.stop();
    expect(String(await advancing)).to.equal('Error: shop stopped during advance()');
    finished.open();
    await stopping;
  });

  it('refuses a bad time, and a call before the start, in a handler, on RabbitMQ or in production', async () => {
    const refusals: unknown[] = [];
    const shop = services.open();
    shop.consumer('search').onBatch('thing.made', async () => void refusals.push(await failureOf(shop.advance(1))));
    refusals.push(await failureOf(shop.advance(1)));
    await shop.start();
    await services.publish(shop, ['a1']);
    await shop.idle();
    refusals.push(await failureOf(services.open({ broker: 'amqp://127.0.0.1' }).advance(1)));
    for (const ms of [-1, 0.5, NaN, Infinity, '1000', undefined, new Date()])
      expect(await failureOf(shop.advance(ms as number))).to.be.instanceOf(InvalidValue);
    sinon.stub(process, 'env').value({ ...process.env, NODE_ENV: 'production' });
    refusals.push(await failureOf(shop.advance(day)));
    expect(refusals.map(String)).to.deep.equal([
      'Error: Call start() before advance()',
      'Error: advance() waits for all handlers, so a handler cannot call it',
      "Error: advance() cannot move the time of RabbitMQ: in tests, leave out `broker` or set it to 'memory'",
      'Error: advance() is for tests, and is refused with NODE_ENV=production',
    ]);
    expect(hoursAhead(shop.now())).to.equal(0);
  });

  it('refuses while a service of the database runs in another process', async () => {
    const shop = services.open();
    await shop.start();
    await services.pool.query(
      `insert into eventing.instances (id, service, namespace, process, transport, consumers, seen_at)
       values ('1', 'billing', 'acme', 'other', 'postgres', '{}', now() + interval '1 hour')`,
    );
    expect(String(await failureOf(shop.advance(day)))).to.include('cannot move the time of billing');
    expect(hoursAhead(shop.now())).to.equal(0);
  });
});
