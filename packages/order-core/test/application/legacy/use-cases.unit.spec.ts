import { invalidField } from '@ordermill/kernel';
import { expect } from 'chai';
import { CancelOrder, ManageOrder, PlaceOrder } from '../../../src/application/legacy/use-cases.js';
import type { Notes, PaymentSummaries } from '../../../src/application/ports/history.js';
import { clock, failure, InMemoryOrders } from '../../support/orders.js';

describe('A policy that is set after the constructor of a use case has run', () => {
  const refusal = invalidField('country', 'is too far away');
  const policy = { checkOrder: () => Promise.reject(refusal), checkAddress: () => Promise.reject(refusal) };
  const orderId = '01a1fcaa-8b52-7417-a60b-52b7150fb667';
  const address = { name: 'Ada', line1: '1 Mill Lane', postalCode: '10115', city: 'Berlin', country: 'DE' };

  for (const holder of ['subclass', 'repository'])
    it(`is asked if it is a field of the ${holder}`, async () => {
      const orders = new InMemoryOrders();
      const place = new PlaceOrder(orders, { next: () => orderId }, clock);
      const manage = new ManageOrder(orders, {} as Notes, clock, {} as PaymentSummaries);
      await place.execute({ userId: 'ada', amount: '20.00' });
      if (holder === 'repository') Object.assign(orders, { safeguards: { policy } });
      else for (const useCase of [place, manage]) Object.assign(useCase, { policy });

      expect(await failure(place.execute({ userId: 'ada', amount: '20.00' }))).to.equal(refusal);
      expect(await failure(manage.changeAddress({ orderId, requestedBy: 'root', ...address }))).to.equal(refusal);
    });
});

describe('keepsSafeguards', () => {
  const ids = { next: () => 'o1' };
  const approvers = { names: [] };
  const rules = { placement: 'customer', fulfilment: 'timer' } as const;
  const payments = {} as PaymentSummaries;
  const bare = new InMemoryOrders();
  const guarded = Object.assign(new InMemoryOrders(), { safeguards: { approvers, rules, payments } });

  it('is true for a PlaceOrder that has approvers from its constructor or its repository', () => {
    expect(PlaceOrder.keepsSafeguards(new PlaceOrder(bare, ids, clock, approvers))).to.equal(true);
    expect(PlaceOrder.keepsSafeguards(new PlaceOrder(guarded, ids, clock))).to.equal(true);
    expect(PlaceOrder.keepsSafeguards(new PlaceOrder(bare, ids, clock))).to.equal(false);
  });

  it('is true for a CancelOrder that has both the rules and the payments', () => {
    expect(CancelOrder.keepsSafeguards(new CancelOrder(bare, clock, rules, payments))).to.equal(true);
    expect(CancelOrder.keepsSafeguards(new CancelOrder(guarded, clock))).to.equal(true);
    expect(CancelOrder.keepsSafeguards(new CancelOrder(bare, clock, rules))).to.equal(false);
    expect(CancelOrder.keepsSafeguards(new CancelOrder(bare, clock, undefined, payments))).to.equal(false);
  });

  it("is true for a team's stub or proxy, and for a subclass that sets the dependency itself", () => {
    expect(PlaceOrder.keepsSafeguards(Object.create(PlaceOrder.prototype) as PlaceOrder)).to.equal(true);
    expect(PlaceOrder.keepsSafeguards(new Proxy(new PlaceOrder(guarded, ids, clock), {}))).to.equal(true);
    expect(PlaceOrder.keepsSafeguards(new Proxy(new PlaceOrder(bare, ids, clock), {}))).to.equal(false);
    expect(PlaceOrder.keepsSafeguards(Object.assign(new PlaceOrder(bare, ids, clock), { approvers }))).to.equal(true);
  });
});
