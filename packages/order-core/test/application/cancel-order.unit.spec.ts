import { expect } from 'chai';
import { createCancelOrder, failure, InMemoryOrders, placeFirstOrder } from '../support/orders.js';

describe('CancelOrder', () => {
  let orders: InMemoryOrders;
  beforeEach(async () => {
    orders = new InMemoryOrders();
    await placeFirstOrder(orders);
  });

  it('lets only the owner cancel, at a version in If-Match', async () => {
    const cancel = createCancelOrder(orders);
    const input = { orderId: 'o1' };
    expect(await failure(cancel.execute({ ...input, requestedBy: 'eve' }))).to.include({ kind: 'not-found' });
    expect(await failure(cancel.execute({ ...input, requestedBy: 'ada', ifVersions: [] }))).to.include({
      kind: 'precondition-failed',
    });
    expect(await cancel.execute({ ...input, requestedBy: 'ada', ifVersions: [7, 1] })).to.include({
      status: 'cancelled',
      cancelReason: 'cancelled_by_user',
    });
    expect(orders.streams.events('o1').at(-1)).to.include({ actor: 'ada' });
  });

  it('lets an admin cancel any order', async () => {
    const cancel = createCancelOrder(orders);
    const cancelled = await cancel.execute({ orderId: 'o1', requestedBy: 'root', isAdmin: true });
    expect(cancelled).to.include({ status: 'cancelled', cancelReason: 'cancelled_by_admin' });
    expect(orders.streams.events('o1').at(-1)).to.include({ actor: 'root' });
  });
});
