import { InMemoryStreams } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { EndPayment } from '../../../src/application/collecting/end-payment.js';
import { RequestPayment } from '../../../src/application/collecting/request-payment.js';
import type { PaymentSettings } from '../../../src/application/ports/settings.js';
import { FreeCredit } from '../../../src/application/refunds/free-credit.js';
import { type Credit, type CreditEvent, evolveCredit } from '../../../src/domain/credit.js';
import type { PaymentEvent } from '../../../src/domain/events.js';
import { evolve } from '../../../src/domain/evolve.js';
import type { PaymentState } from '../../../src/domain/payment.js';

const clock = { now: () => new Date('2026-01-02T03:04:05.678Z') };
const orderOf = (userId: string, amount: string, discount = '0.00') =>
  ({ userId, amount, currency: 'EUR', discount, description: 'test', paymentMode: 'auto' }) as const;

const createService = (policy: PaymentSettings['policy']) => {
  const payments = new InMemoryStreams<PaymentState, PaymentEvent>(undefined, evolve);
  const credits = new InMemoryStreams<Credit, CreditEvent>(undefined, evolveCredit);
  const request = new RequestPayment(payments, credits, clock, { policy, seed: 's', expiry: 1_000, processingMs: 1 });
  return { payments, credits, request };
};

describe('The card policy', () => {
  const { payments, request } = createService('card');

  it('lets an automatic order wait for a card until it expires, as a manual order does', async () => {
    await request.execute({ orderId: 'o1', order: orderOf('ada', '20.00') });
    expect(payments.events('o1').map(({ type, data }) => ({ type, ...data }))).to.deep.equal([
      {
        type: 'payment.requested',
        userId: 'ada',
        amount: '20.00',
        currency: 'EUR',
        paymentMode: 'manual',
        expiresAt: '2026-01-02T03:04:06.678Z',
      },
    ]);
  });

  it('needs no card when a discount covers the whole order', async () => {
    const payment = await request.execute({ orderId: 'o2', order: orderOf('ada', '20.00', '20.00') });
    expect(payment).to.include({ status: 'confirmed' });
  });
});

describe('The credit-limit policy', () => {
  const { payments, credits, request } = createService({ amount: '1000.00', currency: 'EUR' });
  const end = new EndPayment(payments, credits, { next: () => 'r2' }, clock);
  const cancelled = (userId: string) => ({
    ...orderOf(userId, '1000.00'),
    voucherCode: null,
    reason: 'cancelled_by_user',
    detail: null,
  });
  const statusOf = async (orderId: string, userId: string, amount: string) =>
    (await request.execute({ orderId, order: orderOf(userId, amount) }))?.status;

  it('approves orders up to the limit of each user, and decides once', async () => {
    expect(await statusOf('o1', 'ada', '600.00')).to.equal('confirmed');
    expect(await statusOf('o1', 'ada', '600.00')).to.equal('confirmed');
    expect(await statusOf('o2', 'ada', '400.01')).to.equal('declined');
    expect(await statusOf('o3', 'eve', '1000.00')).to.equal('confirmed');
    expect(await statusOf('o4', 'ada', '400.00')).to.equal('confirmed');
    expect(payments.state('o4')).to.include({ policy: 'credit-limit', reason: 'the total stays within the credit limit' });
  });

  it('frees the credit of a refund once', async () => {
    const free = new FreeCredit(credits, clock);
    const refunded = { userId: 'ada', amount: '600.00', currency: 'EUR', refundId: 'r1', reason: 'order_cancelled' };
    await free.execute({ orderId: 'o1', refunded });
    await free.execute({ orderId: 'o1', refunded });
    expect(await statusOf('o5', 'ada', '600.01')).to.equal('declined');
    expect(await statusOf('o6', 'ada', '600.00')).to.equal('confirmed');
  });

  it('uses no credit for an order that was cancelled before it arrived', async () => {
    await end.cancel('o7', cancelled('bob'));
    expect(await statusOf('o7', 'bob', '1000.00')).to.equal('voided');
    expect(await statusOf('o8', 'bob', '1000.00')).to.equal('confirmed');
  });

  it('refunds nothing for an unpaid order that is cancelled, and frees its credit', async () => {
    expect(await statusOf('o9', 'cy', '1000.00')).to.equal('confirmed');
    expect(await end.cancel('o9', cancelled('cy'))).to.deep.include({ status: 'voided', refunds: [] });
    expect(await statusOf('o10', 'cy', '1000.00')).to.equal('confirmed');
  });
});
