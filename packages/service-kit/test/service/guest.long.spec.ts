import { Database } from '@ordermill/eventing/event-sourcing';
import { Arrivals, createEmptyDatabase } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { pino } from 'pino';
import sinon from 'sinon';
import { createLogger, type EmbeddedServices, startServices } from '../../src/index.js';
import { bareService } from '../support/host.js';
import { appendOrderEvent } from '../support/orders.js';

describe('An application that starts the order service beside a running shop', () => {
  let urls: { order: string; payment: string };
  let paid: Arrivals<string>;
  let errors: string[];
  const running: EmbeddedServices[] = [];

  beforeEach(async () => {
    urls = { order: await createEmptyDatabase(), payment: await createEmptyDatabase() };
    paid = new Arrivals();
    errors = [];
  });
  afterEach(async () => {
    sinon.restore();
    await Promise.all(running.splice(0).map((each) => each.stop()));
  });

  const order = bareService('order');
  const payment = bareService('payment', {
    handlers: { 'order.delivered': ({ subject }) => Promise.resolve(paid.add(subject)) },
  });

  const start = async (modules: readonly (typeof order)[], log = createLogger('silent')) => {
    const services = modules.map((module) => ({ module, database: module.name === 'order' ? urls.order : urls.payment }));
    const started = await startServices({
      services,
      authenticate: () => undefined,
      env: { ORDER_HANDLER_DELAYS_MS: '3600000' },
      log,
    });
    running.push(started);
    return started;
  };
  const startShop = () => start([order, payment]);
  const startGuest = async () => {
    const guest = await start([order], pino({ level: 'error' }, { write: (line) => void errors.push(line) }));
    return guest.get(order, Database);
  };
  const hasLeader = async (database: Database) =>
    (await database.query({ text: 'select from eventing.relays where leader is not null' })).length > 0;
  /** The service reads its pauses as often as it tries to lead and looks for due work. */
  const untilItHasPolled = async (database: Database, polls = 2) => {
    const queries = sinon.spy(database, 'query');
    await until(() => queries.args.filter(([{ text }]) => text.includes('eventing.pauses')).length >= polls);
  };

  it('leaves the events of a restart to the shop, and names readServices once', async () => {
    const shop = await startShop();
    const database = await startGuest();
    await shop.stop();
    const subject = await appendOrderEvent(database, 'order.delivered');
    await untilItHasPolled(database);
    await startShop();
    await paid.until((all) => all.includes(subject));
    expect(errors).to.have.length(1);
    expect(errors[0]).to.include('readServices');
  });

  it('leaves a stored retry to the shop, whose extension it lacks', async () => {
    const withHandler = (name: string) =>
      bareService('order', { handlers: { 'order.delivered': () => Promise.resolve(paid.add(name)) } });
    const failing = bareService('order', { handlers: { 'order.delivered': () => Promise.reject(new Error('not yet')) } });
    const shop = await start([failing, payment]);
    await appendOrderEvent(shop.get(order, Database), 'order.delivered');
    await until(async () => (await shop.get(order, Database).query({ text: 'select from eventing.jobs' })).length > 0);
    const database = (await start([withHandler('guest')])).get(order, Database);
    await shop.stop();
    await database.query({ text: 'update eventing.jobs set due = now()' });
    await untilItHasPolled(database, 3);
    await start([withHandler('shop'), payment]);
    await paid.until((all) => all.includes('shop'));
    expect(paid.all).not.to.include('guest');
  });

  it('gives up the lease before the first event of a shop that starts later', async () => {
    const database = await startGuest();
    await until(() => hasLeader(database));
    expect(errors).to.deep.equal([]);
    await startShop();
    const subject = await appendOrderEvent(database, 'order.delivered');
    await paid.until((all) => all.includes(subject));
    expect(errors).to.have.length(1);
  });

  it('leaves the events to a shop that is down, until the database is handed over as its error says', async () => {
    await (await startShop()).stop();
    const database = await startGuest();
    const subject = await appendOrderEvent(database, 'order.delivered');
    await untilItHasPolled(database);
    expect(await hasLeader(database)).to.equal(false);
    expect(errors[0]).to.include('has run with the service payment');
    const shop = await startShop();
    await paid.until((all) => all.includes(subject));
    await shop.stop();

    await database.query({ text: /delete from [^"]*/.exec(errors[0] ?? '')?.[0] ?? '' });
    await startGuest();
    await until(() => hasLeader(database));
    expect(errors).to.have.length(1);
  });

  it('neither publishes nor records its routes in the database of a shop on RabbitMQ that is down', async () => {
    // The shop stops first, because a running shop writes its own transport again.
    await (await start([order])).stop();
    const client = new pg.Client(urls.order);
    await client.connect();
    await client.query(`update eventing.publishers set transport = 'rabbitmq'`);
    await client.end();
    const database = await startGuest();
    await untilItHasPolled(database);
    expect(await hasLeader(database)).to.equal(false);
    expect(errors[0]).to.include('has run with a broker');
    expect(await database.query({ text: 'select transport from eventing.publishers' })).to.deep.equal([
      { transport: 'rabbitmq' },
    ]);
  });

  it('does not stop the shop with a handler that only it has', async () => {
    const database = (await startShop()).get(order, Database);
    await start([bareService('order', { handlers: { 'order.delivered': () => Promise.resolve() } })]);
    const subject = await appendOrderEvent(database, 'order.delivered');
    await paid.until((all) => all.includes(subject));
  });

  it('leaves the events to a replica in which another service has one more handler', async () => {
    const database = (await start([order, bareService('payment')])).get(order, Database);
    await until(() => hasLeader(database));
    await startShop();
    const subject = await appendOrderEvent(database, 'order.delivered');
    await paid.until((all) => all.includes(subject));
  });

  it('publishes as before beside a replica with the same services', async () => {
    const replica = await start([order]);
    const database = await startGuest();
    await replica.stop();
    await until(() => hasLeader(database));
    expect(errors).to.deep.equal([]);
  });
});
