import type { OrderResponse, Refund } from '@ordermill/contracts';
import { oneLine } from '../../format/address.js';
import { isZero, lessVoucher } from '../../format/money.js';
import {
  chargedBack,
  disputed,
  onCredit,
  paidAgain,
  partlyChargedBack,
  partlyRefunded,
  paymentStatuses,
  refundMoney,
  refundOpen,
} from '../../format/payments.js';
import { type Badge, orderName, sentence } from '../../format/words.js';
import { hasOtherRefund, isNothingPaid } from './refund-suggestion.js';

export const customerName = ({ customer, shippingAddress, billingAddress, userId }: OrderResponse): string =>
  oneLine(customer?.name ?? shippingAddress?.name ?? billingAddress?.name ?? customer?.email ?? userId);

/** The services that have not approved the order yet, such as `fraud and inventory`. Empty if there is none. */
export const approverNames = ({ pendingApprovals = [] }: OrderResponse): string =>
  new Intl.ListFormat('en-GB').format(pendingApprovals);

/** For lists, which do not load each payment. The order knows only of paid refunds, so `hasOpenRefund` comes from the list of cases. */
export const orderPaymentBadge = (
  order: Pick<OrderResponse, 'status' | 'amount' | 'discount' | 'currency' | 'payment'>,
  hasOpenRefund = false,
): Badge => {
  const { payment, status, amount, discount, currency } = order;
  if (hasOpenRefund && !payment?.disputed) return refundOpen;
  if (isZero(lessVoucher(amount, discount, currency))) return { text: 'Nothing to pay', tone: 'neutral' };
  if (!payment) return { text: 'Not known yet', tone: 'neutral' };
  if (payment.onCredit) return status === 'cancelled' ? paymentStatuses.voided : onCredit;
  if (payment.disputed) return disputed;
  if (payment.repaid) return payment.status === 'refunded' ? paymentStatuses.refunded : paidAgain;
  if (payment.ledger) return payment.status === 'refunded' ? chargedBack : partlyChargedBack;
  // The status stays `refunded` when a lost dispute is won later, although the money is back.
  if (payment.status === 'refunded' && isZero(payment.refunded)) return paymentStatuses.confirmed;
  if (payment.status !== 'confirmed') return paymentStatuses[payment.status];
  if (status === 'cancelled') return refundOpen;
  return isZero(payment.refunded) ? paymentStatuses.confirmed : partlyRefunded;
};

/** What has become of a refund that an admin has just asked for. */
export const refundOutcome = (refund: Refund, order: Pick<OrderResponse, 'id' | 'currency'>): string => {
  const subject = `The refund of ${refundMoney(refund, order)} for order ${orderName(order)}`;
  if (refund.status === 'succeeded') return `${subject} is recorded as paid.`;
  if (refund.status === 'failed') return `${subject} has stopped. No money has moved.`;
  return refund.waitsForDispute ? `${subject} waits until the dispute ends.` : `${subject} has started.`;
};

const heldRefunds: ReadonlyMap<string, string> = new Map([
  ['insufficient_funds', 'Your balance at the payment gateway is too low. Top it up, and the refund continues.'],
  ['charge_pending', 'The payment itself has not settled yet. The refund continues when it has.'],
  ['requires_action', 'The payment gateway waits for details from the customer, such as their bank account.'],
]);

/** Why the payment gateway has not paid a pending refund, and what ends the wait. */
export const explainHeldRefund = (reason: string): string =>
  heldRefunds.get(reason) ?? `The payment gateway holds this refund: ${sentence(reason).toLowerCase()}.`;

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export const recipientOf = (order: OrderResponse): string => oneLine(order.shippingAddress?.name) || customerName(order);

/** What a packer should know before they pack. A refund for cancelled or returned pieces needs no badge, because the slip is right. */
export const packingBadges = (order: OrderResponse): readonly Badge[] => {
  const badges: readonly (Badge | false)[] = [
    order.hasNote === true && { text: 'Has a note', tone: 'waiting' },
    isNothingPaid(order)
      ? { text: 'Nothing is paid', tone: 'bad' }
      : hasOtherRefund(order) && { text: 'Has a refund', tone: 'bad' },
    Boolean(order.cancellations?.length) && { text: 'Items cancelled', tone: 'neutral' },
  ];
  return badges.filter((badge) => badge !== false);
};
