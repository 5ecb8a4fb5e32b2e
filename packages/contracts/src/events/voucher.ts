import { z } from 'zod';
import { defineEvent } from './definition.js';
import { codeLike, currency, decimal, timestamp, userId } from './fields.js';

const voucher = z.object({
  code: codeLike('7GKQ-M2XW-94TB').min(1),
  userId,
  amount: decimal,
  currency,
});

const issuedVoucher = voucher.extend({
  expiresAt: timestamp,
  locked: z.boolean().default(false),
  isGranted: z.literal(true).exactOptional().meta({
    description:
      'The shop gave the voucher to the customer, so the subject is the id of the voucher. Absent if an order earned it.',
  }),
});

export const rejectionReason = z.enum([
  'unknown',
  'not_yours',
  'already_redeemed',
  'expired',
  'revoked',
  'wrong_currency',
  'earning_order_not_delivered',
]);

/**
 * The subject of `redeemed`, `rejected` and `released` is the order that uses the voucher, and their amount is its discount. The subject of
 * the others is the order that earned the voucher, or the id of a granted voucher. The order service handles all of them, for the history
 * of the order.
 */
export const voucherEvents = {
  /** A `locked` voucher cannot be redeemed before the order that earned it is delivered. Version 1 had no locked vouchers. */
  'voucher.issued': defineEvent('voucher.issued', issuedVoucher, {
    description: 'An order earned a voucher, or the shop granted one.',
    version: 2,
    upcasters: { 1: (data) => ({ ...(data as object), locked: false }) },
    consumers: ['order'],
  }),
  'voucher.redeemed': defineEvent('voucher.redeemed', voucher, {
    description: 'An order uses the voucher as a discount.',
    consumers: ['order'],
  }),
  'voucher.rejected': defineEvent(
    'voucher.rejected',
    z.object({ code: codeLike('2222-2222-2222'), userId, reason: rejectionReason }),
    {
      description: 'The voucher code of an order cannot be used.',
      // Version 2 adds a rejection reason.
      version: 2,
      upcasters: { 1: (data) => data },
      consumers: ['order'],
    },
  ),
  'voucher.released': defineEvent('voucher.released', voucher.extend({ reason: codeLike('order_cancelled') }), {
    description:
      'An order that used a voucher was cancelled, was fully refunded, or has no goods left. The voucher can be used again.',
    consumers: ['order'],
  }),
  'voucher.revoked': defineEvent('voucher.revoked', voucher.extend({ reason: codeLike('order_cancelled') }), {
    description: 'The order that earned the voucher was cancelled or refunded too far, or an admin revoked a granted voucher.',
    consumers: ['order'],
  }),
  'voucher.expired': defineEvent('voucher.expired', voucher, {
    description: 'The voucher was not used in time.',
    consumers: ['order'],
  }),
} as const;

export type RejectionReason = z.infer<typeof rejectionReason>;
