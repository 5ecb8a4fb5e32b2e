import { expect } from 'chai';
import { sumDays } from '../../src/pages/shop/sums.js';

const day = { day: '2026-11-21', currency: 'EUR', count: 9, received: '839.30', refunded: '9.20', net: '730.10' };

describe('Money by day', () => {
  it('adds up the days of the ledger, in which a won chargeback is positive', () => {
    const lost = { ...day, ledger: { payments: '839.30', refunds: '-9.20', chargebacks: '-100.00' } };
    const won = { ...day, net: '30.00', ledger: { payments: '0.00', refunds: '0.00', chargebacks: '30.00' } };
    expect(sumDays([lost, won], 'EUR')).to.deep.equal({
      payments: '839.30',
      refunds: '-9.20',
      chargebacks: '-70.00',
      net: '760.10',
    });
  });
});
