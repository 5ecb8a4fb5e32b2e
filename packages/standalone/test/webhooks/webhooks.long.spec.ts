import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { type Environment, freePort, startProgram, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../support/clean-up.js';
import { clientOf } from '../support/client.js';
import { sharedPostgres, startStandalone, tokens } from '../support/system.js';
import { expectInOrder, startStorefront, steps, type Storefront } from './storefront.js';

const order = { amount: '207.00', description: 'test für Müller' };

describe('Webhooks of the standalone', () => {
  let storefront: Storefront;
  let env: Environment;
  let shop: Awaited<ReturnType<typeof startStandalone>>;

  before(async () => {
    storefront = await startStorefront();
    const WEBHOOK_TYPES = 'order.*,order.sent,voucher.*,stock.#,payment.refund-failed';
    env = { ...storefront.env, DATABASE_URL: await sharedPostgres(), WEBHOOK_TYPES };
    shop = await startStandalone(env);
  });
  beforeEach(() => storefront.answer(() => 204));
  after(cleanUp);

  it('posts each wanted event once, signed and in order', async () => {
    const { id } = await shop.client.place(order);
    const requests = await storefront.until(id, 'order.delivered');
    await storefront.until(id, 'voucher.issued');
    expect(requests.map(({ event }) => event.type)).to.deep.equal(steps);
    expect(requests[0]?.event).to.nested.include({
      specversion: '1.0',
      id: requests[0]?.id,
      'data.description': order.description,
    });
    expect(storefront.about(id).map(({ event }) => event.source)).not.to.include('/payment');
  });

  it('follows no redirect, and repeats the event before the next one of its order', async () => {
    const answers = [307];
    storefront.answer(({ type }) => (type === 'order.created' ? (answers.shift() ?? 204) : 204));
    const requests = await storefront.until((await shop.client.place(order)).id, 'order.delivered');
    expect(requests.map(({ event }) => event.type)).to.deep.equal(['order.created', ...steps]);
    expect(requests[1]).to.include({ id: requests[0]?.id, path: '/webhooks' });
    await shop.says(/Redirects are not followed/);
    expect(await (await fetch(`${shop.url}/metrics`)).text()).to.contain('consumer="webhook.deliveries",outcome="retry"} 1');
  });

  it('gives an event of another producer an id that fits into a header', async () => {
    const event = { specversion: '1.0', id: '№.1', source: '/warehouse', type: 'stock.item.moved', subject: 'cup', data: {} };
    const appended = await clientOf(shop.url, tokens.admin).call('/api/events', { method: 'POST', body: JSON.stringify(event) });
    expect(appended.status).to.equal(201);
    const [request] = await storefront.until('cup', event.type);
    expect(request?.id).to.match(/^\w+$/);
    expect(request?.event.id).to.equal(event.id);
  });

  it('posts a refund that has failed, without its note', async () => {
    const { id } = await shop.client.place({ ...order, paymentMode: 'manual' });
    const body = JSON.stringify({ creditCardDetails: { number: '4000000000005126', cvt: '123', expiry: '12/99' } });
    await until(
      () => shop.client.call(`/api/payments/pay/${id}`, { method: 'POST', body }),
      ({ ok }) => ok,
    );
    const refund = { method: 'POST', body: JSON.stringify({ amount: 7, note: 'secret' }) } as const;
    const answer = await clientOf(shop.url, tokens.admin).call(`/api/payments/${id}/refunds`, refund);
    const { id: refundId } = (await answer.json()) as { readonly id: string };
    const [request] = await storefront.until(id, 'payment.refund-failed');
    expect(request?.event.data).to.include({ refundId, amount: '7.00', reason: 'requested' });
    expect(JSON.stringify(storefront.about(id))).not.to.include('secret');
  });

  it('shows its queue to operators', async () => {
    expect(await (await clientOf(shop.url, tokens.admin).call('/api/ops/queues')).text()).to.contain('webhook.deliveries');
  });

  for (const [signal, exit, count, tag] of [
    ['SIGTERM', 0, 30, ''],
    ['SIGKILL', 'SIGKILL', 1_500, ' @release'],
  ] as const)
    it(`delivers ${count} orders while the receiver hangs, and posts their events after ${signal}${tag}`, async () => {
      storefront.answer(() => 'hang');
      const ids: string[] = [];
      while (ids.length < count) ids.push((await shop.client.place(order)).id);
      for (const id of ids) expect(await shop.client.reaching(id)).to.include({ status: 'delivered' });
      shop.child.kill(signal);
      expect(await shop.exited).to.equal(exit);
      expect(shop.stderr()).not.to.contain('did not end in time');
      storefront.answer(() => 204);
      shop = await startStandalone(env);
      for (const id of ids) await expectInOrder(storefront, id);
    });
});

describe('The guide to webhooks', () => {
  after(cleanUp);

  it('has a receiver that accepts the events of an order', async () => {
    const guide = await readFile(new URL('../../../../../docs/guides/shop/webhooks.md', import.meta.url), 'utf8');
    const [, source = ''] = /```js\n(.+?)```/s.exec(guide) ?? [];
    const [PORT, WEBHOOK_SECRET] = [String(await freePort()), `whsec_${btoa(randomUUID())}`];
    const receiver = startProgram('--input-type=module', { PORT, WEBHOOK_SECRET }, ['--eval', source]);
    const shop = await startStandalone({
      DATABASE_URL: await sharedPostgres(),
      WEBHOOK_URL: `http://127.0.0.1:${PORT}`,
      WEBHOOK_SECRET,
    });
    const { id } = await shop.client.place(order);
    expect(await receiver.says(/order\.delivered (\S+)\n/)).to.equal(id);
  });
});
