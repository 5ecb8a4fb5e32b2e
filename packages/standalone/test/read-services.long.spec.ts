import { randomBytes } from 'node:crypto';
import Router from '@koa/router';
import { Database } from '@ordermill/eventing/event-sourcing';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { CancelOrder, orderModule, PlaceOrder, ReadOrders } from '@ordermill/order-core';
import { paymentModule, ReadPayments } from '@ordermill/payment-core';
import { type EmbeddedServices, extendService, type ReadServices, readServices } from '@ordermill/service-kit';
import { eventually } from '@ordermill/testbed';
import { ReadVouchers, voucherModule } from '@ordermill/voucher-core';
import { expect } from 'chai';
import Koa from 'koa';
import sinon from 'sinon';
import { startTestShop, type TestShop } from '../src/testing/index.js';

const modules = [orderModule, paymentModule, voucherModule];
const failureOf = (work: Promise<unknown>) => work.then(() => 'it did not fail', String);

for (const DATABASE_LAYOUT of ['separate', 'shared'])
  describe(`readServices on a shop with ${DATABASE_LAYOUT} databases`, () => {
    const role = `reader_${randomBytes(6).toString('hex')}`;
    let shop: TestShop;
    let reader: ReadServices;
    let orderId: string;

    const urlOf = (module: (typeof modules)[number]) =>
      Object.assign(new URL(shop.get(module, Database).url), { username: role, password: 'secret' }).href;

    before(async () => {
      shop = await startTestShop({ env: { DATABASE_LAYOUT, PAYMENT_POLICY: 'always' } });
      // As on a standby, every transaction of this role is read-only.
      await shop.get(orderModule, Database).query({
        text: `create role ${role} login password 'secret' in role pg_read_all_data;
               alter role ${role} set default_transaction_read_only = on`,
      });
      // Settings with which the payment service would not start.
      const env = { NODE_ENV: 'production', PAYMENT_GATEWAY: 'stripe' };
      reader = await readServices({ services: modules.map((module) => ({ module, database: urlOf(module) })), env });
      ({ id: orderId } = await shop
        .get(orderModule, PlaceOrder)
        .execute({ userId: 'ada', amount: '200.00', description: 'teapot' }));
      await shop.advance(60_000);
    });
    after(async () => {
      await reader.stop();
      await shop.stop();
    });

    it('answers as the shop does, with a role that may only read', async () => {
      const readAll = async ({ get }: Pick<EmbeddedServices, 'get'>) => {
        const orders = get(orderModule, ReadOrders);
        return {
          order: await orders.describe(await orders.forCustomer('ada').find({ orderId })),
          history: await orders.history({ orderId }, true),
          payments: await get(paymentModule, ReadPayments).forCustomer('ada').list(),
          vouchers: await get(voucherModule, ReadVouchers).forCustomer('ada').list(),
        };
      };
      const read = await readAll(reader);
      expect(read).to.deep.equal(await readAll(shop));
      expect([read.order.status, read.payments.data.length, read.vouchers.data.length]).to.deep.equal(['delivered', 1, 1]);
    });

    it('searches the keys that the shop has written', async () => {
      const { id } = await shop.get(orderModule, PlaceOrder).execute({ userId: 'bob', amount: '20.00', description: 'samovar' });
      const search = () => reader.get(orderModule, ReadOrders).list({ search: id });
      await search();
      await eventually(async () => expect((await search()).data.map((order) => order.id)).to.deep.equal([id]));
    });

    it('replaces a busy connection within a minute, so that it follows a failover', async () => {
      const url = `${urlOf(orderModule)}?application_name=${role}`;
      const listBackends = () =>
        shop
          .get(orderModule, Database)
          .query({ text: 'select pid from pg_stat_activity where application_name = $1', values: [role] });
      const clock = sinon.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
      const own = await readServices({ services: [{ module: orderModule, database: url }] });
      try {
        const first = await listBackends();
        for (let seconds = 0; seconds < 60; seconds += 3) {
          clock.tick(3_000);
          await own.get(orderModule, ReadOrders).forCustomer('ada').list();
        }
        clock.restore();
        await eventually(async () => expect(await listBackends()).to.not.deep.include.members([first.at(-1)]));
      } finally {
        clock.restore();
        await own.stop();
      }
    });

    it('says why it offers no other use case', () => {
      expect(() => reader.get(orderModule, CancelOrder)).to.throw(/only ReadOrders.*HTTP API/);
      expect(() => reader.get(orderModule, Database)).to.throw('only ReadOrders');
      expect(() => reader.get({ name: 'mail' }, ReadOrders)).to.throw('no service "mail"');
    });

    it('rejects if the shop has not migrated far enough, and migrates nothing itself', async () => {
      class Newer1990000000000 {
        up = () => Promise.resolve();
        down = () => Promise.resolve();
      }
      const newer = extendService(orderModule, { migrations: [Newer1990000000000] });
      const services = [
        { module: newer, database: shop.get(orderModule, Database).url },
        { module: orderModule, database: await createEmptyDatabase() },
      ];
      for (const service of [...services, ...services])
        expect(await failureOf(readServices({ services: [service] }))).to.match(/service order: the shop has not migrated/);
    });
  });

/** The build fails if an application cannot mount the middleware in these ways. */
export const mount = ({ middleware }: EmbeddedServices) => {
  new Koa().use(new Router().routes()).use(middleware);
  new Koa<{ user?: string }>().use(middleware).use(new Router<{ user?: string }>().routes());
  new Router().use(middleware);
  new Router<{ user?: string }>().use('/shop', middleware);
};
