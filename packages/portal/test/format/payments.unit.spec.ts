import type { HistoryEntry, PaymentAttempt, PaymentResponse, Refund } from '@ordermill/contracts';
import { expect } from 'chai';
import { dateAndTime } from '../../src/format/dates.js';
import { eventDetails, eventTitle, isInTimeline } from '../../src/format/events.js';
import { balanceOf, breakdownOf, itemTotal, moneyBackOf, refundableOf } from '../../src/format/money.js';
import {
  attemptBadge,
  attemptTitle,
  failureText,
  paymentBadge,
  providerLabel,
  refundBadge,
  waitingText,
} from '../../src/format/payments.js';
import { cancelReason } from '../../src/format/words.js';
import { orderPaymentBadge, refundOutcome } from '../../src/pages/shop/words.js';
import { canWithdraw } from '../../src/pages/shop/withdrawal.js';
import { cancellationText } from '../../src/format/cancellation.js';
import { useLanguage } from '../support/language.js';

const createdAt = '2026-11-21T10:00:00Z';
const id = '01a1fcaa-8b52-7417-a60b-52b7150fb667';
const order = { id, status: 'confirmed', paymentMode: 'manual', amount: '80.00', discount: '0.00', currency: 'EUR' } as const;
const paid: PaymentResponse = {
  orderId: id,
  amount: '80.00',
  currency: 'EUR',
  status: 'confirmed',
  reason: null,
  policy: 'card',
  attempts: [],
  refunds: [],
  createdAt,
  updatedAt: createdAt,
};
const refund: Refund = { id: 'r', amount: '80.00', status: 'pending', reason: 'requested', createdAt };
const dispute = { id: 'd', amount: '80.00', status: 'open', reason: 'fraudulent', createdAt } as const;

describe('The words for money that has not moved', () => {
  for (const [state, badge, outcome] of [
    [{}, 'In progress', 'has started'],
    [{ waitsForDispute: true }, 'Waiting', 'waits until the dispute ends'],
    [{ status: 'failed', failureReason: 'expired_or_canceled_card' }, 'Stopped', 'No money has moved'],
    [{ status: 'failed', failureReason: 'manual_refund' }, 'Open', 'No money has moved'],
  ] as const)
    it(`call a refund "${badge}", and its payment not refunded`, () => {
      const payment = { ...paid, refunds: [{ ...refund, ...state }] };
      expect(refundBadge({ ...refund, ...state }).text).to.equal(badge);
      expect(refundOutcome({ ...refund, ...state }, order)).to.contain(outcome);
      expect(paymentBadge(payment).text).to.equal('Refund open');
      expect(breakdownOf(order, payment).refunded).to.equal('0.00');
    });

  it('say what a cancellation does with the money', () => {
    const text = (change: Partial<PaymentResponse>, isAdmin = false): string =>
      cancellationText(order, { ...paid, ...change }, isAdmin);
    expect(text({})).to.contain('will be refunded');
    expect(text({ disputes: [{ ...dispute, refundable: true }] })).to.contain('will be refunded');
    expect(text({ disputes: [dispute] })).to.contain('waits until the dispute ends');
    expect(text({ policy: 'elsewhere' })).to.contain('The shop will return');
    expect(text({ policy: 'elsewhere' }, true)).to.contain('Return the money yourself');
    expect(text({ policy: 'credit-limit' })).to.contain('nothing is refunded');
    expect(text({ refunds: [refund] })).to.contain('no further money');
  });

  it('do not call an order on credit paid, or refunded once it is cancelled', () => {
    const onCredit = { ...paid, policy: 'credit-limit' };
    const cancelled = {
      ...onCredit,
      status: 'refunded',
      refunds: [{ ...refund, status: 'succeeded' }],
    } satisfies PaymentResponse;
    const approval: PaymentAttempt = {
      id: null,
      number: 1,
      status: 'succeeded',
      reason: 'within the limit',
      receipt: null,
      card: null,
      createdAt,
    };
    expect([onCredit, cancelled].map((payment) => paymentBadge(payment).text)).to.deep.equal(['On credit', 'Not charged']);
    expect(breakdownOf(order, cancelled)).to.include({ charged: '0.00', refunded: '0.00' });
    expect(attemptBadge(approval, 'elsewhere').text).to.equal('On credit');
    expect(attemptBadge({ ...approval, receipt: '7' }, 'elsewhere').text).to.equal('Paid');
    expect(attemptTitle({ ...approval, receipt: '7' }, 'elsewhere')).to.equal('Received directly: 7');
    expect(attemptBadge(approval, 'card', true).text).to.equal('Charged');
    expect(eventTitle({ type: 'payment.confirmed', data: { decision: { policy: 'credit-limit' } } })).to.equal(
      'Approved on credit',
    );
    expect(eventTitle({ type: 'payment.refunded' }, true)).to.equal('Debt cancelled');
  });

  it('do not say that the refund of a cancelled order is complete', () => {
    const data = { reason: 'payment_refunded' };
    expect([cancelReason(data.reason, true), ...eventDetails({ type: 'order.cancelled', data })].join()).not.to.match(
      /refunded/i,
    );
  });
});

