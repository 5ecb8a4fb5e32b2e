import type { OrderItem } from '@ordermill/contracts';
import { expect } from 'chai';
import { decide, type OrderChange, type OrderStep } from '../../src/domain/decide.js';
import { evolve } from '../../src/domain/evolve.js';
import type { OrderState } from '../../src/domain/order.js';

const by = { at: '2026-01-02T03:04:05.678Z', actor: 'order' };
const paid = { amount: '20.00', currency: 'EUR' };
const mugs = { name: 'mug', price: '10.00', quantity: 2 };

const confirm = { type: 'confirm', paid } as const;
const approve = { type: 'approve', approver: 'fraud' } as const;
const hold = { type: 'hold-by-admin' } as const;
const release = { type: 'release-by-admin' } as const;
const dispute = { type: 'hold', disputeId: 'du_1', paymentVersion: 3 } as const;
const win = { type: 'release', disputeId: 'du_1', paymentVersion: 4 } as const;
const withdraw = { type: 'hold-until-paid', paymentVersion: 5 } as const;
const payAgain = { type: 'release-as-paid', paymentVersion: 7 } as const;
const sendOne = { type: 'send-parcel', lines: [{ line: 0, quantity: 1 }] } as const;

/** The value of `sendable` in each event that has the field. */
const sendableAfter = (steps: readonly (OrderStep | OrderChange)[], approvers: string[] = [], items: OrderItem[] = [mugs]) => {
  const placement = {
    ...paid,
    userId: 'ada',
    description: '',
    items,
    paymentMode: 'auto',
    voucherCode: null,
    discount: '0.00',
  } as const;
  let order: OrderState;
  const values: unknown[] = [];
  for (const step of [{ type: 'place', placement, approvers } as const, ...steps])
    for (const event of decide({ ...step, ...by }, order)) {
      order = evolve(order, event, 'o1');
      if ('sendable' in event.data) values.push(event.data.sendable);
    }
  return values;
};

describe('sendable', () => {
  it('is true once the order is both paid and approved, whichever comes first', () => {
    expect(sendableAfter([confirm, approve], ['fraud'])).to.deep.equal([false, true]);
    expect(sendableAfter([approve, confirm], ['fraud'])).to.deep.equal([false, true]);
  });

  it('is true only for the last hold that ends', () => {
    expect(sendableAfter([confirm, hold, dispute, win, release])).to.deep.equal([true, false, true]);
    expect(sendableAfter([confirm, hold, { ...release, approvals: true }], ['fraud', 'stock'])).to.deep.equal([
      false,
      false,
      false,
      true,
    ]);
  });

  it('is not true after a withdrawn payment, whichever other holds end, until the order is paid', () => {
    const others = [hold, dispute, win, approve, release];
    expect(sendableAfter([confirm, withdraw, ...others, payAgain], ['fraud'])).to.deep.equal([false, false, false, false, true]);
    expect(() => sendableAfter([confirm, withdraw, release])).to.throw('held until it is paid');
  });

  it('follows the newest event of the payment, in whichever order a withdrawal arrives', () => {
    const withdrawAgain = { ...withdraw, paymentVersion: 8 };
    expect(sendableAfter([withdraw, confirm])).to.deep.equal([false]);
    expect(sendableAfter([payAgain, withdraw, confirm])).to.deep.equal([false, true]);
    expect(sendableAfter([withdrawAgain, payAgain, withdraw, confirm])).to.deep.equal([false]);
  });

  it('is true again for the rest of an order that is partly sent', () => {
    expect(sendableAfter([confirm, sendOne, hold, release])).to.deep.equal([true, true]);
  });

  it('is true for an order with only an amount, and false for one with only a fee', () => {
    expect(sendableAfter([confirm], [], [])).to.deep.equal([true]);
    expect(sendableAfter([confirm], [], [{ ...mugs, kind: 'fee' }])).to.deep.equal([false]);
  });
});
