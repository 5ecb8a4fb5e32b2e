import type { ServiceDatabase } from '@ordermill/console/internal';
import type { PaymentCase } from '@ordermill/contracts';
import type { KeyRefusal, UnknownPayment } from '@ordermill/payment-core/operations';
import { expect } from 'chai';
import { paymentProblems } from '../src/shop/payment-problems.js';
import { shopApplication } from '../src/shop/shop.js';

const messagesOf = async (
  refusals: readonly KeyRefusal[],
  cases: readonly Partial<PaymentCase>[] = [],
  unknown: readonly UnknownPayment[] = [],
  hasRefusedPage = false,
): Promise<string> => {
  const common = { orderId: '01a1fcaa-8b52-7417-a60b-52b7150fb667', amount: '20.00', currency: 'EUR', reason: null, dueBy: null };
  const database = {
    service: 'payment',
    query: async ({ text }: { readonly text: string }) => {
      if (text.includes('unknown_payments')) return unknown;
      if (text.includes('status = 400')) return hasRefusedPage ? [{}] : [];
      return text.includes('gateway_refusals') ? refusals : cases.map((each) => ({ ...common, ...each }));
    },
  };
  return (await paymentProblems(database as unknown as ServiceDatabase)).map(({ message }) => message).join('\n');
};

describe('The problems of payments', () => {
  it('tell undecided money from goods that have left unpaid', async () => {
    expect(await messagesOf([], [{ kind: 'payment', reason: 'undecided' }])).to.include('neither arrived nor failed');
    expect(await messagesOf([], [{ kind: 'payment', reason: 'sent_unpaid' }])).to.include('was withdrawn after goods had left');
  });

  it('say in which direction a payment does not balance', async () => {
    const unbalanced = { kind: 'payment', reason: 'unbalanced' } as const;
    expect(await messagesOf([], [{ ...unbalanced, direction: 'holds_too_much' }])).to.match(/holds 20.00 EUR.*refund it/);
    expect(await messagesOf([], [{ ...unbalanced, direction: 'holds_too_little' }])).to.include('is short of 20.00 EUR');
  });

  it('name a refused key once, and each permission that it lacks', async () => {
    const refused = (status: number) => ['read events', 'write refunds'].map((request) => ({ request, status }));
    expect(await messagesOf([])).to.equal('');
    expect(await messagesOf(refused(401))).to.match(/^Stripe refuses the key in STRIPE_SECRET_KEY.*$/);
    expect(await messagesOf(refused(403))).to.include('STRIPE_SECRET_KEY read events, write refunds');
  });

  it('name a refused payment page, and do not blame the key', async () => {
    expect(await messagesOf([], [], [], true))
      .to.match(/^Stripe refused to open a payment page/)
      .and.not.include('STRIPE_SECRET_KEY');
  });

  it('ask to return a bank transfer, and not to repeat its refund', async () => {
    expect(await messagesOf([], [{ kind: 'refund', reason: 'manual_refund' }]))
      .to.include('Return the money')
      .and.not.include('repeat');
  });

  it('ask to close what a dispute has left, and not to answer it', async () => {
    for (const reason of ['paid_twice', 'won_after_loss', 'dispute_lost'])
      expect(await messagesOf([], [{ kind: 'dispute', reason }]))
        .to.include('close the case')
        .and.not.include('Answer');
  });

  it('name money for an order that the shop does not have', async () => {
    const money = { reference: 'pi_1', orderId: '01a1fcaa-8b52-7417-a60b-52b7150fb667', amount: '20.00', currency: 'EUR' };
    expect(await messagesOf([], [], [money])).to.include('20.00 EUR for order #150FB667 (pi_1)');
  });

  it('ask neither to answer a dispute again nor to repeat a refund that the gateway holds', async () => {
    expect(await messagesOf([], [{ kind: 'dispute', answered: true }]))
      .to.include('is answered')
      .and.not.include('Answer at');
    expect(await messagesOf([], [{ kind: 'refund', reason: 'insufficient_funds', pending: true }]))
      .to.include('Add funds')
      .and.not.include('repeat');
  });

  it('give the deadline of a dispute, and say whether refunds wait', async () => {
    const inquiry = { kind: 'dispute', dueBy: '2034-01-31T23:59:59.000Z', refundable: true } as const;
    expect(await messagesOf([], [inquiry])).to.match(/by 2034-01-31 23:59 UTC.*Refunds are still sent/);
    expect(await messagesOf([], [{ ...inquiry, refundable: false }])).to.match(
      /UTC\. No refund starts until the dispute ends\.$/,
    );
  });
});

describe('A failed refund in a journey', () => {
  it('is internal if an earlier release stored it', () => {
    const application = shopApplication([], { warnings: [], allowedRoles: [] });
    const stored = { type: 'payment.refund-failed', source: '/payment', data: { refundId: 'r1', code: 'declined' } };
    expect(application.isInternal(stored)).to.equal(true);
    expect(application.isInternal({ ...stored, data: { ...stored.data, amount: '20.00' } })).to.equal(false);
  });
});
