import type { EventData, OrderPayment } from '@ordermill/contracts';
import { decimalsOf, formatMoney } from '@ordermill/kernel';

/** The events of the payment service that a summary needs. */
export const summarizedTypes = [
  'payment.requested',
  'payment.confirmed',
  'payment.confirmation-withdrawn',
  'payment.declined',
  'payment.voided',
  'payment.refunded',
  'payment.refund-failed',
  'payment.disputed',
  'payment.dispute-closed',
] as const;

type SummarizedType = (typeof summarizedTypes)[number];

export type PaymentEvent = {
  [Type in SummarizedType]: { readonly type: Type; readonly sequence: number; readonly data: EventData<Type> };
}[SummarizedType];

export interface ItemRefund {
  readonly reason: string;
  /** Of the cancellation or return, if the event names it. */
  readonly number: number | undefined;
  readonly minor: number;
}

/** What the history of an order tells about its payment. */
export interface PaymentSummary extends Readonly<OrderPayment> {
  /** Money that has moved. For an order on credit, both are zero until its invoice is paid. */
  readonly moved: { readonly received: string; readonly refunded: string };
  /** The id at the payment gateway, or the reference of money that was received elsewhere. */
  readonly reference: string | null;
  /** Lost disputes that took a part of the order's money, each with the `sequence` of its end. */
  readonly lostDisputes: readonly { readonly disputeId: string; readonly paymentVersion: number }[];
  /** What has become of the refunds for cancellations and returns, where the payment service has said so. A discarded one has the amount 0. */
  readonly itemRefunds?: readonly ItemRefund[];
  /** True while `refunded` includes a lost dispute. */
  readonly hasLoss?: true;
  /** Whether the payment has changed in a way that does not change the version of the order. */
  readonly hasOwnChanges: boolean;
}

