import type { ItemRefund } from '../payment-summary.js';
import { sumOf } from '../shares.js';

/**
 * In minor units: the refunds that do not say which cancellation or return they were for, because releases up to 0.3.0 did not publish it. Their
 * money is shared out together with what is left of the payment.
 */
export const sumUnassignedRefunds = (refunds: readonly ItemRefund[]): number =>
  sumOf(refunds.filter(({ number }) => number === undefined).map(({ minor }) => minor));
