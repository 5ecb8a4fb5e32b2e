// The case `unbalanced`: the part of a payment's difference that no admin has accepted.
import type { PaymentCase } from '@ordermill/contracts';
import { unbalancedCase } from '@ordermill/contracts/internal';
import { formatMoney, invalidField, type Money } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from '../events.js';
import type { StoredPayment } from '../payment.js';
import { differencesOf } from './balance.js';

export type Imbalance = Required<Pick<PaymentCase, 'amount' | 'currency' | 'direction'>>;

/** Undefined if the payment is no such case. Differences in several currencies are shown one after the other. */
export const imbalanceOf = (payment: StoredPayment): Imbalance | undefined => {
  for (const difference of differencesOf(payment)) {
    const { currency } = difference;
    const minor = difference.minor - acceptedPartOf(payment, difference).minor;
    if (minor === 0) continue;
    const amount = formatMoney({ minor: Math.abs(minor), currency });
    return { amount, currency, direction: minor > 0 ? 'holds_too_much' : 'holds_too_little' };
  }
  return undefined;
};

/** Throws DomainError if the case is no longer about `seenAmount`, so that nobody accepts a difference that they have not seen. */
export const acceptImbalance = (
  payment: StoredPayment,
  seenAmount: string | undefined,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const imbalance = imbalanceOf(payment);
  // An instance of 0.5.0 that ends a difference leaves its case in the view, and only a new event rewrites that row. So the event
  // is stored even without a difference, unless the request is a repeat.
  const isRepeat = !imbalance && payment.accepted?.version === payment.version;
  if (isRepeat) return [];
  if (imbalance && seenAmount !== undefined && Number(seenAmount) !== Number(imbalance.amount))
    throw invalidField('amount', `has changed to ${imbalance.amount} ${imbalance.currency}. Look at the case again`);
  // The admin has seen one currency, so the others keep what was accepted before.
  const accepted = differencesOf(payment).map((each) =>
    each.currency === imbalance?.currency ? each : acceptedPartOf(payment, each),
  );
  return [{ type: 'payment.case-closed', ...metadata, data: { disputeId: unbalancedCase, accepted } }];
};

/**
 * An acceptance shrinks with its difference, so that it cannot hide a later one. `payment` is the state before the event. The events of one
 * decision have the same time, and the balance between them means nothing, so only the first of them shrinks the acceptance.
 */
export const evolveAcceptance = (payment: StoredPayment, event: PaymentEvent): Pick<StoredPayment, 'accepted'> | undefined => {
  if (event.type === 'payment.case-closed' && event.data.accepted)
    return { accepted: { differences: event.data.accepted, version: payment.version + 1 } };
  if (!payment.accepted || event.time === payment.updatedAt) return undefined;
  const differences = differencesOf(payment).map((difference) => acceptedPartOf(payment, difference));
  return { accepted: { ...payment.accepted, differences } };
};

/** If an admin has accepted 30.00 too much, that covers 30.00 of 50.00 too much, all of 10.00 too much, and nothing of too little. */
const acceptedPartOf = (payment: StoredPayment, { minor, currency }: Money): Money => {
  const accepted = payment.accepted?.differences.find((each) => each.currency === currency)?.minor ?? 0;
  if (Math.sign(accepted) !== Math.sign(minor)) return { minor: 0, currency };
  return { minor: Math.abs(accepted) < Math.abs(minor) ? accepted : minor, currency };
};
