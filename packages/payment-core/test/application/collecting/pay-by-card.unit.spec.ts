import { InMemoryStreams } from '@ordermill/testbed/eventing';
import { DomainError, SystemClock } from '@ordermill/kernel';
import { withFakeTime } from '@ordermill/testbed/unit';
import { expect } from 'chai';
import sinon from 'sinon';
import { ConfirmPayment } from '../../../src/application/collecting/confirm-payment.js';
import { PayByCard } from '../../../src/application/collecting/pay-by-card.js';
import type { GatewayCharge } from '../../../src/application/ports/payment-gateway.js';
import type { ChargeOutcome } from '../../../src/domain/collecting/attempts.js';
import { Card } from '../../../src/domain/collecting/card.js';
import { type Credit, type CreditEvent, creditVerdict, decideCredit, evolveCredit } from '../../../src/domain/credit.js';
import type { PaymentEvent } from '../../../src/domain/events.js';
import { evolve } from '../../../src/domain/evolve.js';
import type { PaymentState } from '../../../src/domain/payment.js';
import { requested, stated } from '../../support/events.js';

const orderId = '01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e';

const createGateway = () => ({
  charge: sinon.stub<[GatewayCharge, Card], Promise<ChargeOutcome>>().resolves({ status: 'captured', reference: 'ch_1' }),
  forCards: {},
});

const codeOf = (error: unknown): string => (error instanceof DomainError ? error.code : String(error));

describe('Paying an order', () => {
  let payments: InMemoryStreams<PaymentState, PaymentEvent>;
  let credits: InMemoryStreams<Credit, CreditEvent>;
  let commits: sinon.SinonSpy;
  let gateway: ReturnType<typeof createGateway>;
  beforeEach(() => {
    payments = new InMemoryStreams<PaymentState, PaymentEvent>(undefined, evolve);
    credits = new InMemoryStreams<Credit, CreditEvent>(undefined, evolveCredit);
    commits = sinon.spy(payments, 'commit');
    gateway = createGateway();
  });

  const request = () => payments.change(orderId, () => [requested(null)]);
  const pay = (userId: string) => {
    const card = new Card({ number: '4242424242424242', cvt: '123', expiry: '12/34' });
    return new PayByCard(payments, gateway, new SystemClock(), {}).execute({ orderId, userId, card, attemptId: 'a1' });
  };
  const confirm = () => {
    const input = { orderId, reference: 'transfer 7', confirmedBy: 'ann' };
    return new ConfirmPayment(payments, credits, { follow: (id) => payments.read(id) }, new SystemClock()).execute(input);
  };

  it('gives credit back when an invoice is paid, once', async () => {
    const charge = { userId: 'ada', amount: '20.00', currency: 'EUR' };
    const limit = { amount: '30.00', currency: 'EUR' };
    const use = (id: string) =>
      credits.change('ada', (credit) => decideCredit({ type: 'use', orderId: id, charge, limit, at: stated.time }, credit));
    const verdict = creditVerdict(orderId, charge, limit, await use(orderId));
    const { approved, ...decision } = verdict;
    expect(approved).to.equal(true);
    expect(creditVerdict('o2', charge, limit, await use('o2')).approved).to.equal(false);
    await payments.change(orderId, () => [
      { type: 'payment.requested', ...stated, data: { ...charge, paymentMode: 'auto', expiresAt: null } },
      { type: 'payment.confirmed', ...stated, data: { ...charge, decision, attemptId: null, reference: null } },
    ]);
    for (let sent = 0; sent < 2; sent += 1) expect(await confirm()).to.include({ status: 'confirmed', policy: 'elsewhere' });
    expect(creditVerdict('o2', charge, limit, await use('o2')).approved).to.equal(true);
    expect(creditVerdict('o3', charge, limit, await use('o3')).approved).to.equal(false);
  });

  it('waits until the payment service knows the order', async () => {
    const paid = pay('ada');
    await request();
    expect(await paid).to.include({ status: 'confirmed' });
  });

  it('fails in the end when the order stays unknown', () =>
    withFakeTime(async () => {
      expect(await pay('ada').catch(codeOf)).to.equal('payment_not_found');
      expect(commits.callCount).to.be.above(1);
    }));

  it('fails at once when the order belongs to another user', async () => {
    await request();
    expect(await pay('eve').catch(codeOf)).to.equal('payment_not_found');
    expect(commits.callCount).to.equal(1);
  });

  for (const [outcome, expected] of [
    [{ status: 'captured', reference: 'ch_1' }, 'already_paid'],
    [{ status: 'declined', code: 'card_declined' }, 'received elsewhere: transfer 7'],
  ] as const)
    it(`records money from elsewhere only if the card that is being charged does not pay: ${outcome.status}`, async () => {
      await request();
      let answer: (outcome: ChargeOutcome) => void = () => undefined;
      gateway.charge.returns(new Promise((resolve) => (answer = resolve)));
      const paid = pay('ada').catch(codeOf);
      const received = confirm().then(({ reason }) => reason, codeOf);
      answer(outcome);
      await paid;
      expect(await received).to.equal(expected);
    });
});
