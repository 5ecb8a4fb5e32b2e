import { readFile } from 'node:fs/promises';
import { eventually, freePort, startProgram, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../support/clean-up.js';
import { clientOf } from '../support/client.js';
import { tokens } from '../support/system.js';
import { expectWebhooksAfterRestart, order, type Shop, startShop } from './shop.js';
import { steps, type Storefront } from './storefront.js';

describe('Webhooks of the standalone', () => {
  let storefront: Storefront;
  let shop: Shop;

  before(async () => {
    shop = await startShop();
    ({ storefront } = shop);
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

  it('are accepted by the receiver of the guide', async () => {
    const guide = await readFile(new URL('../../../../../docs/guides/shop/webhooks.md', import.meta.url), 'utf8');
    const [, source = ''] = /```js\n(.+?)```/s.exec(guide) ?? [];
    const PORT = String(await freePort());
    const receiver = startProgram('--input-type=module', { PORT, WEBHOOK_SECRET: shop.env.WEBHOOK_SECRET }, ['--eval', source]);
    const { id } = await shop.client.place(order);
    for (const { headers, body } of await storefront.until(id, 'order.delivered')) {
      const answer = await eventually(() => fetch(`http://127.0.0.1:${PORT}`, { method: 'POST', headers, body }));
      expect(answer.ok).to.equal(true);
    }
    expect(await receiver.says(/order\.delivered (\S+)\n/)).to.equal(id);
  });

  it('delivers 30 orders while the receiver hangs, and posts their events after SIGTERM', async () => {
    shop = await expectWebhooksAfterRestart(shop, 30, 'SIGTERM');
  });
});
