import { expect } from 'chai';
import fc from 'fast-check';
import { type PlacedOrder, placedOrder, type Step } from './placed-order.js';

const price = { currency: 'EUR', items: [{ name: 'mug', price: '10.00', quantity: 2 }] };

const paidOrder = (): PlacedOrder => {
  const order = placedOrder(price, '0', ['inventory', 'fraud']);
  order.pay('20.00');
  return order;
};

const approve = (approver: string): Step => ({ type: 'approve', approver });
const reject = (approver: string): Step => ({ type: 'reject', approver, detail: 'Sold out' });

describe('An order that needs approvals', () => {
  it('is paid at once, but sent only after the last approval', () => {
    const order = paidOrder();
    expect(order.answer()).to.deep.include({
      status: 'confirmed',
      onHold: true,
      holdReason: null,
      pendingApprovals: ['fraud', 'inventory'],
    });
    expect(order.take(approve('fraud'))[0]?.data).to.include({ approver: 'fraud', onHold: true });
    expect(order.take({ type: 'send' })).to.deep.equal([]);
    expect(order.take({ type: 'deliver' })).to.deep.equal([]);
    expect(() => order.take({ type: 'send-parcel' })).to.throw('The order waits for the approval of inventory.');
    expect(order.take(approve('inventory'))[0]?.data).not.to.have.property('onHold');
    order.take({ type: 'send' });
    expect(order.answer()).to.deep.include({ status: 'sent', onHold: false, pendingApprovals: [] });
  });

  it('is cancelled by a rejection, with its reason as the detail', () => {
    const order = paidOrder();
    expect(order.take(reject('inventory'))[0]?.data).to.include({ reason: 'rejected', detail: 'Sold out' });
    expect(order.answer()).to.deep.include({
      status: 'cancelled',
      cancelReason: 'rejected',
      onHold: false,
      pendingApprovals: [],
    });
  });

  it('ignores a second answer, and the answer of a service that it does not wait for', () => {
    const order = paidOrder();
    order.take(approve('fraud'));
    for (const step of [approve('fraud'), reject('fraud'), approve('mail'), reject('mail')])
      expect(order.take(step)).to.deep.equal([]);
  });

  it('is cancelled by a first answer that an approval has overtaken, unless it was sent meanwhile', () => {
    const overtaken: Step = { type: 'reject', approver: 'fraud', wasOvertaken: true };
    const [unsent, sent] = [paidOrder(), paidOrder()];
    unsent.take(approve('fraud'));
    for (const step of [approve('fraud'), approve('inventory'), { type: 'send' } as const]) sent.take(step);
    expect(unsent.take(overtaken).map(({ type }) => type)).to.deep.equal(['order.cancelled']);
    expect(sent.take(overtaken)).to.deep.equal([]);
  });

  it("keeps its approvals through an admin's hold and release", () => {
    const order = paidOrder();
    order.take({ type: 'hold-by-admin' });
    expect(order.answer()).to.include({ holdReason: 'admin' });
    expect(order.take({ type: 'release-by-admin' }).map(({ data }) => data)).to.have.nested.property('[0].onHold', true);
    expect(order.answer()).to.deep.include({ onHold: true, holdReason: null, pendingApprovals: ['fraud', 'inventory'] });
  });

  it('ignores a rejection after an admin has skipped the approvals', () => {
    const order = paidOrder();
    order.take({ type: 'release-by-admin', approvals: true });
    expect(order.take(reject('fraud'))).to.deep.equal([]);
    expect(order.answer()).to.include({ status: 'confirmed', onHold: false });
  });

  it('stays held for a dispute after its approvals, which an admin cannot skip during the dispute', () => {
    const order = paidOrder();
    order.take({ type: 'hold', disputeId: 'du_1', paymentVersion: 3 });
    expect(() => order.take({ type: 'release-by-admin', approvals: true })).to.throw('The payment is disputed');
    order.take(approve('fraud'));
    order.take(approve('inventory'));
    expect(order.answer()).to.deep.include({ onHold: true, holdReason: 'dispute', pendingApprovals: [] });
  });

  it('is sent exactly if every first answer is an approval, in whichever order things happen', () => {
    const answers = [approve('fraud'), approve('inventory'), reject('fraud'), reject('inventory')];
    const pay: Step = { type: 'confirm', paid: { amount: '20.00', currency: 'EUR' } };
    const steps = fc.array(fc.constantFrom<Step>(...answers, pay, { type: 'send' }, { type: 'deliver' }), { maxLength: 12 });
    const check = (taken: readonly Step[]): void => {
      const order = placedOrder(price, '0', ['inventory', 'fraud']);
      for (const step of [...taken, pay, { type: 'send' } as const]) order.take(step);
      const firstAnswers = ['fraud', 'inventory'].map(
        (name) => taken.find((step) => 'approver' in step && step.approver === name)?.type,
      );
      const types = new Set(order.events.map(({ type }) => type));
      expect(types.has('order.sent')).to.equal(firstAnswers.every((type) => type === 'approve'));
      expect(types.has('order.cancelled')).to.equal(firstAnswers.includes('reject'));
    };
    fc.assert(fc.property(steps, check), { seed: 1 });
  });
});
