import {
  checkoutResponse,
  ledgerPage,
  type OrderResponse,
  orderResponse,
  paymentCaseList,
  paymentTotalList,
} from '@ordermill/contracts';
import { expect } from 'chai';
import { startTestShop, type TestShop } from '../../src/testing/index.js';

const admin = { user: 'staff', roles: ['admin'] };
const dayMs = 86_400_000;
const dayFromNow = (days: number): string => new Date(Date.now() + days * dayMs).toISOString().slice(0, 10);
const theseDays = `from=${dayFromNow(-1)}&to=${dayFromNow(9)}`;
const mug = [{ line: 0, quantity: 1 }];

describe('A transfer that was recorded on the wrong order', () => {
  let shop: TestShop;

  before(async () => (shop = await startTestShop({ env: { FULFILMENT: 'manual', PAYMENT_POLICY: 'card' } })));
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
  const recorded = async (currency = 'EUR'): Promise<string> => {
    const items = [
      { name: 'Mug', price: '30.00' },
      { name: 'Teapot', price: '70.00' },
    ];
    const placed = await shop.fetch('/api/orders', { ...admin, json: { items, currency, customer: { id: 'ada' } } });
    const { id } = orderResponse.parse(await placed.json());
    await shop.idle();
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
