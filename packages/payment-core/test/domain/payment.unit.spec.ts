import { given } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import type { Verdict } from '../../src/domain/collecting/policy.js';
import { decide, type PaymentCommand } from '../../src/domain/decide.js';
import type { PaymentEvent } from '../../src/domain/events.js';
import { evolve } from '../../src/domain/evolve.js';
import type { PaymentState } from '../../src/domain/payment.js';

const at = '2026-01-02T03:04:05.678Z';
const stated = { time: at, actor: 'payment' };
const charge = { userId: 'ada', amount: '207.00', currency: 'EUR' };
const free = { ...charge, amount: '0.00' };
const card = { brand: 'visa', lastFour: '4242' };
const reference = 'ch_1';
const approval: Verdict = { approved: true, policy: 'always', reason: 'every payment is approved', seed: null };
const { approved: _approved, ...decision } = approval;
const byCard = { policy: 'card', reason: 'the card was charged', seed: null };
const elsewhere = { policy: 'elsewhere', reason: 'received elsewhere: transfer 7', seed: null };

const automatic = (of = charge): PaymentEvent => ({
  type: 'payment.requested',
  ...stated,
  data: { ...of, paymentMode: 'auto', expiresAt: null },
});
const manual: PaymentEvent = { type: 'payment.requested', ...stated, data: { ...charge, paymentMode: 'manual', expiresAt: at } };
const approved = (of = charge): PaymentEvent => ({
  type: 'payment.confirmed',
  ...stated,
  data: { ...of, decision, attemptId: null, reference: null },
});
const declined: PaymentEvent = { type: 'payment.declined', ...stated, data: { ...charge, decision } };
const attempted = (attemptId = 'a1'): PaymentEvent => ({
  type: 'payment.attempted',
  time: at,
  actor: 'ada',
  data: { attemptId, card, label: { orderNumber: 'O1' } },
});
const attemptFailed: PaymentEvent = {
  type: 'payment.attempt-failed',
  ...stated,
  data: { attemptId: 'a1', code: 'card_declined' },
};
const captured: PaymentEvent = {
  type: 'payment.confirmed',
  ...stated,
  data: { ...charge, decision: byCard, attemptId: 'a1', reference },
};
const received: PaymentEvent = {
  type: 'payment.confirmed',
  time: at,
  actor: 'ann',
  data: { ...charge, decision: elsewhere, attemptId: null, reference: 'transfer 7' },
};
const voided = (reason: string, of = charge): PaymentEvent => ({ type: 'payment.voided', ...stated, data: { ...of, reason } });
const refundRequested = (refundId: string, amount: string, reason = 'order_cancelled'): PaymentEvent => ({
  type: 'payment.refund-requested',
  ...stated,
  data: { refundId, amount, reason },
});
const refundPending: PaymentEvent = { type: 'payment.refund-pending', ...stated, data: { refundId: 'r1' } };
const refundFailed: PaymentEvent = {
  type: 'payment.refund-failed',
  ...stated,
  data: { ...charge, refundId: 'r1', reason: 'order_cancelled', code: 'refund_failed' },
};
const refunded = (refundId: string, amount: string): PaymentEvent => ({
  type: 'payment.refunded',
  ...stated,
  data: { userId: 'ada', currency: 'EUR', refundId, amount, reason: 'order_cancelled' },
});

const request: PaymentCommand = { type: 'request', charge, terms: { paymentMode: 'auto', verdict: approval }, at };
const attempt: PaymentCommand = { type: 'attempt', attemptId: 'a1', card, actor: 'ada', at };
const settle = { type: 'settle', attemptId: 'a1', at } as const;
const capture: PaymentCommand = { ...settle, outcome: { status: 'captured', reference } };
const decline: PaymentCommand = { ...settle, outcome: { status: 'declined', code: 'card_declined' } };
const receive: PaymentCommand = { type: 'receive', reference: 'transfer 7', actor: 'ann', at };
const cancel: PaymentCommand = { type: 'cancel', charge, refundId: 'r1', at };
const expire: PaymentCommand = { type: 'expire', at };
const refund = (amount?: string, refundId = 'r1'): PaymentCommand => ({
  type: 'refund',
  request: { refundId, amount, reason: 'order_cancelled' },
  actor: 'payment',
  at,
});
const refundSucceeded: PaymentCommand = { type: 'refund-succeeded', refundId: 'r1', at };

const payment = (...events: readonly PaymentEvent[]) =>
  given<PaymentState, PaymentCommand, PaymentEvent>(events, {
    decide,
    evolve: (state, event) => evolve(state, event, 'o1'),
    initial: undefined,
  });
const after = (...events: readonly PaymentEvent[]): PaymentState =>
  events.reduce<PaymentState>((state, event) => evolve(state, event, 'o1'), undefined);
const code = (expected: string) => (error: unknown) => expect(error).to.have.property('code', expected);

