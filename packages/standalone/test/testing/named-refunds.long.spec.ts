import { orderResponse, paymentCaseList, paymentResponse } from '@ordermill/contracts';
import { PaymentGateway, paymentModule, type PaymentPages, PaymentProviders, type RefundOutcome } from '@ordermill/payment-core';
import { extendService } from '@ordermill/service-kit';
import { expect } from 'chai';
import { startTestShop, type TestShop } from '../../src/testing/index.js';

/** Debits each order at once, and leaves a refund of 80.00 pending. */
class SlowGateway extends PaymentGateway {
  readonly paid: string[] = [];

  override readonly pages: PaymentPages = {
    open: async ({ orderId, amount, currency }) => ({ status: 'paid', capture: { reference: orderId, amount, currency } }),
    read: async () => expect.fail('A paid page is not read'),
    close: async () => expect.fail('A paid page is not closed'),
  };

  override async refund({ amount }: { readonly amount: string }): Promise<RefundOutcome> {
    if (amount === '80.00') return { status: 'pending' };
    this.paid.push(amount);
    return { status: 'succeeded' };
  }
}

describe('A refund for items, while 80.00 of 100.00 are pending at the provider', () => {
  const bank = new SlowGateway();
  const admin = { user: 'staff', roles: ['admin'] };
  const lines = [{ line: 0, quantity: 1 }];
  let shop: TestShop;
  let id: string;

  const read = async (path: string): Promise<unknown> => (await shop.fetch(`/api/${path}`, admin)).json();
  const post = async (path: string, json: object = {}): Promise<unknown> => {
    const body: unknown = await (await shop.fetch(`/api/${path}`, { ...admin, json })).json();
    await shop.idle();
    return body;
  };
  const cases = async (): Promise<readonly string[]> =>
    paymentCaseList
      .parse(await read('payments/cases'))
      .data.filter(({ orderId }) => orderId === id)
      .map(({ kind, reason, amount }) => `${kind} ${reason} ${amount}`);
  const decide = async (action: string): Promise<void> => {
    const { refunds } = paymentResponse.parse(await read(`payments/${id}`));
    await post(`payments/${id}/refunds/${refunds.at(-1)?.id}/${action}`);
  };

  before(async () => {
    const withBank = extendService(paymentModule, {
      wire: ({ value }) => value(PaymentProviders, { list: [{ name: 'bank', label: 'Bank', gateway: bank }] }),
    });
    shop = await startTestShop({ services: [withBank], env: { FULFILMENT: 'manual', PAYMENT_POLICY: 'card' } });
  });
  after(() => shop.stop());

  beforeEach(async () => {
    bank.paid.length = 0;
    const items = [
      { name: 'Mug', price: '30.00' },
      { name: 'Teapot', price: '70.00' },
    ];
    ({ id } = orderResponse.parse(await post('orders', { items, customer: { id: 'ada' } })));
    await post(`payments/${id}/checkout`, { provider: 'bank' });
    await post(`payments/${id}/refunds`, { amount: '80.00' });
  });

  it('stops if its named amount is too large, so that an admin can correct it', async () => {
    await post(`orders/${id}/cancellations`, { lines, refund: '90' });
    await shop.advance(3_600_000);
    expect([bank.paid, await cases()]).to.deep.equal([[], ['refund amount_reduced 20.00']]);
    await decide('discard');
    await post(`payments/${id}/refunds`, { amount: '9.00' });
    expect([bank.paid, await cases()]).to.deep.equal([['9.00'], []]);
    expect(await read(`orders/${id}`)).to.include({ status: 'confirmed' });
  });

  it('stops for a return too, and pays what is left if an admin repeats it', async () => {
    await post(`orders/${id}/send`);
    await post(`orders/${id}/deliver`);
    await post(`orders/${id}/returns`, { lines, reason: 'Too small' });
    await post(`orders/${id}/returns/1/receive`, { refund: '20.01' });
    expect([bank.paid, await cases()]).to.deep.equal([[], ['refund amount_reduced 20.00']]);
    await decide('retry');
    expect([bank.paid, await cases()]).to.deep.equal([['20.00'], []]);
  });

  for (const [how, refund] of [
    ['a named amount fits', '20.00'],
    ['no amount is named', undefined],
  ])
    it(`pays what is left if ${how}`, async () => {
      await post(`orders/${id}/cancellations`, { lines, refund });
      expect([bank.paid, await cases()]).to.deep.equal([['20.00'], []]);
    });
});
