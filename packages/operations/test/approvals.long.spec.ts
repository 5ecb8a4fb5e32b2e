import { ServiceDatabase } from '@ordermill/console/internal';
import { eventStoreModule } from '@ordermill/event-store-core';
import { eraseEvents } from '@ordermill/event-store-core/operations';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { CancelOrder, ManageOrder, orderModule, PlaceOrder, ReadOrders } from '@ordermill/order-core';
import { orderData } from '@ordermill/order-core/operations';
import { createLogger, defineTypeOrmService, type EmbeddedServices, startServices } from '@ordermill/service-kit';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { eraseIn } from '../src/shop/erasure-sql.js';
import { orderProblems } from '../src/shop/order-problems.js';
import { operationsOptions } from '../src/shop/service.js';
import { shopApplication } from '../src/shop/shop.js';

describe('Approvals, for an operator', () => {
  const fraud = defineTypeOrmService({
    name: 'fraud',
    adapters: (_get, eventing) => {
      eventing.consumer('orders', { ordered: true }).on('order.created', async ({ subject, data }, tx) => {
        if (data.userId === 'zoe')
          await eventing.publish(tx, { type: 'fraud.order-rejected', subject, data: { reason: '"Zoelie" is blocked\\' } });
      });
    },
  });
  let shop: EmbeddedServices;
  let orders: ServiceDatabase;
  let archive: ServiceDatabase;

  before(async () => {
    const [orderUrl, archiveUrl, fraudUrl] = await Promise.all([
      createEmptyDatabase(),
      createEmptyDatabase(),
      createEmptyDatabase(),
    ]);
    shop = await startServices({
      services: [
        { module: orderModule, database: orderUrl },
        { module: eventStoreModule, database: archiveUrl },
        { module: fraud, database: fraudUrl },
      ],
      authenticate: () => undefined,
      env: { ORDER_APPROVALS: 'fraud' },
      log: createLogger('silent'),
    });
    orders = new ServiceDatabase('order', orderUrl);
    archive = new ServiceDatabase('event-store', archiveUrl);
  });
  after(() => Promise.all([shop.stop(), orders.close(), archive.close()]));

  const place = async (userId: string, minutesAgo = 0): Promise<string> => {
    const { id } = await shop.get(orderModule, PlaceOrder).execute({ userId, amount: '20.00' });
    await age(id, minutesAgo);
    return id;
  };
  const age = (id: string, minutes: number) =>
    orders.query({
      text: `update orders set created_at = now() - $2 * interval '1 minute' where id = $1`,
      values: [id, minutes],
    });

  it('are a problem for orders that have waited ten minutes, the oldest first', async () => {
    const [cancelled, skipped] = [await place('ada'), await place('ada')];
    await shop.get(orderModule, CancelOrder).execute({ orderId: cancelled });
    await shop.get(orderModule, ManageOrder).release({ orderId: skipped, requestedBy: 'admin', approvals: true });
    await shop.get(orderModule, ManageOrder).hold({ orderId: skipped, requestedBy: 'admin' });
    for (const id of [cancelled, skipped]) await age(id, 60);
    await place('ada', 9);
    expect(await orderProblems(orders)).to.deep.equal([]);

    const overdue: string[] = [];
    for (let minutes = 22; minutes > 10; minutes -= 1) overdue.push(await place('ada', minutes));
    const problems = await orderProblems(orders);
    expect(problems.map(({ orderId }) => orderId)).to.deep.equal([...overdue.slice(0, 10), undefined]);
    expect(problems[0]?.message).to.include('more than 10 minutes for the approval of fraud.');
    expect(problems[10]?.message).to.match(/: 2\.$/);
    // This list waits until the keys of all orders are written, so the problems now come from the keys.
    await shop.get(orderModule, ReadOrders).list({ onHold: true });
    expect(await orderProblems(orders)).to.deep.equal(problems);
  });

  it('are listed beside a warning for each setting of the shop that is not set in production', async () => {
    const { warnings } = operationsOptions({ NODE_ENV: 'production', FULFILMENT: 'manual' });
    const problems = await shopApplication([], { warnings, allowedRoles: [] }).problemsOf(orders);
    const messages = problems.filter(({ severity }) => severity === 'warning').map(({ message }) => message);
    expect(messages.map((message) => /[A-Z_]{5,}/.exec(message)?.[0])).to.deep.equal(['ORDER_PLACEMENT', 'CARD_ENTRY']);
  });

  it('can be corrected in a dead letter, but not given to another service', () => {
    const shopRules = shopApplication([], { warnings: [], allowedRoles: [] });
    const subject = '01a1fcaa-8b52-7417-a60b-52b7150fb667';
    const answer = (source: string, reason: unknown): Buffer =>
      Buffer.from(
        JSON.stringify({ specversion: '1.0', id: '1', type: 'fraud.order-rejected', source, subject, data: { reason } }),
      );
    expect(() => shopRules.checkEdit('order', answer('/fraud', 97), answer('/fraud', 'Declined'))).not.to.throw();
    expect(() => shopRules.checkEdit('order', answer('/mail', 'No'), answer('/fraud', 'No'))).to.throw('must not change source');
  });

  it('lose the reason of a rejection when the customer is erased', async () => {
    const id = await place('zoe');
    const typesWithName = async (): Promise<readonly string[]> => {
      const inLog = await orders.query<{ type: string }>({
        text: `select type from eventing.event_log log where log::text ~ 'Zoelie'`,
      });
      const inArchive = await archive.query<{ type: string }>({ text: `select type from archive where event::text ~ 'Zoelie'` });
      return [...inLog, ...inArchive].map(({ type }) => type);
    };
    await until(typesWithName, ({ length }) => length >= 4);
    const erasure = { userId: 'zoe', pseudonym: 'erased-1', ids: [id] };
    await eraseIn(archive, erasure, { erase: eraseEvents });
    await eraseIn(orders, erasure, orderData);
    expect(await typesWithName()).to.deep.equal([]);
    const { data } = await shop.get(orderModule, ReadOrders).history({ orderId: id });
    // The hold and the rejection have the same cause, so either may come first.
    expect(data.find(({ type }) => type === 'fraud.order-rejected')?.data).to.deep.equal({ reason: 'erased' });
    expect(data.at(-1)?.data).to.include({ reason: 'rejected', detail: 'erased' });
  });
});
