import { type HistoryEntry, orderHistory } from '@ordermill/contracts';
import { expect } from 'chai';
import { deliveryMs, earnVoucher, type Shop, theShop } from './shop.js';

const cards = { good: '4242424242424242', declined: '4000000000000002' };

describe('The history of an order', () => {
  let shop: Shop;

  before(async () => {
    shop = await theShop();
  });

  const history = async (id: string): Promise<readonly HistoryEntry[]> => {
    const answer = await shop.client.call(`/api/orders/${id}/history`);
    return orderHistory.parse(await answer.json()).data;
  };
  const typesOf = (events: readonly HistoryEntry[]) => events.map(({ type }) => type);
  const at = (events: readonly HistoryEntry[], wanted: string): HistoryEntry => {
    const [found, ...others] = events.filter(({ type }) => type === wanted);
    if (!found || others.length > 0) throw new Error(`${wanted} is not there once`);
    return found;
  };
  const pay = async (id: string, number: string): Promise<number> => {
    const creditCardDetails = { number, cvt: '123', expiry: '12/34' };
    const answer = await shop.client.call(`/api/payments/pay/${id}`, {
      method: 'POST',
      body: JSON.stringify({ creditCardDetails }),
    });
    return answer.status;
  };
  const expectCausal = (events: readonly HistoryEntry[]): void => {
    const before = new Set<string>();
    for (const { id, type, causationId } of events) {
      if (causationId !== null) expect(before.has(causationId), `the cause of ${type}`).to.equal(true);
      before.add(id);
    }
  };

  it('has the events of voucher, payment, dispatch and delivery, with their actors', async () => {
    const id = await shop.place({ paymentMode: 'manual', voucherCode: await earnVoucher(shop) });
    expect(await pay(id, cards.declined)).to.equal(402);
    expect(await pay(id, cards.good)).to.equal(200);
    await shop.idle();
    await shop.send(id);
    await shop.advance(deliveryMs);
    const events = await history(id);
    expect(typesOf(events.filter(({ type }) => type !== 'voucher.issued'))).to.deep.equal([
      'order.created',
      'voucher.redeemed',
      'order.discounted',
      'payment.requested',
      'payment.confirmed',
      'order.confirmed',
      'order.sent',
      'order.delivered',
    ]);
    expectCausal(events);
    expect(at(events, 'voucher.issued').causationId).to.equal(at(events, 'order.sent').id);
    expect(at(events, 'order.created')).to.include({ actor: 'demo', version: 1, source: '/order', causationId: null });
    expect(at(events, 'order.sent')).to.include({ actor: 'admin' });
    expect(at(events, 'payment.confirmed')).to.include({ actor: 'payment', source: '/payment' });
    expect(at(events, 'payment.confirmed').data).to.deep.include({ amount: '202.00' });
    expect(at(events, 'order.delivered').version).to.equal((await shop.client.order(id)).version);
    expect(JSON.stringify(events)).to.not.include(cards.good);
  });

  it('has the refund of a cancelled order, with the reasons', async () => {
    const id = await shop.place({ amount: '20.00', voucherCode: await earnVoucher(shop) });
    await shop.cancel(id);
    const events = await history(id);
    expect(typesOf(events.slice(0, -2))).to.deep.equal([
      'order.created',
      'voucher.redeemed',
      'order.discounted',
      'payment.requested',
      'payment.confirmed',
      'order.confirmed',
      'order.cancelled',
    ]);
    expect(typesOf(events.slice(-2))).to.have.members(['payment.refunded', 'voucher.released']);
    expectCausal(events);
    expect(at(events, 'order.cancelled')).to.include({ actor: 'demo' });
    expect(at(events, 'order.cancelled').data).to.include({ reason: 'cancelled_by_user' });
    for (const type of ['payment.refunded', 'voucher.released']) expect(at(events, type).data['reason'], type).to.be.a('string');
    expect(at(events, 'payment.confirmed').data['decision']).to.include({ policy: 'description' });
  });

  it('needs the id of an order', async () => {
    const id = await shop.place();
    const status = async (path: string) => (await shop.client.call(`/api/orders/${path}/history`)).status;
    expect(await status(id)).to.equal(200);
    expect(await status('00000000-0000-4000-8000-000000000000')).to.equal(404);
    expect(await status('nonsense')).to.equal(400);
  });
});
