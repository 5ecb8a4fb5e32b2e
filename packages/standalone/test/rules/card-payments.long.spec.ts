import type { PaymentResponse, Problem, Refund } from '@ordermill/contracts';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { type Shop, theShop } from './shop.js';

const good = '4242424242424242';
const reluctantToRefund = '4000000000005126';
const details = (number = good) => ({ number, cvt: 987, expiry: '12/34' });

describe('Paying by card', () => {
  let shop: Shop;

  before(async () => {
    shop = await theShop();
  });

  const pay = async (id: string, creditCardDetails: object = details(), client = shop.client) => {
    const answer = await client.call(`/api/payments/pay/${id}`, { method: 'POST', body: JSON.stringify({ creditCardDetails }) });
    return { status: answer.status, body: (await answer.json()) as PaymentResponse & Omit<Problem, 'status'> };
  };
  const refund = async (id: string, body: object, client = shop.admin) => {
    const answer = await client.call(`/api/payments/${id}/refunds`, { method: 'POST', body: JSON.stringify(body) });
    return { status: answer.status, body: (await answer.json()) as Refund & Omit<Problem, 'status'> };
  };
  const place = () => shop.place({ amount: '20.00', paymentMode: 'manual' });
  const settled = (id: string, wanted: (payment: PaymentResponse) => boolean) => until(() => shop.client.payment(id), wanted);

  it('confirms the order', async () => {
    const id = await place();
    const { status, body } = await pay(id);
    expect(status).to.equal(200);
    expect(body).to.include({ orderId: id, status: 'confirmed', amount: '20.00', policy: 'card' });
    expect(body.attempts).to.have.length(1);
    expect(body.attempts[0]).to.deep.include({ status: 'succeeded', card: { brand: 'visa', lastFour: '4242' } });
    expect(body).to.deep.equal(await shop.client.payment(id));
    await shop.client.reaching(id, new Set(['confirmed']));
  });

  it('leaves the order payable when the card is declined', async () => {
    const id = await place();
    for (const [number, code] of [
      ['4000000000000002', 'card_declined'],
      ['4000000000009995', 'insufficient_funds'],
      ['4242424242424241', 'incorrect_number'],
      ['4000000000000119', 'processing_error'],
    ] as const) {
      const { status, body } = await pay(id, details(number));
      expect([status, body.code]).to.deep.equal([402, code]);
    }
    expect((await pay(id, { ...details(), expiry: '1/1/2020' })).body.code).to.equal('expired_card');
    expect((await shop.client.order(id)).status).to.equal('created');
    const { status, body } = await pay(id);
    expect(status).to.equal(200);
    expect(body.attempts.map(({ status: each }) => each)).to.deep.equal([...Array<string>(5).fill('declined'), 'succeeded']);
  });

  it('refuses invalid cards, orders of other users, unknown orders and orders that are not payable', async () => {
    const id = await place();
    for (const [field, value] of [
      ['number', '1234'],
      ['cvt', '12'],
      ['expiry', '13/30'],
    ] as const) {
      const { status, body } = await pay(id, { ...details(), [field]: value });
      expect([status, body.errors?.[0]?.path]).to.deep.equal([400, `creditCardDetails.${field}`]);
    }
    expect((await pay(id, { ...details(), holder: 'Ada' })).status).to.equal(400);
    expect((await pay(id, details(), shop.admin)).status).to.equal(404);
    expect((await pay('01a1fcaa-8b52-7417-a60b-52b7150fb667')).status).to.equal(404);
    const auto = await shop.client.place({ amount: 1, description: 'test' });
    await shop.client.reaching(auto.id, new Set(['confirmed']));
    expect((await pay(auto.id)).body.code).to.equal('already_paid');
    await shop.cancel(id);
    await settled(id, ({ status }) => status === 'voided');
    expect((await pay(id)).body.code).to.equal('payment_not_payable');
  });

  it('can be replaced by an admin who records a transfer, which is refunded without the gateway', async () => {
    const id = await place();
    const confirm = async (reference: string, client = shop.admin) => {
      const answer = await client.call(`/api/payments/${id}/confirm`, { method: 'POST', body: JSON.stringify({ reference }) });
      return { status: answer.status, body: (await answer.json()) as PaymentResponse & Omit<Problem, 'status'> };
    };
    expect((await confirm('transfer 7', shop.client)).status).to.equal(403);
    const first = await confirm('transfer 7');
    expect([first.status, first.body.status, first.body.policy]).to.deep.equal([200, 'confirmed', 'elsewhere']);
    expect(await confirm('transfer 7')).to.deep.equal(first);
    expect((await confirm('transfer 8')).body.code).to.equal('already_paid');
    expect((await pay(id)).body.code).to.equal('already_paid');
    await shop.client.reaching(id, new Set(['confirmed']));
    await shop.cancel(id);
    const [open] = (await settled(id, ({ refunds }) => refunds.length > 0)).refunds;
    const body = JSON.stringify({ reference: 'transfer 9' });
    await shop.admin.call(`/api/payments/${id}/refunds/${open?.id}/confirm`, { method: 'POST', body });
    expect((await settled(id, ({ status }) => status === 'refunded')).refunds[0]).to.include({ status: 'succeeded' });
    expect(await shop.query('payment', 'select from simulated_charges where order_id = $1', id)).to.deep.equal([]);
  });

  it('allows an admin partial refunds up to the captured amount', async () => {
    const id = await place();
    expect((await refund(id, { amount: 5 })).body.code).to.equal('payment_not_captured');
    await pay(id);
    expect((await refund(id, { amount: 5 }, shop.client)).status).to.equal(403);
    expect((await refund(id, { amount: 0 })).status).to.equal(400);
    expect((await refund(id, { amount: '20.01' })).body.code).to.equal('refund_exceeds_captured');
    const first = await refund(id, { amount: '5.00' });
    expect(first.status).to.equal(201);
    expect(first.body).to.include({ amount: '5.00' });
    expect((await refund(id, { amount: '10.00' })).status).to.equal(201);
    expect((await refund(id, { amount: '10.00' })).status).to.equal(422);
    await settled(id, ({ refunds }) => refunds.filter(({ status }) => status === 'succeeded').length === 2);
    expect((await shop.client.payment(id)).status).to.equal('confirmed');
    expect((await refund(id, {})).body).to.include({ amount: '5.00' });
    await settled(id, ({ status }) => status === 'refunded');
  });

  it('is refunded after a cancellation, when an admin repeats the refund that has failed', async () => {
    const id = await place();
    await pay(id, details(reluctantToRefund));
    await shop.client.reaching(id, new Set(['confirmed']));
    await shop.cancel(id);
    const failed = await settled(id, ({ refunds }) => refunds[0]?.status === 'failed');
    expect(failed.status).to.equal('confirmed');
    await shop.admin.call(`/api/payments/${id}/refunds/${failed.refunds[0]?.id}/retry`, { method: 'POST' });
    expect(await settled(id, ({ status }) => status === 'refunded')).to.have.nested.property('refunds[0].status', 'succeeded');
  });
});