/** The events may have arrived in any order. Undefined without events. */
export const summarizePayment = (events: readonly PaymentEvent[], currency: string): PaymentSummary | undefined => {
  if (events.length === 0) return undefined;
  // It never throws: one odd event must not break every list that has its order.
  const minorOf = (amount = '0'): number => Math.round(Number(amount) * 10 ** decimalsOf(currency));
  const refunds = new Map<string, number>();
  const itemRefunds = new Map<string, ItemRefund>();
  const lostDisputes: PaymentSummary['lostDisputes'][number][] = [];
  let status: OrderPayment['status'] = 'pending';
  let confirmed: EventData<'payment.confirmed'> | undefined;
  /** The approval on credit, which counts again if the payment of its invoice is withdrawn. */
  let approval: typeof confirmed;
  let withdrawn = false;
  let hasOwnChanges = false;
  const openDisputes = new Set<string>();
  const received = (): number => minorOf(confirmed?.amount) - minorOf(confirmed?.waived);
  // A lost dispute counts only up to the payment, also if a refund succeeds after it.
  const sumOfRefunds = (): number =>
    Math.min(
      [...refunds.values()].reduce((sum, minor) => sum + minor, 0),
      confirmed ? minorOf(confirmed.amount) : Infinity,
    );
  const isAllRefunded = (): boolean => status === 'confirmed' && sumOfRefunds() > 0 && sumOfRefunds() >= received();
  // Surplus money never paid the order.
  const own = events
    .filter(({ data }) => !('surplus' in data && data.surplus) && (data.currency ?? currency) === currency)
    .toSorted((a, b) => a.sequence - b.sequence);
  for (const { type, sequence, data } of own) {
    const paysInvoice = type === 'payment.confirmed' && confirmed !== undefined;
    hasOwnChanges ||= paysInvoice || type === 'payment.voided' || type === 'payment.refunded' || type === 'payment.disputed';
    if (type === 'payment.refund-failed') {
      hasOwnChanges = true;
      itemRefunds.delete(data.refundId);
    }
    const isSettled = type === 'payment.refunded' || (type === 'payment.refund-failed' && data.discarded);
    if (isSettled && data.reason?.startsWith('items_')) {
      const minor = type === 'payment.refunded' ? minorOf(data.amount) : 0;
      itemRefunds.set(data.refundId, { reason: data.reason, number: data.number, minor });
    }
    if (type === 'payment.confirmed') {
      [status, confirmed, withdrawn] = ['confirmed', data, false];
      if (data.decision.policy === 'credit-limit') approval = data;
    } else if (type === 'payment.confirmation-withdrawn') {
      [status, confirmed, withdrawn] = [data.onCredit ? 'confirmed' : 'pending', approval, true];
      hasOwnChanges = true;
    } else if (type === 'payment.declined') status = 'declined';
    else if (type === 'payment.voided') status = 'voided';
    else if (type === 'payment.refunded') refunds.set(data.refundId, minorOf(data.amount));
    else if (type === 'payment.refund-failed') refunds.delete(data.refundId);
    else if (type === 'payment.disputed') openDisputes.add(data.disputeId);
    else if (type === 'payment.dispute-closed') {
      openDisputes.delete(data.disputeId);
      if (data.returned === data.amount) refunds.delete(data.disputeId);
      if (data.outcome === 'lost') lostDisputes.push({ disputeId: data.disputeId, paymentVersion: sequence });
      else if (refunds.has(data.disputeId)) {
        // A win after a loss brings the money back, but the status does not change back.
        if (isAllRefunded()) status = 'refunded';
        refunds.delete(data.disputeId);
      }
    }
  }
  const refunded = sumOfRefunds();
  const ledger = sumMoneyOut(own, minorOf);
  const onCredit = confirmed?.decision.policy === 'credit-limit';
  const ifMoved = (minor: number): string => formatMoney({ minor: onCredit ? 0 : minor, currency });
  return {
    status: isAllRefunded() ? 'refunded' : status,
    refunded: formatMoney({ minor: refunded, currency }),
    ...(onCredit && { onCredit }),
    ...(openDisputes.size > 0 && { disputed: true }),
    ...(withdrawn && { withdrawn }),
    ...(ledger.chargebacks > 0 && { ledger: { refunds: ifMoved(ledger.refunds), chargebacks: ifMoved(ledger.chargebacks) } }),
    moved: { received: ifMoved(received()), refunded: ifMoved(refunded) },
    reference: confirmed?.reference ?? null,
    lostDisputes,
    ...(itemRefunds.size > 0 && { itemRefunds: [...itemRefunds.values()] }),
    ...(lostDisputes.some(({ disputeId }) => refunds.has(disputeId)) && { hasLoss: true }),
    hasOwnChanges,
  };
};

/** The money that has left, in minor units, by the rules of the ledger: a chargeback counts in full, and as soon as the bank takes it. */
const sumMoneyOut = (
  events: readonly PaymentEvent[],
  minorOf: (amount?: string) => number,
): { readonly refunds: number; readonly chargebacks: number } => {
  const refunds = new Map<string, number>();
  const chargebacks = new Map<string, number>();
  for (const { type, data } of events) {
    if (type === 'payment.refunded' && data.reason !== 'dispute_lost') refunds.set(data.refundId, minorOf(data.amount));
    if (type === 'payment.refund-failed') refunds.delete(data.refundId);
    if (type === 'payment.disputed' && (data.withdrawn || data.returned !== undefined))
      chargebacks.set(data.disputeId, minorOf(data.amount) - minorOf(data.returned));
    if (type === 'payment.dispute-closed')
      chargebacks.set(data.disputeId, data.outcome === 'lost' ? minorOf(data.amount) - minorOf(data.returned) : 0);
  }
  const total = (amounts: ReadonlyMap<string, number>): number => [...amounts.values()].reduce((sum, minor) => sum + minor, 0);
  return { refunds: total(refunds), chargebacks: total(chargebacks) };
};
