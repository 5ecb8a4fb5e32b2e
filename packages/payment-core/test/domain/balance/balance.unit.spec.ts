import { expect } from 'chai';
import { balanceLinesOf, dueLinesOf, orderAccountOf } from '../../../src/domain/balance/balance.js';
import { acceptImbalance, imbalanceOf } from '../../../src/domain/balance/unbalanced-case.js';
import { recordCapture } from '../../../src/domain/collecting/attempts.js';
import { closeCase, endUnreportedDispute } from '../../../src/domain/disputes/cases.js';
import type { StoredPayment } from '../../../src/domain/payment.js';
import { confirmRefund, discardRefund, retryRefund } from '../../../src/domain/refunds/stopped-refunds.js';
import { reconcile } from '../../../src/domain/reports/reconcile.js';
import type { GatewayReport, ReportedRefund } from '../../../src/domain/reports/report.js';
import {
  adminRefund,
  cancel,
  confirmed,
  dispute,
  items,
  receive,
  refuse,
  report,
  stated,
  type Step,
  take,
  withdraw,
  yen,
} from '../steps.js';

const byAdmin = { ...stated, actor: 'ann' };

const dashboard = (amount: string, status: ReportedRefund['status'] = 'succeeded', id = 'd1'): ReportedRefund => ({
  id,
  amount,
  status,
  request: null,
  code: 'refused',
});
const answer = (id: string, amount: string, status?: ReportedRefund['status'], refundId = 'r1'): ReportedRefund => ({
  ...dashboard(amount, status, id),
  request: { refundId, refusals: 0 },
});
const lists = (...refunds: readonly ReportedRefund[]): Step => report({ refunds });
const discard =
  (id: string): Step =>
  (payment) =>
    discardRefund(payment, id, byAdmin);
const payByHand =
  (refundId: string): Step =>
  (payment) =>
    confirmRefund(payment, { refundId, reference: 'cash' }, byAdmin);
const closeDisputeCase: Step = (payment) => closeCase(payment, 'du_1', byAdmin);
const accept: Step = (payment) => acceptImbalance(payment, undefined, byAdmin);

const secondCharge = { ...yen, reference: 'ch_2' };
const chargeAgain: Step = (payment) => recordCapture(payment, 'r1', secondCharge, stated);
const reportSecond =
  (listed: Partial<GatewayReport>): Step =>
  (payment) =>
    reconcile(payment, secondCharge, { refunds: [], disputes: [], ...listed }, stated);

/** Each step happens at a time of its own. */
const play = (...steps: readonly Step[]): StoredPayment =>
  take(
    confirmed('card'),
    ...steps.map(
      (step, index): Step =>
        (payment) =>
          step(payment).map((event) => ({ ...event, time: new Date(index).toISOString() })),
    ),
  );

/** Negative if the shop holds too little. */
const caseOf = (payment: StoredPayment): number => {
  const { amount = 0, direction } = imbalanceOf(payment) ?? {};
  return direction === 'holds_too_little' ? -Number(amount) : Number(amount);
};

describe('The lines of the balance, for an order of 100', () => {
  const invoice = (...steps: readonly Step[]): StoredPayment => take(confirmed('credit-limit'), ...steps);
  const returnHalf = items(2, '0', { kept: '50' });
  const paid = (...amounts: readonly string[]): Step => lists(...amounts.map((amount, index) => answer(`re_${index}`, amount)));

  // Each row has the lines that are not zero. `due` is the sum of those before it, and the balance is the sum of the last three.
  const histories: readonly (readonly [what: string, payment: () => StoredPayment, lines: object, balance: number])[] = [
    ['a refund of 30 is under way', () => play(adminRefund('30')), { intents: 30, due: 30, underWay: -30 }, 0],
    ['that refund is paid', () => play(adminRefund('30'), paid('30')), { intents: 30, due: 30, paidBack: -30 }, 0],
    ['the provider pays only 20 of it', () => play(items(1, '30'), paid('20')), { intents: 30, due: 30, paidBack: -20 }, 10],
    ['the provider pays it twice', () => play(adminRefund('30'), paid('30', '30')), { intents: 30, due: 30, paidBack: -60 }, -30],
    ['items ask for 70 twice', () => play(items(1, '70'), items(2, '70')), { intents: 140, due: 100, underWay: -100 }, 0],
    ['a dispute over 60 is lost', () => play(dispute('lost', '60')), { lostDisputes: 60, due: 60, paidBack: -60 }, 0],
    [
      'half of an unpaid invoice is returned, and 50 arrive',
      () => invoice(returnHalf, receive('50')),
      { removedItems: 50, waived: -50 },
      0,
    ],
    ['all 100 arrive although half is returned', () => invoice(returnHalf, receive()), { removedItems: 50, due: 50 }, 50],
    [
      'only 5 arrive for the kept half',
      () => invoice(returnHalf, receive('5')),
      { removedItems: 50, waived: -95, due: -45 },
      -45,
    ],
    [
      'the customer pays again after a lost dispute',
      () => play(dispute('lost'), receive()),
      { lostDisputes: 100, due: 100, paidBack: -100 },
      0,
    ],
    [
      'that dispute is then won, which opens a case of its own',
      () => play(dispute('lost'), receive(), dispute('won')),
      { repayment: 100, due: 100, underWay: -100 },
      0,
    ],
  ];
  for (const [what, arrange, lines, balance] of histories)
    it(`add up to ${balance} if ${what}`, () => {
      const payment = arrange();
      const all = Object.entries({ ...dueLinesOf(payment), ...balanceLinesOf(orderAccountOf(payment)) });
      expect(Object.fromEntries(all.filter(([, minor]) => minor !== 0))).to.deep.equal(lines);
      expect(caseOf(payment)).to.equal(balance);
    });
});