describe('An order of 34.90 with a refund of 30.00 and then a chargeback of 34.90', () => {
  useLanguage('en-GB');

  const small = { ...order, amount: '34.90' };
  const paidOut = { ...refund, amount: '30.00', status: 'succeeded' } as const;
  const payment: PaymentResponse = {
    ...paid,
    amount: '34.90',
    status: 'refunded',
    refunds: [paidOut, { ...paidOut, id: 'd', amount: '4.90', reason: 'dispute_lost' }],
    disputes: [{ ...dispute, amount: '34.90', status: 'lost', chargedBack: '34.90' }],
  };

  it('has the figures of the ledger', () => {
    const breakdown = breakdownOf(small, payment);
    expect(breakdown).to.include({ charged: '34.90', refunded: '30.00' });
    expect(balanceOf(breakdown, payment)).to.include({ chargedBack: '34.90', net: '-30.00' });
    expect(paymentBadge(payment).text).to.equal('Charged back');
  });

  it('counts a surplus until it has gone back', () => {
    const surplus = { ...refund, amount: '5.00', surplus: { reference: 'transfer 7', currency: 'EUR' } };
    const netWith = (status: Refund['status']): string =>
      balanceOf(breakdownOf(small, payment), { ...payment, refunds: [...payment.refunds, { ...surplus, status }] }).net;
    expect([netWith('failed'), netWith('succeeded')]).to.deep.equal(['-25.00', '-30.00']);
  });

  it('has them in a list too', () => {
    const summary = { status: 'refunded', refunded: '34.90', ledger: { refunds: '30.00', chargebacks: '34.90' } } as const;
    expect(orderPaymentBadge({ ...small, payment: summary }).text).to.equal('Charged back');
    expect(moneyBackOf(summary, 'EUR')).to.equal('64.90');
  });

  it('tells of the whole chargeback in its history, and of no full refund', () => {
    const events = [
      ['payment.refunded', { amount: '30.00', reason: 'requested' }],
      ['payment.refunded', { amount: '4.90', reason: 'dispute_lost' }],
      ['payment.reversed', { amount: '34.90', reason: 'dispute_lost' }],
      ['payment.dispute-closed', { amount: '34.90', outcome: 'lost' }],
    ] as const;
    const history = events.map(([type, data]): HistoryEntry => {
      const origin = { id, source: '/payment', time: createdAt, version: 1, actor: null, causationId: null };
      return { ...origin, type, data: { ...data, currency: 'EUR' } };
    });
    const lines = history.filter(isInTimeline).map((event) => `${eventTitle(event)} ${eventDetails(event)[0]}`);
    expect(lines.join(', ')).to.match(/^Payment refunded \D*30.00\D*, Payment charged back \D*34.90\D*$/);
  });

  it('is only partly refunded once the dispute is won', () => {
    const won = { ...payment, refunds: [paidOut], disputes: [{ ...dispute, status: 'won' } as const] };
    expect(paymentBadge(won).text).to.equal('Partly refunded');
    expect(balanceOf(breakdownOf(small, won), won).net).to.equal('4.90');
  });
});

