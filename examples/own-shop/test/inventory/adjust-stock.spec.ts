import { expect } from 'chai';
import { AdjustStock } from '../../src/inventory/application/adjust-stock.js';
import { InMemoryStock } from './in-memory-stock.js';

describe('AdjustStock', () => {
  let expiring: string[];
  const timers = { expireAdjustment: async (id: string) => void expiring.push(id) };
  beforeEach(() => {
    expiring = [];
  });

  it('counts a repeated delivery once', async () => {
    const adjustStock = new AdjustStock(new InMemoryStock({}), timers);
    const delivery = { id: 'delivery-1', sku: 'MUG', quantity: 10 };
    expect(await adjustStock.execute(delivery)).to.equal(10);
    expect(await adjustStock.execute(delivery)).to.equal(10);
    expect(expiring).to.deep.equal(['delivery-1']);
  });

  it('refuses to remove more than is available', async () => {
    const adjustStock = new AdjustStock(new InMemoryStock({ MUG: 2 }), timers);
    const outcome = await adjustStock.execute({ id: 'loss-1', sku: 'MUG', quantity: -3 }).catch((error: unknown) => error);
    expect(outcome).to.include({ code: 'stock_too_low' });
  });
});
