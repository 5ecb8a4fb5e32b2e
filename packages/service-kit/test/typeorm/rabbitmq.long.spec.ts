import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { defineEvent } from '@ordermill/contracts';
import { Database } from '@ordermill/eventing/event-sourcing';
import { Arrivals, createEmptyDatabase, untilWaiting, withChannel } from '@ordermill/testbed/eventing';
import { type PrivateRabbitmq, repository, skipWithoutRabbitmq, startRabbitmq, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { z } from 'zod';
import { defineTypeOrmService, extendService, TypeOrmUnitOfWork } from '../../src/index.js';
import { bareService, startHost, stopHosts } from '../support/host.js';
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

  const deleteQueues = (...names: readonly string[]) =>
    withChannel(options().broker, async (channel) => {
      for (const name of names) await channel.deleteQueue(`ordermill.${name}`);
    });

  it('keeps the answer of an approving service for an order service that has not started yet', async () => {
    await deleteQueues('order');
    const credit = defineTypeOrmService({
      name: 'credit',
      adapters: (_get, eventing) => void eventing.consumer('orders', { ordered: true }).on('order.created', () => undefined),
    });
    const unitOfWork = (await startHost([credit], options({ ORDER_APPROVALS: 'credit' }))).get(credit, TypeOrmUnitOfWork);
    await unitOfWork.run(() => unitOfWork.publish({ type: 'credit.order-approved', subject: 'one', data: {} }));
    await untilWaiting(options().broker, 'ordermill.order', 1);
    await deleteQueues('order');
  });

  it('loses no event in either direction on an empty broker, after create-queues', async () => {
    const heard = new Arrivals<string>();
    const mailed = defineEvent('mail.sent', z.object({}), { description: 'A mail went out.' });
    const extended = extendService(order, {
      catalog: { 'mail.sent': mailed },
      adapters: () => ({ handlers: { 'mail.sent': ({ type }) => Promise.resolve(heard.add(type)) } }),
    });
    const mail = defineTypeOrmService({
      name: 'mail',
      adapters: (_get, eventing) =>
        void eventing.consumer('send', { ordered: true }).on('order.delivered', ({ type }) => heard.add(type)),
    });
    const { services } = await startHost([extended, mail], options());
    await stopHosts();
    const createQueues = (DATABASE_URL = '') => {
      const command = [join(repository, 'packages/eventing/dist/src/cli.js'), 'create-queues'];
      return promisify(execFile)(process.execPath, command, { env: { DATABASE_URL, AMQP_URL: options().broker } });
    };
    await deleteQueues('order');
    await createQueues(services[0]?.database);

    // Each publishes while the other is down.
    const startOnly = (name: string) =>
      startHost([], { ...options(), services: services.filter(({ module }) => module.name === name) });
    const unitOfWork = (await startOnly('mail')).get(mail, TypeOrmUnitOfWork);
    await unitOfWork.run(() => unitOfWork.publish({ type: 'mail.sent', subject: crypto.randomUUID(), data: {} }));
    await untilWaiting(options().broker, 'ordermill.order', 1);
    await stopHosts();
    await deleteQueues('mail.send');
    await createQueues(services[1]?.database);
    await appendOrderEvent((await startOnly('order')).get(order, Database), 'order.delivered');
    await untilWaiting(options().broker, 'ordermill.mail.send', 1);
    await startOnly('mail');
    await heard.until((all) => all.length === 2);
    expect(heard.all).to.have.members(['mail.sent', 'order.delivered']);
  });
});

const openAt = (url: string, service = 'sender') =>
  Database.open({ url, name: new URL(url).pathname.slice(1), service, entities: [], migrations: [] });