describe('An automatic payment', () => {
  it('is decided by its policy, once', () => {
    payment().when(request).then(automatic(), approved());
    const refusal: PaymentCommand = { ...request, terms: { paymentMode: 'auto', verdict: { ...approval, approved: false } } };
    payment().when(refusal).then(automatic(), declined);
    payment(automatic(), approved()).when(request).then();
  });

  it('is refunded once when the order is cancelled', () => {
    payment(automatic(), approved()).when(cancel).then(refunded('r1', '207.00'));
    payment(automatic(), approved(), refunded('r1', '207.00')).when(cancel).then();
  });

  it('is voided when the order is cancelled, if the order was free', () => {
    payment(automatic(free), approved(free))
      .when({ ...cancel, charge: free })
      .then(voided('order_cancelled', free));
  });

  it('stays declined when the order is cancelled because of it', () => {
    payment(automatic(), declined).when(cancel).then();
  });

  it('shows its attempts, its refunds and its policy', () => {
    expect(after(automatic(), approved(), refunded('r1', '207.00'))).to.deep.include({
      orderId: 'o1',
      status: 'refunded',
      policy: 'always',
      version: 3,
      attempts: [{ id: null, number: 1, card: null, status: 'succeeded', reason: 'every payment is approved', createdAt: at }],
      refunds: [{ id: 'r1', amount: '207.00', status: 'succeeded', reason: 'order_cancelled', createdAt: at }],
    });
  });
});

describe('A manual payment', () => {
  it('waits for the customer until it expires', () => {
    payment()
      .when({ ...request, terms: { paymentMode: 'manual', expiresAt: at } })
      .then(manual);
    payment(manual).when(expire).then(voided('payment_expired'));
    payment(manual, approved()).when(expire).then();
    payment().when(expire).then();
  });

  it('is voided when the order is cancelled before it is paid, or before it is known', () => {
    payment(manual).when(cancel).then(voided('order_cancelled'));
    payment().when(cancel).then(voided('order_cancelled'));
    payment(voided('order_cancelled')).when(request).then();
    payment(voided('order_cancelled')).when(cancel).then();
  });

  it('records money that was received elsewhere once, and never during or after a charge', () => {
    payment(manual).when(receive).then(received);
    payment(manual, received).when(receive).then();
    payment(manual, received)
      .when({ ...receive, reference: 'transfer 8' })
      .thenThrows(code('already_paid'));
    payment(manual, attempted()).when(receive).thenThrows(code('payment_in_progress'));
    payment(manual, attempted(), attemptFailed).when(receive).then(received);
    payment(manual, attempted(), captured).when(receive).thenThrows(code('already_paid'));
    payment(manual, received).when(attempt).thenThrows(code('already_paid'));
    payment(manual, voided('payment_expired')).when(receive).thenThrows(code('payment_not_payable'));
  });

  it('says that the payment was declined when money arrives for a declined order', () => {
    payment(automatic(), declined)
      .when(receive)
      .thenThrows((error) => expect(error).to.have.property('message').that.includes('was declined'));
  });

  it('opens a refund for an admin when money that was received elsewhere must go back', () => {
    const data = { refundId: 'r1', amount: '207.00', reason: 'order_cancelled', manual: true } as const;
    payment(manual, received)
      .when(cancel)
      .then({ type: 'payment.refund-requested', ...stated, data });
  });
});