describe('The words for a payment that may not be by card', () => {
  const pending = { ...paid, status: 'pending', policy: null } as const;
  const attempt: PaymentAttempt = { id: 'page', number: 1, status: 'succeeded', reason: null, card: null, createdAt };
  const history = [{ type: 'payment.requested', data: { expiresAt: createdAt } }];

  it('name no card, but the time at which the order expires', () => {
    expect(waitingText(order, pending, history))
      .to.include(dateAndTime(createdAt))
      .and.not.include('card');
    expect(attemptTitle(attempt, 'card')).to.equal('On the payment page');
  });

  it('promise neither an expiry nor a refund after a withdrawal', () => {
    const withdrawn = { ...pending, withdrawal: { amount: '80.00', createdAt } };
    expect(waitingText(order, withdrawn, history))
      .to.include('withdrawn')
      .and.not.include('expires');
    expect(cancellationText(order, withdrawn, true)).to.include('nothing is refunded');
    expect(attemptBadge({ ...attempt, status: 'declined', withdrawnAt: createdAt }, null).text).to.equal('Withdrawn');
  });

  it('does not promise that nothing is charged while a debit is under way', () => {
    const processing = { ...pending, processingSince: createdAt };
    expect(paymentBadge(processing).text).to.equal('Processing');
    expect(waitingText(order, processing, history))
      .to.include('being processed')
      .and.not.include('expires');
    expect(cancellationText(order, processing, false)).to.include('refunded when it arrives');
  });

  it('give the reason and the new deadline after a debit failed', () => {
    const failure = { createdAt, providerReason: null, expiresAt: '2026-12-24T10:00:00Z' };
    expect(waitingText(order, { ...pending, failure }, history)).to.include(dateAndTime(failure.expiresAt));
    expect(failureText(failure)).to.equal(`The payment failed on ${dateAndTime(createdAt)}.`);
    for (const providerReason of ['account_closed', 'Account closed.'])
      expect(failureText({ ...failure, providerReason })).to.match(/: Account closed\.$/);
  });

  it('count a new payment after a chargeback, also for the customer, who is not told what is refundable', () => {
    const lost: Refund = { ...refund, status: 'succeeded', reason: 'dispute_lost' };
    const repaid: PaymentResponse = {
      ...paid,
      attempts: [{ ...attempt, status: 'succeeded', repaid: '80.00' }],
      refunds: [lost],
    };
    const refunded = { ...repaid, refunds: [lost, { ...refund, amount: '30.00', ofRepayment: true }] };
    expect(paymentBadge(repaid).text).to.equal('Paid again');
    expect([repaid, refunded].map(refundableOf)).to.deep.equal(['80.00', '50.00']);
    expect([repaid, refunded].map(canWithdraw)).to.deep.equal([true, false]);
  });

  it('offer the withdrawal only for recorded money without a refund', () => {
    const recorded = { ...paid, policy: 'elsewhere' };
    expect([recorded, paid, { ...recorded, refunds: [refund] }].map(canWithdraw)).to.deep.equal([true, false, false]);
  });
});

describe('The payment in a list of orders', () => {
  const text = (change: Partial<Parameters<typeof orderPaymentBadge>[0]>): string =>
    orderPaymentBadge({ ...order, payment: { status: 'confirmed', refunded: '0.00' }, ...change }).text;

  it('shows refunds, also those that are still open', () => {
    expect(text({})).to.equal('Paid');
    expect(text({ payment: { status: 'confirmed', refunded: '7.00' } })).to.equal('Partly refunded');
    expect(text({ payment: { status: 'refunded', refunded: '80.00' } })).to.equal('Refunded');
    expect(text({ status: 'cancelled' })).to.equal('Refund open');
  });

  it('is not just paid while a refund waits for an admin', () => {
    const payment = { status: 'confirmed', refunded: '0.00' } as const;
    expect(orderPaymentBadge({ ...order, payment }, true).text).to.equal('Refund open');
    expect(orderPaymentBadge({ ...order, payment: { ...payment, disputed: true } }, true).text).to.equal('Disputed');
  });

  it('is not paid while it is disputed', () => {
    expect(text({ status: 'sent', payment: { status: 'confirmed', refunded: '0.00', disputed: true } })).to.equal('Disputed');
  });

  it('is not paid while the order is on credit', () => {
    expect(text({ payment: { status: 'confirmed', refunded: '0.00', onCredit: true } })).to.equal('On credit');
    expect(text({ status: 'cancelled', payment: { status: 'refunded', refunded: '80.00', onCredit: true } })).to.equal(
      'Not charged',
    );
  });

  it('is not paid if there was nothing to pay', () => {
    expect([text({ amount: '0.00', payment: null }), text({ discount: '80.00' })]).to.deep.equal([
      'Nothing to pay',
      'Nothing to pay',
    ]);
  });
});

describe('The total of an item', () => {
  it('is negative for a discount', () => {
    expect(['2.50', '-2.50'].map((price) => itemTotal({ price, quantity: 3 }, 'EUR'))).to.deep.equal(['7.50', '-7.50']);
  });
});

describe('The provider of a payment', () => {
  const stripe = { name: 'stripe', label: 'Card' };
  const paypal = { name: 'paypal', label: 'PayPal' };

  it('is named if the shop offers several, or no longer offers this one', () => {
    expect(providerLabel('paypal', [stripe, paypal])).to.equal('PayPal');
    expect(providerLabel('stripe', [stripe, paypal])).to.equal('Stripe');
    expect(providerLabel('stripe', [paypal])).to.equal('Stripe');
  });

  it('is not named if it is the only one, if none took the money, or if the providers are unknown', () => {
    expect(providerLabel('stripe', [stripe])).to.equal(undefined);
    expect(providerLabel(null, [stripe, paypal])).to.equal(undefined);
    expect(providerLabel('stripe', [])).to.equal(undefined);
  });
});
