import {
  checkoutResponse,
  ledgerPage,
  type OrderResponse,
  orderResponse,
  paymentCaseList,
  paymentTotalList,
} from '@ordermill/contracts';
import {
  PaymentGateway,
  paymentModule,
  type PaymentPages,
  PaymentProviders,
  type RefundOutcome,
  type ReportedDispute,
  SyncPayment,
} from '@ordermill/payment-core';
import { extendService } from '@ordermill/service-kit';
import { expect } from 'chai';
import { startTestShop, type TestShop } from '../../src/testing/index.js';

const admin = { user: 'staff', roles: ['admin'] };
const dayMs = 86_400_000;
const dayFromNow = (days: number): string => new Date(Date.now() + days * dayMs).toISOString().slice(0, 10);
const theseDays = `from=${dayFromNow(-1)}&to=${dayFromNow(9)}`;
const mug = [{ line: 0, quantity: 1 }];

/** Debits each order at once. The id of the order also names its charge. */
class DebitGateway extends PaymentGateway {
  readonly disputes = new Map<string, ReportedDispute[]>();

  override readonly pages: PaymentPages = {
    open: async ({ orderId, amount, currency }) => ({ status: 'paid', capture: { reference: orderId, amount, currency } }),
    read: async () => expect.fail('A paid page is not read'),
    close: async () => expect.fail('A paid page is not closed'),
  };

  override async refund(): Promise<RefundOutcome> {
    return { status: 'succeeded' };
  }

  override async report({ reference }: { readonly reference: string }) {
    return { refunds: [], disputes: this.disputes.get(reference) ?? [] };
  }
}