describe('The balance of a payment', () => {
  const first = answer('re_1', '30');
  const second = answer('re_2', '30');
  const paidTwice = [adminRefund('30'), lists(first, second)];
  const secondRejected = lists(first, { ...second, status: 'failed' });
  const paidShort = [items(1, '30'), lists(answer('re_1', '20'))];
  const vanished = [lists(dashboard('30', 'pending')), lists()];
  const repeat = answer('re_1', '30', 'succeeded', 'o1-4');
  const repeated: readonly Step[] = [...vanished, (payment) => retryRefund(payment, 'd1', byAdmin), lists(repeat)];
  const allPaidTwice = [adminRefund('100'), refuse('provider_gone'), payByHand('r1'), lists(answer('re_1', '100'))];
  const halfPaidTwice = [adminRefund('50'), lists(answer('re_1', '50'), answer('re_2', '50'))];
  const replaced = [adminRefund('30'), refuse('refused'), lists(dashboard('80'))];
  const wonLate = [dispute('lost'), cancel(true), dispute('won')];

  const stories: readonly (readonly [what: string, difference: number, steps: readonly Step[]])[] = [
    ['a refund is under way', 0, [adminRefund('30')]],
    ['a refund has stopped', 0, [items(1, '30'), refuse('refused')]],
    ['a refund is discarded', 0, [items(1, '30'), refuse('refused'), discard('r1')]],
    ['refunds for items are rounded up', 0, [items(1, '33', { gatewayStep: 10 }), items(2, '3', { gatewayStep: 10 })]],
    ['items ask for more than the payment', 0, [items(1, '70'), items(2, '70')]],
    ['a dashboard refund has the amount of one of ours', 0, [adminRefund('30'), lists(first, dashboard('30'))]],
    ['the provider corrects a dashboard refund', 0, [lists(dashboard('30')), lists(dashboard('20'))]],
    ['a dashboard refund replaces one whose rest is discarded', 0, [...replaced, discard('r1')]],
    [
      'a dashboard refund displaces a part of a refund and then fails',
      10,
      [...replaced, lists(dashboard('80', 'failed')), discard('d1')],
    ],
    [
      'items find no money because of a refund that is then discarded',
      10,
      [adminRefund('80'), refuse('refused'), items(2, '30'), discard('r1')],
    ],
    ['a vanished refund is repeated', 0, repeated],
    ['a repeated refund is pending again', 0, [...repeated, lists(dashboard('30', 'pending'), repeat)]],
    ['a repeated refund is paid too', -30, [...repeated, lists(dashboard('30'), repeat)]],
    ['a repeated refund is paid too, and listed last', -30, [...repeated, lists(repeat, dashboard('30'))]],
    ['a vanished refund is paid by hand and by the provider', -30, [...vanished, payByHand('d1'), lists(dashboard('30'))]],
    ['a discarded refund is paid', -30, [adminRefund('30'), refuse('outcome_unknown'), discard('r1'), lists(first)]],
    ['a request is paid twice', -30, paidTwice],
    ['a request is paid twice, and another refund is under way', -30, [...paidTwice, items(2, '30')]],
    ['the bank rejects the second payout', 0, [...paidTwice, secondRejected]],
    ['the rejected second payout is discarded', 0, [...paidTwice, secondRejected, discard('re_2')]],
    ['the order is cancelled after a second payout', 0, [...paidTwice, cancel(false)]],
    ['a second payout takes the rest', -50, halfPaidTwice],
    ['a second payout takes the rest, which cancels the order', 0, [...halfPaidTwice, cancel(true)]],
    ['more has left than a cancelled order brought in', -100, [...allPaidTwice, cancel(true)]],
    ['the provider pays more than was asked', -10, [items(1, '30'), lists(answer('re_1', '40'))]],
    ['the provider pays less than was asked', 10, paidShort],
    ['the missing part is refunded', 0, [...paidShort, lists(answer('re_1', '20'), dashboard('10'))]],
    ['a loss covers a refund, and is won later', 0, [items(1, '30'), dispute('lost'), dispute('won'), closeDisputeCase]],
    ['a late win has its own case', 0, wonLate],
    ['the case of a late win is closed', 0, [...wonLate, closeDisputeCase]],
    ['a dispute is lost with less than it began with', 0, [dispute('open'), dispute('lost', '60')]],
    ['a loss grows', 0, [dispute('lost', '60'), dispute('lost')]],
    ['a loss covers later items, and is won', 0, [dispute('lost'), items(1, '30'), dispute('won'), closeDisputeCase]],
    [
      'a second loss ends the case of a late win, but leaves money for its items',
      20,
      [
        dispute('lost'),
        items(1, '30'),
        dispute('won'),
        report({ disputes: [{ id: 'du_2', amount: '80', status: 'lost', reason: 'general' }] }),
      ],
    ],
    [
      'a new refund replaces one that a loss had reduced',
      0,
      [items(2, '30'), dispute('lost', '80'), dispute('won', '80'), adminRefund('30'), discard('r2')],
    ],
    ['a surplus is going back', 0, [chargeAgain]],
    [
      'a surplus goes back twice',
      -100,
      [chargeAgain, refuse('provider_gone'), payByHand('r1'), reportSecond({ refunds: [answer('re_1', '100')] })],
    ],
    ['the difference is accepted', 0, [...paidTwice, accept, items(2, '10')]],
    ['a further difference follows an accepted one', -30, [...paidTwice, accept, lists(first, second, answer('re_3', '30'))]],
    ['an accepted difference goes away', 0, [...paidTwice, accept, secondRejected]],
    [
      'an accepted difference goes away, and another comes',
      -30,
      [...paidTwice, accept, secondRejected, discard('re_2'), lists(first, answer('re_3', '30'))],
    ],
  ];
  for (const [what, difference, steps] of stories)
    it(`is off by ${difference} if ${what}`, () => expect(caseOf(play(...steps))).to.equal(difference));

  it('is off by what a provider charges for items that were removed while the order was unpaid', () => {
    const data = { ...yen, reference: 'cash' };
    const withdrawn = take(confirmed('elsewhere'), () => [{ type: 'payment.confirmation-withdrawn', ...byAdmin, data }]);
    const remove = items(2, '0', { kept: '75' });
    expect(caseOf(take(withdrawn, remove))).to.equal(0);
    expect(caseOf(take(withdrawn, remove, chargeAgain))).to.equal(25);
    expect(caseOf(take(withdrawn, chargeAgain, remove))).to.equal(25);
    expect(caseOf(take(withdrawn, remove, chargeAgain, adminRefund('25')))).to.equal(0);
  });

  const returnHalf = items(2, '0', { kept: '50' });
  const invoices: typeof stories = [
    ['the kept goods are paid', 0, [returnHalf, receive('50')]],
    ['too little is recorded', -45, [returnHalf, receive('5')]],
    ['too little is recorded and accepted', 0, [returnHalf, receive('5'), accept]],
    ['too little is withdrawn, and the whole sum recorded', 0, [returnHalf, receive('5'), withdraw, receive('50')]],
    ['too little is recorded, and the other goods come back', 0, [returnHalf, receive('5'), items(3, '50', { kept: '0' })]],
    ['nothing is paid, and the order is cancelled', 0, [returnHalf, receive('0'), cancel(false)]],
    ['returned goods are paid', 50, [returnHalf, receive()]],
    ['the return is learnt after the payment', 50, [receive(), returnHalf]],
    ['returned goods are paid and refunded', 0, [returnHalf, receive(), adminRefund('50')]],
    ['paid goods come back', 0, [receive(), items(2, '50', { kept: '50' })]],
    ['a promised refund is taken off the amount', 0, [receive(), withdraw, items(2, '50', { kept: '50' }), receive('50')]],
    ['a removal has no price', 0, [returnHalf, items(3, '0'), receive('5')]],
  ];
  for (const [what, difference, steps] of invoices)
    it(`is off by ${difference} on an invoice if ${what}`, () =>
      expect(caseOf(take(confirmed('credit-limit'), ...steps))).to.equal(difference));

  it('knows a discarded refund by its event, and by its actor only in the events of earlier releases', () => {
    const stopped = [adminRefund('30'), refuse('refused')];
    const unmarked: Step = () => [{ type: 'payment.refund-resized', ...byAdmin, data: { refundId: 'r1', amount: '0' } }];
    expect(caseOf(play(...stopped, (payment) => discardRefund(payment, 'r1', stated)))).to.equal(0);
    expect(caseOf(play(...stopped, unmarked))).to.equal(0);
  });

  it('is accepted once, and only with the amount that the admin saw', () => {
    expect(accept(play(...paidTwice, accept))).to.deep.equal([]);
    expect(() => acceptImbalance(play(...paidTwice), '20', byAdmin)).to.throw();
    expect(acceptImbalance(play(...paidTwice), '30', byAdmin)).to.have.length(1);
  });

  it('tells of a loss again only if it grows', () => {
    const isCase = (amount: string) =>
      play(dispute('lost', '60'), closeDisputeCase, dispute('lost', amount)).disputes?.[0]?.isNewLoss;
    expect(['50', '60', '70'].map(isCase)).to.deep.equal([undefined, undefined, true]);
  });

  it('allows no refund once more has left than came in', () => {
    expect(() => play(...allPaidTwice, adminRefund('1'))).to.throw('Only 0 JPY');
    expect(cancel(false)(play(...allPaidTwice))).to.deep.equal([]);
  });

  it('keeps equal ids on two charges of one provider apart', () => {
    const listed = (amount: string): GatewayReport => ({
      refunds: [dashboard(amount)],
      disputes: [{ id: 'du_1', amount, status: 'lost', reason: 'general' }],
    });
    const reports = [report(listed('10')), reportSecond(listed('50'))];
    const payment = play(chargeAgain, ...reports);
    expect(payment.refunds.map(({ id, amount }) => `${id} ${amount}`)).to.deep.equal([
      'd1 10',
      'du_1 10',
      'ch_2:d1 50',
      'ch_2:du_1 50',
    ]);
    expect(reports.flatMap((step) => step(payment))).to.deep.equal([]);
    expect(caseOf(payment)).to.equal(0);
  });

  it('keeps equal ids of disputes over two surpluses apart', () => {
    const thirdCharge = { ...yen, reference: 'ch_3' };
    const listed: GatewayReport = { refunds: [], disputes: [{ id: 'du_1', amount: '100', status: 'open', reason: 'general' }] };
    const reports: readonly Step[] = [reportSecond(listed), (payment) => reconcile(payment, thirdCharge, listed, stated)];
    const payment = play(chargeAgain, (paid) => recordCapture(paid, 'r2', thirdCharge, stated), ...reports);
    expect(payment.disputes?.map(({ id }) => id)).to.deep.equal(['du_1', 'ch_3:du_1']);
    expect(reports.flatMap((step) => step(payment))).to.deep.equal([]);

    const unlisted = [{ capture: thirdCharge, report: { refunds: [], disputes: [] } }];
    const lost = take(payment, (open) =>
      endUnreportedDispute(open, { disputeId: 'ch_3:du_1', outcome: 'lost' }, unlisted, byAdmin),
    );
    expect(lost.refunds.find(({ reason }) => reason === 'dispute_lost')?.surplus?.reference).to.equal('ch_3');
  });

  it('leaves a free payment confirmed when a surplus goes back', () => {
    const free = confirmed('credit-limit', { ...yen, amount: '0' });
    expect(take(free, chargeAgain, reportSecond({ refunds: [answer('re_1', '100')] })).status).to.equal('confirmed');
  });

  it('loses only the refund if that ends an inquiry, but books a loss that lacks `withdrawn`', () => {
    const ended = (status: 'won' | 'lost') =>
      play(
        adminRefund('30'),
        report({ refunds: [first], disputes: [{ id: 'du_1', amount: '30', status, reason: 'general', refundable: true }] }),
      );
    expect(ended('won').refunds.map(({ reason }) => reason)).to.deep.equal(['requested']);
    expect(ended('lost').refunds.map(({ reason }) => reason)).to.deep.equal(['requested', 'dispute_lost']);
  });
});
