import { randomUUID } from 'node:crypto';
import Router from '@koa/router';
import type { EventData } from '@ordermill/contracts';
import type { CloudEvent } from '@ordermill/eventing';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { ManageOrder, type Order, orderModule, PlaceOrder, type PlaceOrderInput, ReadOrders } from '@ordermill/order-core';
import { paymentModule } from '@ordermill/payment-core';
import {
  createLogger,
  defineTypeOrmService,
  type EmbeddedServices,
  extendService,
  HttpServer,
  idempotentId,
  type PrincipalState,
  startServices,
  TypeOrmUnitOfWork,
} from '@ordermill/service-kit';
import { until } from '@ordermill/testbed';
import { voucherModule } from '@ordermill/voucher-core';
import { expect } from 'chai';
import Koa from 'koa';
import pg from 'pg';

describe("A team's code beside the order service", () => {
  const databases = new Map<string, string>();
  let orderPool: pg.Pool;
  let shop: EmbeddedServices;
  /** What a handler of the voucher service does for an order with the description `call`. */
  let inVoucherHandler: (orderId: string) => Promise<void>;

  const approvers = ['inventory', 'fraud'].map((name) =>
    defineTypeOrmService({
      name,
      adapters: (_get, eventing) => void eventing.consumer('orders', { ordered: true }).on('order.created', () => undefined),
    }),
  );
  const vouchers = extendService(voucherModule, {
    adapters: (_get, base) => ({
      router: new Router<PrincipalState>().post('/api/vouchers/gifts', async (ctx) => {
        await place({ orderId: idempotentId(ctx), userId: 'gifted' });
        throw new Error('The route fails after its call.');
      }),
      handlers: {
        'order.created': async (event: CloudEvent<EventData<'order.created'>>) => {
          await base.handlers['order.created']?.(event);
          if (event.data.description === 'call') await inVoucherHandler(event.subject);
        },
      },
    }),
  });
  const modules = [orderModule, paymentModule, vouchers, ...approvers];

  const start = async (ORDER_APPROVALS: string): Promise<void> => {
    shop = await startServices({
      services: modules.map((module) => ({ module, database: databases.get(module.name) ?? '' })),
      authenticate: () => ({ userId: 'ada', roles: [] }),
      env: { ORDER_APPROVALS, PAYMENT_POLICY: 'always', DISPATCH_DELAY_MS: '0', DELIVERY_DELAY_MS: '0' },
      log: createLogger('silent'),
    });
  };
  before(async () => {
    for (const { name } of modules) databases.set(name, await createEmptyDatabase());
    orderPool = new pg.Pool({ connectionString: databases.get('order') });
    await start('inventory,fraud');
  });
  after(() => Promise.all([shop.stop(), orderPool.end()]));

  const place = async (more: Partial<PlaceOrderInput> = {}): Promise<string> =>
    (await shop.get(orderModule, PlaceOrder).execute({ userId: 'ada', amount: '207.00', ...more })).id;
  const read = () => shop.get(orderModule, ReadOrders);
  const reaching = (orderId: string, wanted: Order['status']): Promise<Order> =>
    until(
      () => read().find({ orderId }),
      ({ status }) => status === wanted,
    );
  const historyWith = async (orderId: string, wanted: string) =>
    (
      await until(
        () => read().history({ orderId }),
        ({ data }) => data.some(({ type }) => type === wanted),
      )
    ).data;
  const publish = async (
    name: string,
    type: string,
    subject: string,
    more: { data?: object; eventId?: string } = {},
  ): Promise<void> => {
    const unitOfWork = shop.get({ name }, TypeOrmUnitOfWork);
    await unitOfWork.run(() => unitOfWork.publish({ type, subject, data: {}, ...more }));
  };
  const approve = async (orderId: string): Promise<void> => {
    // Only source and id together identify an event, so both services may use the id of the order.
    for (const { name } of approvers) await publish(name, `${name}.order-approved`, orderId, { eventId: orderId });
  };
  const deadLetterAbout = async (subject: string): Promise<string> => {
    const text = `select letter::text || encode(body, 'escape') as text from eventing.dead_letters letter where encode(body, 'escape') ~ $1`;
    const { rows } = await until(
      () => orderPool.query<{ text: string }>(text, [subject]),
      ({ rowCount }) => rowCount === 1,
    );
    return rows[0]?.text ?? '';
  };

  it('lets a paid order leave after the last approval, although its dispatch timer has fired before', async () => {
    const orderId = await place();
    await reaching(orderId, 'confirmed');
    await until(
      () => orderPool.query('select from eventing.timers where subject = $1', [orderId]),
      ({ rowCount }) => rowCount === 0,
    );
    expect(await read().describe(await read().find({ orderId }))).to.deep.include({
      status: 'confirmed',
      pendingApprovals: ['fraud', 'inventory'],
    });
    await approve(orderId);
    await reaching(orderId, 'delivered');
    await publish('fraud', 'fraud.order-rejected', orderId, { data: {} });
    const answers = (await historyWith(orderId, 'fraud.order-rejected')).filter(({ type }) => type.includes('.order-'));
    expect(answers.map(({ type }) => type)).to.have.members([
      'inventory.order-approved',
      'fraud.order-approved',
      'fraud.order-rejected',
    ]);
    expect(await read().find({ orderId })).to.include({ status: 'delivered' });
  });

  it('gets money and voucher returned after a rejection, and shows only its reason', async () => {
    const first = await place();
    await approve(first);
    await reaching(first, 'delivered');
    const voucherPool = new pg.Pool({ connectionString: databases.get('voucher') });
    const { rows } = await until(
      () => voucherPool.query<{ code: string }>('select code from vouchers where order_id = $1 and locked is not true', [first]),
      ({ rowCount }) => rowCount === 1,
    );
    await voucherPool.end();
    const orderId = await place({ voucherCode: rows[0]?.code });
    await reaching(orderId, 'confirmed');
    await publish('fraud', 'fraud.order-rejected', orderId, { data: { reason: 'Not to this country', score: 97 } });
    expect(await reaching(orderId, 'cancelled')).to.include({ cancelReason: 'rejected' });
    await historyWith(orderId, 'payment.refunded');
    const history = await historyWith(orderId, 'voucher.released');
    const answer = history.find(({ source }) => source === '/fraud');
    expect(answer?.data).to.deep.equal({ reason: 'Not to this country' });
    expect(history.find(({ type }) => type === 'order.cancelled')).to.nested.include({
      causationId: answer?.id,
      'data.detail': 'Not to this country',
    });
  });

  it('keeps no money of orders that are rejected while they are being paid', async () => {
    const rejectAtOnce = async (): Promise<void> => {
      const orderId = await place();
      await publish('inventory', 'inventory.order-rejected', orderId);
      const order = await reaching(orderId, 'cancelled');
      const { payment } = await until(
        () => read().describe(order),
        (described) => described.payment?.status === 'refunded' || described.payment?.status === 'voided',
      );
      expect(payment?.refunded).to.equal(payment?.status === 'refunded' ? '207.00' : '0.00');
    };
    await Promise.all(Array.from({ length: 5 }, rejectAtOnce));
  });

  it('counts a rejection after an approval only if the rejection was published first', async () => {
    const [inOrder, overtaken] = [await place(), await place()];
    for (const orderId of [inOrder, overtaken]) {
      await publish('fraud', 'fraud.order-approved', orderId);
      await historyWith(orderId, 'fraud.order-approved');
    }
    // As if another replica had handled the later answer first.
    await orderPool.query(`update eventing.event_log set metadata = metadata || '{"sequence": "999999"}' where stream = $1`, [
      `approvals-${overtaken}`,
    ]);
    for (const orderId of [inOrder, overtaken]) {
      await publish('fraud', 'fraud.order-rejected', orderId);
      await historyWith(orderId, 'fraud.order-rejected');
    }
    expect((await read().find({ orderId: inOrder })).status).not.to.equal('cancelled');
    expect(await read().find({ orderId: overtaken })).to.include({ status: 'cancelled', cancelReason: 'rejected' });
  });

  it('makes dead letters of an answer from another source, and of one for an unknown order', async () => {
    const orderId = await place();
    await publish('inventory', 'fraud.order-approved', orderId);
    expect(await deadLetterAbout(orderId)).to.include('only /fraud may publish fraud.order-approved');
    expect((await read().describe(await read().find({ orderId }))).pendingApprovals).to.include('fraud');

    const unknownId = randomUUID();
    await publish('fraud', 'fraud.order-approved', unknownId);
    expect(await deadLetterAbout(unknownId)).to.include('There is no such order.');
  });

  it('commits a call by itself, although the handler of another event-sourced service then fails and runs again', async () => {
    const [orderId, attempts] = [randomUUID(), [] as string[]];
    inVoucherHandler = async (cause) => {
      attempts.push(await place({ orderId, reference: cause }));
      if (attempts.length > 1) return;
      await read().find({ orderId });
      await shop.get(orderModule, ManageOrder).addNote({ orderId, requestedBy: 'voucher', text: 'First attempt' });
      throw new Error('The first attempt fails.');
    };
    const cause = await place({ description: 'call' });
    await until(
      () => attempts.length,
      (count) => count > 1,
    );
    expect(await reaching(orderId, 'confirmed')).to.include({ reference: cause });
    const types = (await read().history({ orderId }, true)).data.map(({ type }) => type);
    expect(types.filter((type) => type === 'order.created' || type === 'order.noted')).to.deep.equal([
      'order.created',
      'order.noted',
    ]);
  });

  it('commits a call from a route whose transaction fails, once for all repeats of the request', async () => {
    const handle = new Koa().use(shop.middleware).callback();
    const server = new HttpServer((request, response) => void handle(request, response));
    const url = `http://127.0.0.1:${await server.listen('127.0.0.1', 0)}/api/vouchers/gifts`;
    const post = () => fetch(url, { method: 'POST', headers: { 'Idempotency-Key': 'gift-1' } });
    const statuses = (await Promise.all([post(), post(), post()])).map(({ status }) => status);
    await server.drain(0);
    expect(statuses).to.deep.equal([500, 500, 500]);
    expect((await read().list({ userId: 'gifted' })).data).to.have.length(1);
  });

  it('commits a call from the transaction of an added service that rolls back', async () => {
    const orderId = randomUUID();
    const rolledBack = shop.get({ name: 'fraud' }, TypeOrmUnitOfWork).run(async () => {
      await place({ orderId });
      throw new Error('Rolled back');
    });
    expect(await rolledBack.catch((error: unknown) => error)).to.have.property('message', 'Rolled back');
    expect(await read().find({ orderId })).to.include({ userId: 'ada' });
  });

  it('keeps waiting orders readable and releasable after their service was removed from the setting', async () => {
    const orderId = await place();
    await publish('inventory', 'inventory.order-approved', orderId);
    await historyWith(orderId, 'inventory.order-approved');
    await shop.stop();
    await start('');
    await reaching(await place(), 'delivered');
    expect((await read().history({ orderId })).data.map(({ type }) => type)).to.include('inventory.order-approved');
    const manage = shop.get(orderModule, ManageOrder);
    const released = await manage.release({ orderId, requestedBy: 'admin' });
    expect(await read().describe(released)).to.deep.include({ onHold: true, pendingApprovals: ['fraud'] });
    await manage.release({ orderId, requestedBy: 'admin', approvals: true });
    await reaching(orderId, 'delivered');
  });
});
