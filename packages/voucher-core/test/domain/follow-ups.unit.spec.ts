import { expect } from 'chai';
import { followUpsOf } from '../../src/domain/follow-ups.js';

const stated = { time: '2026-01-02T00:00:00.000Z', actor: 'voucher' };
const voucher = { code: '2222-3333-4444', userId: 'ada', amount: '5.00', currency: 'EUR' };
const expiresAt = '2026-01-03T00:00:00.000Z';

describe('The expiry of a voucher', () => {
  it('is planned when the voucher is issued or returned', () => {
    const planned = [{ type: 'expire', at: new Date(expiresAt) }];
    expect(followUpsOf({ type: 'voucher.issued', ...stated, data: { ...voucher, expiresAt, locked: true } })).to.deep.equal(
      planned,
    );
    expect(followUpsOf({ type: 'voucher.returned', ...stated, data: { expiresAt } })).to.deep.equal(planned);
  });

  it('is cancelled when the voucher is redeemed or revoked, but not when it is unlocked', () => {
    const cancelled = [{ type: 'cancel-expiry' }];
    expect(followUpsOf({ type: 'voucher.reserved', ...stated, data: { redeemedBy: 'o2' } })).to.deep.equal(cancelled);
    expect(followUpsOf({ type: 'voucher.revoked', ...stated, data: { ...voucher, reason: 'order_cancelled' } })).to.deep.equal(
      cancelled,
    );
    expect(followUpsOf({ type: 'voucher.unlocked', ...stated, data: { reason: 'order_delivered' } })).to.deep.equal([]);
  });
});
