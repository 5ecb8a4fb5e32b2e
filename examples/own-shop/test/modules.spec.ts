import { orderModule } from '@ordermill/order-core';
import { defineTypeOrmService, extendService } from '@ordermill/service-kit';
import { expect } from 'chai';
import { withBuiltIn } from '../src/modules.js';

describe('withBuiltIn', () => {
  it('keeps the built-in services that the shop does not replace, and adds its own', () => {
    const loyalty = defineTypeOrmService({ name: 'loyalty', adapters: () => {} });
    expect([...withBuiltIn([loyalty]).keys()]).to.deep.equal([
      'order',
      'payment',
      'voucher',
      'event-store',
      'webhook',
      'loyalty',
    ]);
  });

  it('runs an extension instead of the built-in service', () => {
    const orders = extendService(orderModule, {});
    const modules = withBuiltIn([orders]);
    expect(modules.get('order')).to.equal(orders);
    expect(modules.size).to.equal(5);
  });
});