describe('A payment by card', () => {
  it('records the attempt before the gateway is called, and its outcome once', () => {
    payment(manual).when(attempt).then(attempted());
    payment(manual, attempted()).when(capture).then(captured);
    payment(manual, attempted(), captured).when(capture).then();
    expect(after(manual, attempted())?.attempts).to.deep.equal([
      { id: 'a1', number: 1, status: 'processing', reason: null, card, createdAt: at },
    ]);
    expect(after(manual, attempted(), captured)).to.deep.include({ status: 'confirmed', reference });
  });

  it('can be tried again after the card was declined', () => {
    payment(manual, attempted()).when(decline).then(attemptFailed);
    payment(manual, attempted(), attemptFailed).when(decline).then();
    expect(after(manual, attempted(), attemptFailed)).to.include({ status: 'pending', reason: 'card_declined' });
    payment(manual, attempted(), attemptFailed)
      .when({ ...attempt, attemptId: 'a2' })
      .then(attempted('a2'));
  });

  it('allows one attempt at a time, and only while a card can pay', () => {
    const another = { ...attempt, attemptId: 'a2' };
    payment(manual, attempted()).when(another).thenThrows(code('payment_in_progress'));
    payment(manual, attempted(), captured).when(another).thenThrows(code('already_paid'));
    payment(manual, voided('order_cancelled')).when(attempt).thenThrows(code('payment_not_payable'));
    payment(automatic()).when(attempt).thenThrows(code('payment_not_manual'));
    payment().when(attempt).thenThrows(code('payment_not_found'));
  });

  it('can be tried with twenty cards', () => {
    const tries = Array.from({ length: 20 }, (_, index): PaymentEvent[] => {
      const attemptId = `a${index + 2}`;
      return [attempted(attemptId), { ...stated, type: 'payment.attempt-failed', data: { attemptId, code: 'card_declined' } }];
    });
    payment(manual, ...tries.slice(1).flat())
      .when(attempt)
      .then(attempted());
    payment(manual, ...tries.flat())
      .when(attempt)
      .thenThrows(code('payment_not_payable'));
  });

  it('records a repeated attempt once', () => {
    payment(manual, attempted()).when(attempt).then();
    payment(manual, attempted(), captured).when(attempt).then();
    payment(manual, attempted(), attemptFailed).when(attempt).then();
  });

  it('does not expire while the card is being charged', () => {
    payment(manual, attempted()).when(expire).then();
    payment(manual, attempted(), attemptFailed).when(expire).then(voided('payment_expired'));
  });

  it('is refunded when the charge succeeds after the order was cancelled or the payment expired', () => {
    for (const reason of ['order_cancelled', 'payment_expired'])
      payment(manual, attempted(), voided(reason)).when(capture).then(captured, refundRequested('a1', '207.00'));
    payment(manual, attempted(), voided('order_cancelled')).when(decline).then(attemptFailed);
  });

  it('is refunded when the charge succeeds after the money was received elsewhere', () => {
    const before = [manual, attempted(), received];
    const state = after(...before, ...decide(capture, after(...before)), refunded('a1', '207.00'));
    expect(state).to.include({ status: 'confirmed', policy: 'elsewhere' });
    expect(state?.attempts[0]).to.include({ status: 'succeeded' });
    expect(state?.refunds[0]).to.deep.include({ reason: 'paid_elsewhere', surplus: { reference, currency: 'EUR' } });
  });
});

describe('A refund by the gateway', () => {
  const paid = [manual, attempted(), captured];
  const requested = [...paid, refundRequested('r1', '207.00')];

  it('is requested once when the order is cancelled', () => {
    payment(...paid)
      .when(cancel)
      .then(refundRequested('r1', '207.00'));
    payment(...requested)
      .when(cancel)
      .then();
  });

  it('counts only when it has succeeded, also after it failed', () => {
    expect(after(...requested)).to.include({ status: 'confirmed' });
    payment(...requested)
      .when({ type: 'refund-failed', refundId: 'r1', refusals: 0, code: 'refund_failed', at })
      .then(refundFailed);
    const failed = [...requested, refundFailed];
    payment(...failed)
      .when({ type: 'refund-failed', refundId: 'r1', refusals: 0, code: 'refund_failed', at })
      .then();
    expect(after(...failed)).to.include({ status: 'confirmed' });
    expect(after(...failed)?.refunds[0]).to.include({ status: 'failed' });
    payment(...failed)
      .when(refundSucceeded)
      .then(refunded('r1', '207.00'));
    const done = [...failed, refunded('r1', '207.00')];
    expect(after(...done)).to.include({ status: 'refunded' });
    expect(after(...done)?.refunds).to.have.length(1);
    payment(...done)
      .when(refundSucceeded)
      .then();
  });

  it('can be pending, and counts its refusals', () => {
    const isPending: PaymentCommand = { type: 'refund-pending', refundId: 'r1', at };
    payment(...requested)
      .when(isPending)
      .then(refundPending);
    expect(after(...requested, refundFailed, refundFailed, refundPending)).to.deep.include({
      status: 'confirmed',
      refunds: after(...requested)?.refunds,
      refusals: { r1: 2 },
    });
    payment(...requested, refundPending, refunded('r1', '207.00'))
      .when(isPending)
      .then();
  });

  it('can be a part, but never exceeds the captured amount', () => {
    payment(...paid)
      .when(refund('200.00'))
      .then(refundRequested('r1', '200.00'));
    const part = [...paid, refundRequested('r1', '200.00'), refunded('r1', '200.00')];
    expect(after(...part)).to.include({ status: 'confirmed' });
    payment(...part)
      .when(refund('7.01', 'r2'))
      .thenThrows(code('refund_exceeds_captured'));
    payment(...part)
      .when(refund(undefined, 'r2'))
      .then(refundRequested('r2', '7.00'));
    payment(...part)
      .when({ ...cancel, refundId: 'r2' })
      .then(refundRequested('r2', '7.00'));
    payment(...part, refundRequested('r2', '7.00'))
      .when(refund('0.01', 'r3'))
      .thenThrows(code('refund_exceeds_captured'));
    expect(after(...part, refundRequested('r2', '7.00'), refunded('r2', '7.00'))).to.include({ status: 'refunded' });
  });

  it('needs a captured payment', () => {
    payment(manual).when(refund()).thenThrows(code('payment_not_captured'));
    payment(manual, voided('order_cancelled')).when(refund()).thenThrows(code('payment_not_captured'));
    payment().when(refund()).thenThrows(code('payment_not_found'));
  });
});
