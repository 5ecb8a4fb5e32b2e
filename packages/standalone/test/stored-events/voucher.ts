import type { StoredEvents } from './version.js';

const code = '2222-3333-4444';
const voucher = { code, userId: 'ada', amount: '5.00', currency: 'EUR' };
const expiresAt = '2026-01-02T03:04:05.678Z';
const why = { reason: 'order_cancelled' };

export const voucherEvents: StoredEvents = {
  'voucher.issued': [
    { stored: { ...voucher, expiresAt }, reads: { ...voucher, expiresAt, locked: false } },
    { stored: { ...voucher, expiresAt, locked: true } },
  ],
  'voucher.redeemed': [{ stored: voucher }],
  'voucher.rejected': [
    { stored: { code: 'nonsense', userId: 'ada', reason: 'unknown' } },
    { stored: { code, userId: 'ada', reason: 'earning_order_not_delivered' } },
  ],
  'voucher.released': [{ stored: { ...voucher, ...why } }],
  'voucher.revoked': [{ stored: { ...voucher, ...why } }],
  'voucher.expired': [{ stored: voucher }],
  'voucher.withheld': [{ stored: why }],
  'voucher.unlocked': [{ stored: { reason: 'order_delivered' } }],
  'voucher.reserved': [{ stored: { redeemedBy: '00000000-0000-4000-8000-000000000001' } }],
  'voucher.returned': [{ stored: { expiresAt } }],
  'voucher.forfeited': [{ stored: why }],
  'voucher.redemption-withheld': [{ stored: why }],
  'voucher.rule-chosen': [{ stored: { rule: { threshold: '50.00', value: '10.00', currency: 'EUR', timeToLive: 86_400_000 } } }],
  'voucher.reduction-noted': [{ stored: { kept: '40.00', currency: 'EUR', reason: 'goods_returned' } }],
};
