import type { EventMetadata, PaymentEvent } from '../events.js';
import { inMinorUnits, type StoredPayment } from '../payment.js';
import { withWithdrawalEnded } from './withdrawal.js';

/** The largest rest after a voucher that the shop gives away, by currency, such as `{ EUR: '1.00' }`. Other currencies keep their default. */
export type WaiverLimits = Readonly<Record<string, string>>;

const oneMajorUnit = '1';

/** Stripe's smallest charge, in the currencies where it is more than one major unit: https://docs.stripe.com/currencies */
const higherDefaults: WaiverLimits = {
  AED: '2',
  CZK: '15',
  DKK: '2.50',
  HKD: '4',
  HUF: '175',
  JPY: '50',
  KRW: '50',
  MXN: '10',
  MYR: '2',
  NOK: '3',
  PLN: '2',
  RON: '2',
  SEK: '3',
  THB: '10',
};

/**
 * Whether a provider's refusal, `code`, makes the order free. Only a rest after a voucher is waived, because otherwise every small order
 * would be free. The limit is the shop's, because a customer could choose the provider with the highest minimum.
 */
export const isWaivable = (payment: StoredPayment, code: string, limits: WaiverLimits = {}): boolean => {
  const { status, isDiscounted, amount, currency } = payment;
  if (code !== 'amount_too_small' || !isDiscounted || status !== 'pending') return false;
  const limit = limits[currency] ?? higherDefaults[currency] ?? oneMajorUnit;
  return inMinorUnits(payment, amount) <= inMinorUnits(payment, limit);
};

export const waive = (payment: StoredPayment, attemptId: string, metadata: EventMetadata): readonly PaymentEvent[] => {
  const { userId, amount, currency } = payment;
  const decision = { policy: 'waived', reason: 'the rest after the voucher is too small to charge', seed: null };
  const data = { userId, amount, currency, decision, attemptId, reference: null, waived: amount };
  return withWithdrawalEnded(payment, { type: 'payment.confirmed', ...metadata, data });
};
