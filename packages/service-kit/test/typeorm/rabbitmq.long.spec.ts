import { Database } from '@ordermill/eventing/event-sourcing';
import { Arrivals, createEmptyDatabase, untilWaiting } from '@ordermill/eventing/testing';
import { type PrivateRabbitmq, skipWithoutRabbitmq, startRabbitmq } from '@ordermill/testbed';
import { expect } from 'chai';
import { defineTypeOrmService, extendService, TypeOrmUnitOfWork } from '../../src/index.js';
import { bareService, startHost, stopHosts, until } from '../support/host.js';
import { appendOrderEvent, basics } from '../support/orders.js';

describe('Extended and added services on RabbitMQ', () => {
  let broker: PrivateRabbitmq | undefined;
  const options = (env = {}) => ({ broker: broker?.url ?? '', env });
  const order = bareService('order');

  before(async function () {
    skipWithoutRabbitmq(this);
    broker = await startRabbitmq();
  });
  afterEach(stopHosts);
  after(() => broker?.kill());

  it('gives an approving service that starts last all earlier orders, and skips the types that it does not handle', async () => {
    const database = (await startHost([order], options({ ORDER_APPROVALS: 'fraud' }))).get(order, Database);
    const created = { ...basics, description: '', paymentMode: 'auto', discount: '0.00', items: [] };
    const subject = await appendOrderEvent(database, 'order.created', created);
    await appendOrderEvent(database, 'order.confirmed', basics, subject);
    await appendOrderEvent(database, 'order.delivered', basics, subject);
    const heard = new Arrivals<string>();
    const fraud = defineTypeOrmService({
      name: 'fraud',
      adapters: (_get, eventing) => {
        eventing
          .consumer('orders', { ordered: true })
          .on('order.created', ({ type }) => heard.add(type))
          .on('order.delivered', ({ type }) => heard.add(type));
      },
    });
    const { get } = await startHost([fraud], options());
    // The consumer is ordered, so an event that fails would keep the last one from being handled.
    await heard.until((all) => all.length === 2);
    expect(heard.all).to.deep.equal(['order.created', 'order.delivered']);
    expect(await get(fraud, TypeOrmUnitOfWork).manager.query('select from eventing.dead_letters')).to.have.length(0);
  });

  it('publishes nothing until every service of the process has subscribed', async () => {
    const heard = new Arrivals<string>();
    const sender = defineTypeOrmService({ name: 'sender', adapters: () => undefined });
    const receiver = defineTypeOrmService({
      name: 'receiver',
      adapters: (_get, eventing) => void eventing.on('sender.waited', ({ type }) => heard.add(type)),
    });
    const first = await startHost([sender], options());
    const [stored] = first.services;
    await stopHosts();
    const senderDatabase = await openAt(stored?.database ?? '');
    await senderDatabase.query({
      text: `insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata)
             values ('sender', 'one', 'sender.waited', 1, 'one', now(), '{}', '{"source":"/sender","correlationid":"one"}')`,
    });
    // The receiver cannot register itself, and so cannot subscribe, while this lock is held.
    const receiverUrl = await createEmptyDatabase();
    const receiverDatabase = await openAt(receiverUrl, 'receiver');
    await receiverDatabase.migrate();
    const locker = await receiverDatabase.pool.connect();
    await locker.query('begin; lock table eventing.instances');
    const services = [
      { module: sender, database: stored?.database ?? '' },
      { module: receiver, database: receiverUrl },
    ];
    await senderDatabase.query({ text: 'delete from eventing.instances' });
    const starting = startHost([], { ...options(), services });
    await until(async () => (await senderDatabase.query({ text: 'select from eventing.instances' })).length > 0);
    // A relay that had started would take its lease within these round trips.
    for (let round = 0; round < 200; round += 1)
      expect(await senderDatabase.query({ text: 'select from eventing.relays where leader is not null' })).to.have.length(0);
    await locker.query('commit');
    locker.release();
    await starting;
    await heard.until((all) => all.length === 1);
    await Promise.all([senderDatabase.close(), receiverDatabase.close()]);
  });

  it('keeps the subscription of an extension to a type that its service handled in an earlier release', async () => {
    const heard = new Arrivals<string>();
    const payment = extendService(bareService('payment'), {
      adapters: () => ({ handlers: { 'order.confirmed': ({ subject }) => Promise.resolve(heard.add(subject)) } }),
    });
    await startHost([payment], options());
    await stopHosts();
    const database = (await startHost([order], options())).get(order, Database);
    const subject = await appendOrderEvent(database, 'order.confirmed');
    await untilWaiting(options().broker, 'ordermill.payment', 1);
    await startHost([payment], options());
    await heard.until((all) => all.includes(subject));
  });
});

const openAt = (url: string, service = 'sender') =>
  Database.open({ url, name: new URL(url).pathname.slice(1), service, entities: [], migrations: [] });
