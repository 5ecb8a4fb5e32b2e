import type { ProjectionResponse } from '@ordermill/contracts/library';
import { eventually, repository } from '@ordermill/testbed';
import { expect } from 'chai';
import { checkServices, type Finding } from '../../src/checks.js';
import { deliveredWithVoucher } from '../../src/histories.js';
import { readArchive, readServices, sharedUrlOf } from '../../src/stored-state.js';
import { inherit, type ServerUrls } from './dumps.js';
import { card, query, type ShopScenario, skipDeliveryDelay } from './shop-scenario.js';
import { redrive, type Shop, startShop } from './shop.js';
import type { Update } from './support.js';

const paidByCard = { ...deliveredWithVoucher, payment: ['payment.requested', 'payment.attempted', 'payment.confirmed'] };

/** The test that this version finishes the orders of a release. */
export const shopUpdateFrom = (scenario: ShopScenario, release: string): Update => {
  const isShared = scenario.layout === 'shared';
  const shopName = isShared ? `${release} in one database (${scenario.name})` : release;
  return {
    title: `finishes the events, timers, retries and dead letters of ${shopName}, and takes its orders back`,
    run: async (emptyServers) => {
      const { delivered, sent, unpaid, parked, retried, before } = await inherit(scenario, release, emptyServers);

      const servers = isShared ? { ...emptyServers, databaseUrl: sharedUrlOf(emptyServers.databaseUrl) } : emptyServers;
      const env = { DATABASE_URL: servers.databaseUrl, DATABASE_LAYOUT: scenario.layout, AMQP_URL: servers.brokerUrl ?? '' };
      const shop = await startShop(repository, env);
      expect((await shop.call(`/api/orders/${sent}`)).body).to.deep.include(before);
      await skipDeliveryDelay(servers);
      const repeated = await shop.call('/api/orders', { description: 'test', amount: 210 }, 'key');
      expect(repeated).to.include({ status: 201, isReplayed: true });
      expect(await shop.call('/api/orders', { description: 'test', amount: 211 }, 'key')).to.include({ status: 422 });
      expect(await shop.call(`/api/payments/pay/${unpaid}`, card)).to.include({ status: 200 });
      await redrive(shop.url);
      // Only the voucher service of c1d40ef did not subscribe to order.delivered.
      const deliveredUnsubscribed = release === 'c1d40ef' ? delivered : [];
      await untilDelivered(servers, [...delivered, sent, unpaid, parked, retried, repeated.body.id], deliveredUnsubscribed);
      await expectReturn(shop, ...delivered);
      await rebuildViews(shop);
      // A rebuild judges the balance of every stored payment.
      expect((await shop.call('/api/payments/cases')).body.data).to.deep.equal([]);
    },
  };
};

export const untilDelivered = (servers: ServerUrls, accepted: readonly string[], deliveredUnsubscribed: readonly string[] = []) =>
  eventually(
    async () => {
      const [services, archived] = await Promise.all([readServices(servers.databaseUrl), readArchive(servers.databaseUrl)]);
      const published = archived.toSorted((a, b) => Number(a.sequence) - Number(b.sequence));
      const expected = () => [deliveredWithVoucher, paidByCard];
      const findings = checkServices(services, { accepted, archived, published, expected });
      const isExpected = ({ about, problem }: Finding) =>
        deliveredUnsubscribed.includes(about) && problem === 'voucher has not handled order.delivered';
      expect(findings.filter((finding) => !isExpected(finding))).to.deep.equal([]);
      expect(await query(servers, 'order', 'select from orders')).to.have.length(accepted.length);
    },
    { pauseMs: 500 },
  );

/** Returns two of those mugs, and expects a refund and a revoked voucher. */
const expectReturn = async (shop: Shop, delivered: string, withoutItems: string): Promise<void> => {
  const path = `/api/orders/${delivered}`;
  const { body } = await shop.call(path);
  expect(body).to.nested.include({
    fulfilment: 'complete',
    'items[0].sent': 3,
    'items[0].netAmount': '207.00',
    'parcels[0].status': 'delivered',
  });
  const lines = [{ line: 0, quantity: 2 }];
  expect(await shop.call(`/api/orders/${withoutItems}/returns`, { lines })).to.nested.include({ 'body.code': 'no_items' });
  expect(await shop.call(`${path}/returns`, { lines })).to.include({ status: 201 });
  expect((await shop.call(`${path}/returns/1/receive`, {})).body.parcels).to.deep.equal(body.parcels);
  await eventually(async () =>
    expect((await shop.call(path)).body).to.nested.include({ 'items[0].returned': 2, 'payment.refunded': '138.00' }),
  );
  await eventually(async () =>
    expect((await shop.call('/api/vouchers?status=revoked')).body).to.nested.include({ 'data[0].orderId': delivered }),
  );
};

export const rebuildViews = async (shop: Shop): Promise<void> => {
  for (const name of ['order', 'payment', 'voucher'])
    expect((await shop.call(`/api/ops/projections/${name}/rebuild`, {})).status).to.equal(202);
  await eventually(async () => {
    const { data } = (await shop.call('/api/ops/projections')).body as unknown as { data: ProjectionResponse[] };
    expect(data.map(({ rebuild }) => rebuild?.error ?? rebuild?.status)).to.deep.equal(['done', 'done', 'done']);
  });
};
