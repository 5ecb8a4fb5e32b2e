import { expect } from 'chai';
import { catalog } from '../src/index.js';
import type { ConsumedBy } from '../src/internal.js';

describe('catalog', () => {
  for (const [type, definition] of Object.entries(catalog)) {
    it(`names ${type} after the service that publishes it`, () => {
      expect(definition.type).to.equal(type);
      expect(`/${type.split('.')[0]}`).to.equal(definition.source);
    });
  }

  it('gives each service the types of the events that it must handle', () => {
    const handled: Record<ConsumedBy<'voucher'>, true> = {
      'order.created': true,
      'order.sent': true,
      'order.delivered': true,
      'order.cancelled': true,
      'order.items-cancelled': true,
      'order.return-received': true,
      'payment.reversed': true,
    };
    const declared = Object.values(catalog).filter(({ consumers }) => (consumers as readonly string[]).includes('voucher'));
    expect(declared.map(({ type }) => type).sort()).to.deep.equal(Object.keys(handled).sort());
  });
});
