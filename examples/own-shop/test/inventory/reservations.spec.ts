import type { OrderItem } from '@ordermill/contracts';
import { expect } from 'chai';
import sinon from 'sinon';
import { Reservations } from '../../src/inventory/application/reservations.js';
import { permute } from '../permutations.js';
import { InMemoryStock } from './in-memory-stock.js';

const item = (sku: string, quantity: number): OrderItem => ({ name: sku.toLowerCase(), sku, quantity, price: '10.00' });

const setUp = () => {
  const stock = new InMemoryStock({ MUG: 5, TEAPOT: 1 });
  const verdicts = { approve: sinon.fake.resolves(undefined), reject: sinon.fake.resolves(undefined) };
  return { stock, verdicts, reservations: new Reservations(stock, verdicts) };
};

describe('Reservations', () => {
  it('reserve the pieces of an order, and approve it', async () => {
    const { stock, verdicts, reservations } = setUp();
    await reservations.reserve('order-1', [item('MUG', 2), item('TEAPOT', 1)]);
    expect(stock.available).to.deep.equal({ MUG: 3, TEAPOT: 0 });
    expect(verdicts.approve.args).to.deep.equal([['order-1']]);
  });

  it('reserve nothing if one SKU is short, counting all of its lines', async () => {
    const { stock, verdicts, reservations } = setUp();
    await reservations.reserve('order-1', [item('TEAPOT', 1), item('MUG', 3), item('MUG', 3)]);
    await reservations.release('order-1');
    expect(stock.available).to.deep.equal({ MUG: 5, TEAPOT: 1 });
    expect(verdicts.reject.args).to.deep.equal([['order-1', 'MUG is out of stock.']]);
    expect(verdicts.approve.called).to.equal(false);
  });

  it('reject an unknown SKU', async () => {
    const { verdicts, reservations } = setUp();
    await reservations.reserve('order-1', [item('KETTLE', 1)]);
    expect(verdicts.reject.args).to.deep.equal([['order-1', 'KETTLE is out of stock.']]);
  });

  it('need no stock for postage, discounts and items without a SKU', async () => {
    const { verdicts, reservations } = setUp();
    const postage: OrderItem = { ...item('POST', 1), kind: 'shipping' };
    const discount: OrderItem = { ...item('SPRING', 1), isDiscount: true };
    await reservations.reserve('order-1', [postage, discount, { name: 'donation', price: '1.00', quantity: 1 }]);
    expect(verdicts.approve.called).to.equal(true);
  });

  it('put cancelled pieces back, and only the rest when the order is cancelled', async () => {
    const { stock, reservations } = setUp();
    await reservations.reserve('order-1', [item('TEAPOT', 1), item('MUG', 3)]);
    await reservations.release('order-1', [{ line: 1, quantity: 2 }]);
    expect(stock.available).to.deep.equal({ MUG: 4, TEAPOT: 0 });
    await reservations.release('order-1');
    expect(stock.available).to.deep.equal({ MUG: 5, TEAPOT: 1 });
  });

  it('put nothing back if the order is cancelled after it was sent', async () => {
    const { stock, reservations } = setUp();
    await reservations.reserve('order-1', [item('MUG', 3)]);
    await reservations.markOrderSent('order-1', {});
    await reservations.release('order-1');
    expect(stock.available).to.deep.equal({ MUG: 2, TEAPOT: 1 });
  });

  it('put back only the unsent pieces if the order is cancelled after some parcels', async () => {
    const { stock, reservations } = setUp();
    await reservations.reserve('order-1', [item('TEAPOT', 1), item('MUG', 3)]);
    await reservations.markOrderSent('order-1', { inParcels: true });
    await reservations.markSent('order-1', [{ line: 1, quantity: 1 }]);
    await reservations.markSent('order-1', [{ line: 1, quantity: 1 }]);
    await reservations.release('order-1');
    expect(stock.available).to.deep.equal({ MUG: 3, TEAPOT: 1 });
  });

  it('put returned pieces back, and keep the unsent pieces reserved', async () => {
    const { stock, reservations } = setUp();
    const oneMug = [{ line: 0, quantity: 1 }];
    await reservations.reserve('order-1', [item('MUG', 3)]);
    await reservations.markSent('order-1', oneMug);
    await reservations.receiveReturn('order-1', oneMug);
    expect(stock.available).to.deep.equal({ MUG: 3, TEAPOT: 1 });
    await reservations.release('order-1');
    expect(stock.available).to.deep.equal({ MUG: 5, TEAPOT: 1 });
  });

  it('put back a return of an order that was sent whole, except for items without a SKU', async () => {
    const { stock, reservations } = setUp();
    await reservations.reserve('order-1', [{ name: 'card', price: '1.00', quantity: 1 }, item('MUG', 3)]);
    await reservations.markOrderSent('order-1', {});
    await reservations.receiveReturn('order-1', [
      { line: 0, quantity: 1 },
      { line: 1, quantity: 2 },
    ]);
    expect(stock.available).to.deep.equal({ MUG: 4, TEAPOT: 1 });
  });

  describe('with events that arrive late', () => {
    const mugs = (quantity: number) => [{ line: 0, quantity }];
    const steps = {
      created: (reservations: Reservations) => reservations.reserve('order-1', [item('MUG', 4)]),
      sent: (reservations: Reservations) => reservations.markOrderSent('order-1', {}),
      'parcel of two': (reservations: Reservations) => reservations.markSent('order-1', mugs(2)),
      'one cancelled': (reservations: Reservations) => reservations.release('order-1', mugs(1)),
      'one returned': (reservations: Reservations) => reservations.receiveReturn('order-1', mugs(1)),
      cancelled: (reservations: Reservations) => reservations.release('order-1'),
    };
    const histories: readonly { readonly names: readonly (keyof typeof steps)[]; readonly mugsLeft: number }[] = [
      { names: ['created', 'cancelled'], mugsLeft: 5 },
      { names: ['created', 'one cancelled', 'sent', 'cancelled'], mugsLeft: 2 },
      { names: ['created', 'one cancelled', 'sent', 'one returned'], mugsLeft: 3 },
      { names: ['created', 'parcel of two', 'one cancelled', 'one returned', 'cancelled'], mugsLeft: 4 },
    ];

    for (const { names, mugsLeft } of histories)
      it(`leave the same stock for every order of: ${names.join(', ')}`, async () => {
        for (const arrivals of permute(names)) {
          const { stock, reservations } = setUp();
          for (const name of arrivals) await steps[name](reservations);
          expect(stock.available, arrivals.join(', ')).to.deep.equal({ MUG: mugsLeft, TEAPOT: 1 });
        }
      });

    it('refuse a shipment whose pieces were sold again after the cancellation', async () => {
      const { stock, reservations } = setUp();
      await steps.created(reservations);
      await steps.cancelled(reservations);
      await reservations.reserve('order-2', [item('MUG', 2)]);
      expect(await steps.sent(reservations).catch(String)).to.contain('More of MUG was sent than is in stock');
      expect(stock.available).to.deep.equal({ MUG: 3, TEAPOT: 1 });
    });
  });
});
