// An intent is one decision to refund some of the order's money. Intents are kept apart from the refunds, which follow whatever the
// provider does. If an admin refunds 30.00 and the provider pays that twice, the payment has two refunds but still one intent of 30.00,
// and so `balance.ts` finds the difference. Numbers are in minor units.
import { hasFurtherLoss, owedOf, totalOwedOf } from '../disputes/stored-disputes.js';
import type { PaymentEvent, PaymentEventOf } from '../events.js';
import { isDiscard } from '../refunds/refund-events.js';
import { inMinorUnits, type Intent, leftOf, type StoredPayment } from '../payment.js';
import { hasRequest, isStopped, type Refund } from '../refunds/refund.js';
import { findRefund, kindOf } from '../refunds/stored-refunds.js';
import { paidAfterAllSuffix } from '../reports/report.js';
import { balanceOf, orderAccountOf } from './balance.js';

type Change = Pick<StoredPayment, 'intents' | 'owedInClosedCases'> | undefined;

/** What an event changes about the intents, if anything. `payment` is the state before the event. */
export const evolveIntents = (payment: StoredPayment, event: PaymentEvent): Change => {
  if (event.type === 'payment.refund-claimed') return addClaim(payment, event);
  if (event.type === 'payment.refund-requested' || event.type === 'payment.refunded') return addRefund(payment, event);
  if (event.type === 'payment.refund-pending') return addRequest(payment, event);
  if (event.type === 'payment.refund-resized') return followResize(payment, event);
  if (event.type === 'payment.case-closed') return settleOwed(payment, event);
  return undefined;
};

export const findIntent = ({ intents }: StoredPayment, id: string): Intent | undefined =>
  intents?.find(({ ids }) => ids.includes(id));

/** The refund that follows a claim adds its own amount, so this adds only the rest: 10.00 if 30.00 are claimed and 20.00 are left. */
const addClaim = (payment: StoredPayment, { data }: PaymentEventOf<'payment.refund-claimed'>): Change => {
  const beyondPayment = inMinorUnits(payment, data.amount) - leftOf(payment).minor;
  if (beyondPayment <= 0) return undefined;
  return replace(payment, [], { ids: [claimIdOf(data)], minor: beyondPayment });
};

const addRefund = (payment: StoredPayment, { data }: PaymentEventOf<'payment.refund-requested' | 'payment.refunded'>): Change => {
  const { refundId, reason } = data;
  const kind = kindOf({ reason });
  if (data.surplus || kind === 'dispute-loss' || findRefund(payment, refundId)) return undefined;

  // The provider lists a refund again that was removed, or that an admin has paid in another way.
  const earlier = payment.intents?.find(({ ids }) => ids.some((id) => refundId === id || refundId === id + paidAfterAllSuffix));
  if (earlier) return replace(payment, [earlier], { ...earlier, ids: [...earlier.ids, refundId], isRepeated: true });

  const minor = inMinorUnits(payment, data.amount);
  if (kind === 'items') {
    const claim = findIntent(payment, claimIdOf(data));
    return replace(payment, [claim], { ids: [refundId], minor: minor + (claim?.minor ?? 0) });
  }
  // A refund first pays what the customer was due already, so that an admin can end a difference by refunding it.
  // While a second dispute is lost, the balance may not show that the repayment is owed, so that amount is read from the cases.
  const owed = payment.repayment && hasFurtherLoss(payment) ? totalOwedOf(payment) : 0;
  const forEarlier = Math.min(minor, Math.max(owed, dueWithoutRefund(payment)));
  return replace(payment, [], { ids: [refundId], minor: minor - forEarlier, ...(forEarlier > 0 && { forEarlier }) });
};

/** An admin repeats a refund that was made at the gateway, under a new id. */
const addRequest = (payment: StoredPayment, { data }: PaymentEventOf<'payment.refund-pending'>): Change => {
  const intent = findIntent(payment, data.refundId);
  if (!intent || !data.requestId) return undefined;
  return replace(payment, [intent], { ...intent, ids: [...intent.ids, data.requestId] });
};

const followResize = (payment: StoredPayment, event: PaymentEventOf<'payment.refund-resized'>): Change => {
  const { data } = event;
  const refund = findRefund(payment, data.refundId);
  const intent = findIntent(payment, data.refundId);
  if (!refund || !intent) return undefined;

  // The refund has turned out to repeat another one, so both share the intent of the original.
  const original = data.repeats === undefined ? undefined : findIntent(payment, data.repeats);
  if (original)
    return replace(payment, [original, intent], { ...original, ids: [...original.ids, ...intent.ids], isRepeated: true });

  // The intent stays while another refund stands for it. Otherwise an admin can end the intent by discarding its refund.
  const hasOtherRefund = intent.ids.some((id) => id !== refund.id && findRefund(payment, id));
  if (hasOtherRefund) return undefined;
  if (isDiscard(event))
    return replace(payment, [intent], { ...intent, minor: takenOver(payment, intent, refund), forEarlier: 0 });

  const growth = inMinorUnits(payment, data.amount) - inMinorUnits(payment, refund.amount);
  // Only the provider knows the intent of a refund in its dashboard. But after a full refund, the order has counted on all the money.
  const isCorrection = !hasRequest(refund) && !isStopped(refund) && !payment.owesAll;
  if (!isCorrection) return undefined;
  return replace(payment, [intent], { ...intent, minor: Math.max(0, intent.minor + growth) });
};

/** The part of an intent that its reduced refund lacks, and that later refunds pay instead. It stays due if that refund is discarded. */
const takenOver = (payment: StoredPayment, intent: Intent, refund: Refund): number => {
  const { intents = [] } = payment;
  const lacking = Math.max(0, intent.minor - inMinorUnits(payment, refund.amount));
  const later = intents.slice(intents.indexOf(intent) + 1);
  const paidLater = later.reduce((total, { forEarlier = 0 }) => total + forEarlier, 0);
  return Math.min(lacking, paidLater);
};

/** An admin closes the case `won_after_loss` without a refund. */
const settleOwed = (payment: StoredPayment, { data }: PaymentEventOf<'payment.case-closed'>): Change => {
  const owed = owedOf(payment, data.disputeId);
  if (owed === 0) return undefined;
  return { owedInClosedCases: Math.min((payment.owedInClosedCases ?? 0) + owed, dueWithoutRefund(payment)) };
};

const dueWithoutRefund = (payment: StoredPayment): number => Math.max(0, balanceOf({ ...orderAccountOf(payment), owed: 0 }));

const claimIdOf = ({ reason, number }: { readonly reason: string; readonly number?: number }): string => `${reason}-${number}`;

const replace = ({ intents = [] }: StoredPayment, old: readonly (Intent | undefined)[], intent: Intent): Change => ({
  intents: [...intents.filter((each) => !old.includes(each)), intent],
});