describe('A transfer that was recorded on the wrong order', () => {
  const bank = new DebitGateway();
  const withBank = extendService(paymentModule, {
    wire: ({ value }) => value(PaymentProviders, { list: [{ name: 'bank', label: 'Bank', gateway: bank }] }),
  });
  let shop: TestShop;

  before(
    async () => (shop = await startTestShop({ services: [withBank], env: { FULFILMENT: 'manual', PAYMENT_POLICY: 'card' } })),
  );
  after(() => shop.stop());

  const read = async (path: string): Promise<unknown> => (await shop.fetch(`/api/${path}`, admin)).json();
  /** Resolves with the status of a success, or the code of a problem, when all services have followed. */
  const post = async (path: string, json: object = {}): Promise<number | string> => {
    const response = await shop.fetch(`/api/${path}`, { ...admin, json });
    await shop.idle();
    return response.ok ? response.status : ((await response.json()) as { readonly code: string }).code;
  };
  const record = (id: string, more: object = {}) => post(`payments/${id}/confirm`, { reference: 'transfer 1', ...more });
  const withdraw = (id: string) => post(`payments/${id}/confirm/withdraw`);
  const orderOf = async (id: string): Promise<OrderResponse> => orderResponse.parse(await read(`orders/${id}`));
  const ledgerOf = async (id: string): Promise<readonly string[]> =>
    ledgerPage
      .parse(await read(`payments/ledger?${theseDays}&limit=500`))
      .data.filter(({ orderId }) => orderId === id)
      .map(({ kind, amount, reference }) => `${kind} ${amount} ${reference ?? 'at the gateway'}`);
  const casesOf = async (id: string): Promise<readonly string[]> =>
    paymentCaseList
      .parse(await read('payments/cases'))
      .data.filter(({ orderId }) => orderId === id)
      .map(({ kind, reason, amount }) => `${kind} ${reason} ${amount}`);
  const place = async (currency = 'EUR'): Promise<string> => {
    const items = [
      { name: 'Mug', price: '30.00' },
      { name: 'Teapot', price: '70.00' },
    ];
    const placed = await shop.fetch('/api/orders', { ...admin, json: { items, currency, customer: { id: 'ada' } } });
    const { id } = orderResponse.parse(await placed.json());
    await shop.idle();
    return id;
  };
  const chargedBack = async (amount: string): Promise<string> => {
    const id = await place();
    await post(`payments/${id}/checkout`, { provider: 'bank' });
    await post(`orders/${id}/send`);
    await post(`orders/${id}/deliver`);
    bank.disputes.set(id, [{ id: 'du_1', amount, status: 'lost', reason: 'insufficient_funds' }]);
    await shop.get(paymentModule, SyncPayment).execute({ orderId: id, provider: 'bank' });
    await shop.idle();
    return id;
  };
  const recorded = async (currency?: string): Promise<string> => {
    const id = await place(currency);
    expect(await record(id)).to.equal(200);
    return id;
  };

  it('is withdrawn once, and its order is neither sent nor expired until it is paid', async () => {
    const id = await recorded('CHF');
    expect([await record(id), await record(id, { amount: 100 }), await record(id, { amount: 99 })]).to.deep.equal([
      200,
      200,
      'reference_used',
    ]);
    expect(await Promise.all([withdraw(id), withdraw(id)])).to.deep.equal([200, 200]);
    await shop.advance(2 * dayMs);
    const held = await orderOf(id);
    expect(held).to.include({ status: 'confirmed', onHold: true, heldUntilPaid: true });
    expect(held.payment).to.include({ status: 'pending', withdrawn: true });
    expect(await post(`orders/${id}/release`, { approvals: true })).to.equal('payment_not_captured');
    expect(await post(`orders/${id}/send`)).to.equal('order_not_sendable');
    expect(await casesOf(id)).to.deep.equal([]);

    expect(await record(id)).to.equal(200);
    expect(await post(`orders/${id}/send`)).to.equal(200);
    expect(await ledgerOf(id)).to.deep.equal([
      'payment 100.00 transfer 1',
      'payment_reversal -100.00 transfer 1',
      'payment 100.00 transfer 1',
    ]);
    const totals = paymentTotalList.parse(await read(`payments/totals?${theseDays}`)).data;
    expect(
      totals.filter(({ currency }) => currency === 'CHF').map(({ count, received, net }) => [count, received, net]),
    ).to.deep.equal([
      [0, '0.00', '0.00'],
      [1, '100.00', '100.00'],
    ]);
  });

  it('leaves a case if goods have left, until the customer pays on the page that an admin asks for', async () => {
    const id = await recorded();
    await post(`orders/${id}/parcels`, { lines: mug });
    await withdraw(id);
    expect(await casesOf(id)).to.deep.equal(['payment sent_unpaid 100.00']);
    expect(await post(`orders/${id}/parcels`)).to.equal('order_not_sendable');

    const link = checkoutResponse.parse(await (await shop.fetch(`/api/payments/${id}/checkout`, { ...admin, json: {} })).json());
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    await shop.fetch(new URL(link.url).pathname, { headers, body: 'number=4242424242424242&expiry=12/34&cvt=123' });
    await shop.idle();
    expect(await casesOf(id)).to.deep.equal([]);
    expect(await orderOf(id)).to.include({ status: 'sent', onHold: false });
    expect(await withdraw(id)).to.equal('payment_not_withdrawable');
  });

  it('leaves a case for a delivered order that an admin can close', async () => {
    const id = await recorded();
    await post(`orders/${id}/send`);
    await post(`orders/${id}/deliver`);
    await withdraw(id);
    expect(await orderOf(id)).to.include({ status: 'delivered', onHold: false });
    expect(await casesOf(id)).to.have.length(1);
    expect(await post(`payments/${id}/disputes/sent_unpaid/close-case`)).to.equal(200);
    expect(await casesOf(id)).to.deep.equal([]);
  });

  it('is not paid on a page once items are taken off, because the page would charge for them', async () => {
    const id = await recorded();
    await withdraw(id);
    const link = checkoutResponse.parse(await (await shop.fetch(`/api/payments/${id}/checkout`, { ...admin, json: {} })).json());
    expect(await post(`orders/${id}/cancellations`, { lines: mug, refund: '0' })).to.equal(201);
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    await shop.fetch(new URL(link.url).pathname, { headers, body: 'number=4242424242424242&expiry=12/34&cvt=123' });
    expect(await post(`payments/${id}/checkout`)).to.equal('payment_not_payable');
    expect(await record(id, { amount: '70.00' })).to.equal(200);
    expect((await ledgerOf(id)).slice(2)).to.deep.equal(['payment 70.00 transfer 1']);
  });

  it('leaves a case while less than the kept goods cost is recorded in its place', async () => {
    const id = await recorded();
    await withdraw(id);
    await post(`orders/${id}/cancellations`, { lines: mug, refund: '0' });
    await record(id, { amount: '7.00' });
    expect(await casesOf(id)).to.deep.equal(['payment unbalanced 63.00']);
    expect([await withdraw(id), await record(id, { amount: '70.00' }), await casesOf(id)]).to.deep.equal([200, 200, []]);
  });

  it('is not brought back by a program that repeats itself, and a late repeat withdraws no newer transfer', async () => {
    const id = await recorded();
    expect(await post(`payments/${id}/confirm/withdraw`, { attempt: 1 })).to.equal(200);
    const json = { reference: 'Transfer  1' };
    const imported = await shop.fetch(`/api/payments/${id}/confirm`, { ...admin, user: 'key:bank', json });
    expect(await imported.json()).to.include({ code: 'reference_used' });
    await record(id, { reference: 'transfer 2' });
    expect(await post(`payments/${id}/confirm/withdraw`, { attempt: 1 })).to.equal(200);
    expect(await post(`payments/${id}/confirm/withdraw`, { attempt: 3 })).to.equal('payment_not_withdrawable');
    expect((await ledgerOf(id)).slice(2)).to.deep.equal(['payment 100.00 transfer 2']);
  });

  it('reopens the case of a returned debit, until the right transfer ends it and pays for a return', async () => {
    const id = await chargedBack('100.00');
    const before = shop.events().length;

    expect([await record(id), await withdraw(id)]).to.deep.equal([200, 200]);
    expect(await casesOf(id)).to.deep.equal(['dispute dispute_lost 100.00']);
    expect(await read(`payments/${id}`)).to.include({ status: 'refunded', repayable: '100.00' });
    expect((await orderOf(id)).payment)
      .to.include({ status: 'refunded' })
      .and.not.have.property('withdrawn');

    await record(id, { reference: 'transfer 2' });
    expect(await casesOf(id)).to.deep.equal([]);
    expect((await orderOf(id)).payment).to.include({ status: 'confirmed' });
    expect(
      shop
        .events()
        .slice(before)
        .map(({ type }) => type),
    ).to.deep.equal(['payment.confirmed', 'payment.confirmation-withdrawn', 'payment.confirmed']);
    expect((await ledgerOf(id)).slice(1)).to.deep.equal([
      'chargeback -100.00 at the gateway',
      'payment 100.00 transfer 1',
      'payment_reversal -100.00 transfer 1',
      'payment 100.00 transfer 2',
    ]);

    expect([await post(`orders/${id}/returns`, { lines: mug }), await post(`orders/${id}/returns/1/receive`)]).to.deep.equal([
      201, 200,
    ]);
    expect(await casesOf(id)).to.deep.equal(['refund manual_refund 30.00']);
    expect(await orderOf(id)).to.nested.include({ 'returns[0].refund': '30.00' });
    expect(await read(`payments/${id}`)).to.include({ refundable: '70.00' });
  });

  it('shows no refund for a return that was taken off the repayment', async () => {
    const id = await chargedBack('100.00');
    await post(`orders/${id}/returns`, { lines: mug });
    await post(`orders/${id}/returns/1/receive`);
    await shop.advance(1000);
    await record(id);
    expect(await orderOf(id)).to.nested.include({ 'payment.repaid': '70.00', 'returns[0].refund': '0.00' });
  });

  it('shows the whole refund of a return while the part from the repayment is unpaid', async () => {
    const id = await chargedBack('90.00');
    await record(id);
    await post(`orders/${id}/returns`, { lines: mug });
    await post(`orders/${id}/returns/1/receive`);
    expect(await casesOf(id)).to.deep.equal(['refund manual_refund 20.00']);
    expect(await orderOf(id)).to.nested.include({ 'payment.ledger.refunds': '10.00', 'returns[0].refund': '30.00' });
  });

  it('is never refunded', async () => {
    const id = await recorded();
    await withdraw(id);
    expect(await post(`payments/${id}/refunds`)).to.equal('payment_not_captured');
    expect(await post(`orders/${id}/cancellations`, { lines: mug })).to.equal('payment_not_captured');
    await shop.fetch(`/api/orders/${id}`, { ...admin, method: 'DELETE' });
    await shop.idle();
    expect(await read(`payments/${id}`)).to.deep.include({ status: 'voided', refunds: [] });
    expect(await ledgerOf(id)).to.have.length(2);
  });

  it('stays once it has a refund', async () => {
    const id = await recorded();
    await post(`orders/${id}/cancellations`, { lines: mug });
    expect(await withdraw(id)).to.equal('payment_has_refund');
  });
});
