import type { OrderResponse, PaymentResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import { type Action, chooseActions, type Situation } from '../../src/pages/shop/action-choice.js';

const mugs = { name: 'Mug', kind: 'goods', price: '10.00', quantity: 3 };

interface Changes extends Partial<Pick<Situation, 'isAdmin' | 'sendsParcels'>> {
  readonly order?: object;
  readonly payment?: object | null;
}

/** Without changes, an admin reads an order of three mugs that was paid by card. */
const choose = ({ order, payment = {}, isAdmin = true, sendsParcels = true }: Changes) =>
  chooseActions({
    order: {
      status: 'confirmed',
      amount: '30.00',
      discount: '0.00',
      currency: 'EUR',
      items: [mugs],
      ...order,
    } as unknown as OrderResponse,
    payment: payment
      ? ({
          status: 'confirmed',
          amount: '30.00',
          currency: 'EUR',
          refunds: [],
          attempts: [],
          ...payment,
        } as unknown as PaymentResponse)
      : undefined,
    isAdmin,
    sendsParcels,
  });

const unpaid = { order: { status: 'created' }, payment: { status: 'pending' } };
const withdrawn = { order: { onHold: true, heldUntilPaid: true }, payment: { status: 'pending' } };
const onCredit = { policy: 'credit-limit' };
const partlySent = { status: 'sent', fulfilment: 'partial', items: [{ ...mugs, sent: 1 }] };
const sent = { status: 'sent', items: [{ ...mugs, sent: 3 }] };
const delivered = { ...sent, status: 'delivered' };
const returns = [{ number: 1, status: 'open', lines: [{ line: 0, quantity: 1 }] }];
const held = (holdReason: string) => ({ onHold: true, holdReason });
const stoppedRefund = (failureReason: string) => ({ refunds: [{ amount: '30.00', status: 'failed', failureReason }] });

describe('The main action of an order', () => {
  const cases: readonly (readonly [state: string, changes: Changes, main: Action | undefined])[] = [
    ['is unpaid', unpaid, 'recordPayment'],
    ['has no payment yet', { order: unpaid.order, payment: null }, undefined],
    ['is paid', {}, 'send'],
    ['has lost its payment', withdrawn, 'recordPayment'],
    ['is on credit', { payment: onCredit }, 'send'],
    ['is held by an admin', { order: held('admin') }, 'release'],
    ['is held after a lost dispute', { order: held('dispute_lost') }, 'release'],
    ['is held by an open dispute', { order: held('dispute') }, undefined],
    ['waits for an approval', { order: { onHold: true, pendingApprovals: ['fraud'] } }, undefined],
    ['has had all its money back', { order: { payment: { refunded: '30.00' } } }, undefined],
    ['is partly sent', { order: partlySent }, 'send'],
    ['is partly sent in a shop that sends no parcels', { order: partlySent, sendsParcels: false }, undefined],
    ['is sent', { order: sent }, 'deliver'],
    ['is sent and has an open return', { order: { ...sent, returns } }, 'receiveReturn'],
    ['is delivered', { order: delivered }, undefined],
    ['is delivered on credit', { order: delivered, payment: onCredit }, 'recordPayment'],
    ['was cancelled unpaid', { order: { status: 'cancelled' }, payment: { status: 'voided' } }, undefined],
    ['is owed a transfer', { order: { status: 'cancelled' }, payment: stoppedRefund('manual_refund') }, 'recordRefund'],
    [
      'has a card refund that may still be paid',
      { order: { status: 'cancelled' }, payment: stoppedRefund('outcome_unknown') },
      undefined,
    ],
    ['is paid, for the warehouse', { isAdmin: false, payment: null }, 'send'],
    ['is held, for the warehouse', { isAdmin: false, payment: null, order: held('admin') }, undefined],
    ['has an open return, for the warehouse', { isAdmin: false, payment: null, order: { ...sent, returns } }, 'deliver'],
  ];
  for (const [state, changes, main] of cases)
    it(`is ${main ?? 'none'} if it ${state}`, () => {
      expect(choose(changes).main).to.equal(main);
    });
});

describe('The menu of an order', () => {
  const cases: readonly (readonly [state: string, changes: Changes, more: readonly Action[]])[] = [
    ['is unpaid', unpaid, ['hold', 'paymentLink', 'recordSurplus', 'cancel']],
    [
      'was paid by transfer and delivered',
      { order: delivered, payment: { policy: 'elsewhere' } },
      ['editTracking', 'sendAgain', 'openReturn', 'refund', 'recordSurplus', 'withdrawPayment'],
    ],
    ['has lost its payment', withdrawn, ['hold', 'paymentLink', 'recordSurplus', 'cancelItems', 'cancel']],
    [
      'has lost its payment and then a mug',
      { ...withdrawn, order: { ...withdrawn.order, payment: { withdrawn: true }, items: [{ ...mugs, cancelled: 1 }] } },
      ['hold', 'recordSurplus', 'cancelItems', 'cancel'],
    ],
    ['is paid', {}, ['printSlip', 'hold', 'refund', 'recordSurplus', 'cancelItems', 'cancel']],
    ['is partly sent', { order: partlySent }, ['printSlip', 'hold', 'openReturn', 'refund', 'recordSurplus', 'cancelItems']],
    ['is delivered', { order: delivered }, ['editTracking', 'sendAgain', 'openReturn', 'refund', 'recordSurplus']],
    [
      'is erased',
      { order: { ...delivered, userId: 'erased-01a1fcaa-8b52-7417-a60b-52b7150fb667' } },
      ['openReturn', 'refund', 'recordSurplus'],
    ],
    [
      'was cancelled unpaid',
      { order: { status: 'cancelled' }, payment: { status: 'voided' } },
      ['recordLatePayment', 'recordSurplus'],
    ],
    ['is sent, for the warehouse', { isAdmin: false, payment: null, order: sent }, ['editTracking']],
    [
      'has had all its money back, for the warehouse',
      { isAdmin: false, payment: null, order: { payment: { refunded: '30.00' } } },
      ['send', 'printSlip'],
    ],
  ];
  for (const [state, changes, more] of cases)
    it(`has the other possible actions if it ${state}`, () => {
      expect(choose(changes).more).to.deep.equal(more);
    });
});

describe('A cancelled order that was refunded and then charged back too', () => {
  it('takes a new payment whenever the payment service says so', () => {
    const order = { status: 'cancelled' };
    expect(choose({ order, payment: { status: 'refunded', repayable: '30.00' } }).more).to.include('recordRepayment');
    expect(choose({ order, payment: { status: 'refunded' } }).more).not.to.include('recordRepayment');
  });
});
