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
  [Type in SummarizedType]: {
    readonly type: Type;
    readonly sequence: number;
    readonly time?: string;
    readonly data: EventData<Type>;
  };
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
  /** True while `refunded` includes a lost dispute that the customer has not repaid. */
  readonly hasLoss?: true;
  /** When `repaid` was recorded. */
  readonly repaidAt?: string;
  /** Whether the payment has changed in a way that does not change the version of the order. */
  readonly hasOwnChanges: boolean;
}

/** The events may have arrived in any order. Undefined without events. */
export const summarizePayment = (events: readonly PaymentEvent[], currency: string): PaymentSummary | undefined => {
  if (events.length === 0) return undefined;
  const payment = events
    .filter((event) => isOrdersMoney(event, currency))
    .toSorted((a, b) => a.sequence - b.sequence)
    .reduce(evolve, newPayment(currency));
  return toSummary(payment);
};

/** Surplus money never paid the order. */
const isOrdersMoney = ({ data }: PaymentEvent, currency: string): boolean =>
  !('surplus' in data && data.surplus) && (data.currency ?? currency) === currency;

/** In minor units, by the id of a refund or dispute. */
type Amounts = ReadonlyMap<string, number>;

interface Payment extends Pick<PaymentSummary, 'status' | 'lostDisputes' | 'hasOwnChanges'> {
  readonly currency: string;
  readonly confirmation?: EventData<'payment.confirmed'> | undefined;
  /** It counts again if the payment of the invoice is withdrawn. */
  readonly creditApproval?: EventData<'payment.confirmed'>;
  readonly isWithdrawn: boolean;
  /** What the customer has paid again, and the disputes that were lost by then. */
  readonly repayment?:
    | { readonly minor: number; readonly time: string | undefined; readonly disputeIds: readonly string[] }
    | undefined;
  /** The paid refunds, and the losses of disputes. A loss has the id of its dispute. */
  readonly refundsAndLosses: Amounts;
  readonly refunds: Amounts;
  /** As the ledger counts them: unlike a loss, a chargeback counts in full, and as soon as the bank takes it. */
  readonly chargebacks: Amounts;
  readonly itemRefunds: ReadonlyMap<string, ItemRefund>;
  readonly openDisputes: readonly string[];
}

const newPayment = (currency: string): Payment => ({
  currency,
  status: 'pending',
  isWithdrawn: false,
  refundsAndLosses: new Map(),
  refunds: new Map(),
  chargebacks: new Map(),
  itemRefunds: new Map(),
  openDisputes: [],
  lostDisputes: [],
  hasOwnChanges: false,
});

const evolve = (payment: Payment, { type, sequence, time, data }: PaymentEvent): Payment => {
  switch (type) {
    case 'payment.requested':
      return payment;
    case 'payment.confirmed':
      return data.repayment ? repay(payment, data, time) : confirm(payment, data);
    case 'payment.confirmation-withdrawn': {
      if (data.repayment) return { ...payment, repayment: undefined };
      const status = data.onCredit ? 'confirmed' : 'pending';
      return { ...payment, status, confirmation: payment.creditApproval, isWithdrawn: true, hasOwnChanges: true };
    }
    case 'payment.declined':
      return { ...payment, status: 'declined' };
    case 'payment.voided':
      return { ...payment, status: 'voided', hasOwnChanges: true };
    case 'payment.refunded':
      return dropReplacedLosses(payRefund(payment, data));
    case 'payment.refund-failed':
      return stopRefund(payment, data);
    case 'payment.disputed':
      return openDispute(payment, data);
    case 'payment.dispute-closed': {
      const closed = closeDispute(payment, data);
      return data.outcome === 'lost' ? loseDispute(closed, data, sequence) : winDispute(closed, data);
    }
  }
};

const confirm = (payment: Payment, confirmation: EventData<'payment.confirmed'>): Payment => ({
  ...payment,
  status: 'confirmed',
  confirmation,
  ...(isOnCredit(confirmation) && { creditApproval: confirmation }),
  isWithdrawn: false,
  // A second confirmation pays the invoice of an order that is confirmed already.
  hasOwnChanges: payment.hasOwnChanges || payment.confirmation !== undefined,
});

const repay = (payment: Payment, { amount }: EventData<'payment.confirmed'>, time: string | undefined): Payment => ({
  ...payment,
  status: 'confirmed',
  repayment: { minor: minorOf(payment, amount), time, disputeIds: payment.lostDisputes.map(({ disputeId }) => disputeId) },
  hasOwnChanges: true,
});

const payRefund = (payment: Payment, { refundId, amount, reason, number }: EventData<'payment.refunded'>): Payment => {
  const minor = minorOf(payment, amount);
  return {
    ...payment,
    refundsAndLosses: withEntry(payment.refundsAndLosses, refundId, minor),
    ...(reason !== 'dispute_lost' && { refunds: withEntry(payment.refunds, refundId, minor) }),
    ...(isForItems(reason) && { itemRefunds: withEntry(payment.itemRefunds, refundId, { reason, number, minor }) }),
    hasOwnChanges: true,
  };
};

/**
 * A loss is at most what refunds leave of the payment: of 100.00, a refund of 30.00 leaves a loss of 70.00. `payment.refunded` announces such a
 * smaller loss, but no event announces a loss of zero, so the losses are dropped here once refunds have taken the whole payment.
 */
const dropReplacedLosses = (payment: Payment): Payment =>
  payment.confirmation && sum(payment.refunds) >= receivedOf(payment)
    ? { ...payment, refundsAndLosses: payment.refunds }
    : payment;

/** A bank can also reject a refund that was paid. */
const stopRefund = (payment: Payment, { refundId, reason, number, discarded }: EventData<'payment.refund-failed'>): Payment => {
  const others = without(payment.itemRefunds, refundId);
  return {
    ...payment,
    refundsAndLosses: without(payment.refundsAndLosses, refundId),
    refunds: without(payment.refunds, refundId),
    itemRefunds: discarded && isForItems(reason) ? withEntry(others, refundId, { reason, number, minor: 0 }) : others,
    hasOwnChanges: true,
  };
};

const openDispute = (payment: Payment, dispute: EventData<'payment.disputed'>): Payment => {
  const opened = { ...payment, openDisputes: [...payment.openDisputes, dispute.disputeId], hasOwnChanges: true };
  const isMoneyTaken = dispute.withdrawn === true || dispute.returned !== undefined;
  return isMoneyTaken ? chargeBack(opened, dispute) : opened;
};

type Dispute = EventData<'payment.disputed' | 'payment.dispute-closed'>;

/** If the bank returns a part of a loss, `payment.refunded` states the rest. If it returns everything, only this event says so. */
const closeDispute = (payment: Payment, { disputeId, amount, returned }: Dispute): Payment => ({
  ...payment,
  openDisputes: payment.openDisputes.filter((id) => id !== disputeId),
  ...(returned === amount && { refundsAndLosses: without(payment.refundsAndLosses, disputeId) }),
});

const loseDispute = (payment: Payment, dispute: Dispute, paymentVersion: number): Payment => ({
  ...chargeBack(payment, dispute),
  lostDisputes: [...payment.lostDisputes, { disputeId: dispute.disputeId, paymentVersion }],
});

/** A win after a loss brings the money back, but the status `refunded` does not change back. */
const winDispute = (payment: Payment, { disputeId }: Dispute): Payment => ({
  ...payment,
  ...(payment.refundsAndLosses.has(disputeId) && { status: statusOf(payment) }),
  refundsAndLosses: without(payment.refundsAndLosses, disputeId),
  chargebacks: without(payment.chargebacks, disputeId),
});

const chargeBack = (payment: Payment, { disputeId, amount, returned }: Dispute): Payment => ({
  ...payment,
  chargebacks: withEntry(payment.chargebacks, disputeId, minorOf(payment, amount) - minorOf(payment, returned)),
});

const toSummary = (payment: Payment): PaymentSummary => {
  const { currency, confirmation, refunds, chargebacks, itemRefunds, lostDisputes } = payment;
  const onCredit = isOnCredit(confirmation);
  const unrepaid = lostDisputes.filter(({ disputeId }) => !payment.repayment?.disputeIds.includes(disputeId));
  const ifMoved = (minor: number): string => formatMoney({ minor: onCredit ? 0 : minor, currency });
  return {
    status: statusOf(payment),
    refunded: formatMoney({ minor: refundedOf(payment), currency }),
    ...(onCredit && { onCredit }),
    ...(payment.openDisputes.length > 0 && { disputed: true }),
    ...(payment.isWithdrawn && { withdrawn: true }),
    ...(sum(chargebacks) > 0 && { ledger: { refunds: ifMoved(sum(refunds)), chargebacks: ifMoved(sum(chargebacks)) } }),
    ...(payment.repayment && { repaid: ifMoved(payment.repayment.minor) }),
    ...(payment.repayment?.time && { repaidAt: payment.repayment.time }),
    moved: { received: ifMoved(receivedOf(payment)), refunded: ifMoved(refundedOf(payment)) },
    reference: confirmation?.reference ?? null,
    lostDisputes,
    ...(itemRefunds.size > 0 && { itemRefunds: [...itemRefunds.values()] }),
    ...(unrepaid.some(({ disputeId }) => payment.refundsAndLosses.has(disputeId)) && { hasLoss: true }),
    hasOwnChanges: payment.hasOwnChanges,
  };
};

/** A confirmed payment counts as `refunded` while all its money is back with the customer. */
const statusOf = (payment: Payment): OrderPayment['status'] => {
  const refunded = refundedOf(payment);
  return payment.status === 'confirmed' && refunded > 0 && refunded >= receivedOf(payment) ? 'refunded' : payment.status;
};

const receivedOf = (payment: Payment): number =>
  minorOf(payment, payment.confirmation?.amount) -
  minorOf(payment, payment.confirmation?.waived) +
  (payment.repayment?.minor ?? 0);

/** A lost dispute counts only up to the payment, also if a refund succeeds after it. */
const refundedOf = (payment: Payment): number => {
  const { confirmation, repayment, refunds, refundsAndLosses, chargebacks, lostDisputes } = payment;
  if (!repayment) return Math.min(sum(refundsAndLosses), confirmation ? minorOf(payment, confirmation.amount) : Infinity);
  // A repayment also makes up for what the bank took beyond the first payment.
  const lost = [...chargebacks].filter(([id]) => lostDisputes.some(({ disputeId }) => disputeId === id));
  return Math.min(sum(refunds) + sum(new Map(lost)), receivedOf(payment));
};

const isOnCredit = (confirmation: Payment['confirmation']): boolean => confirmation?.decision.policy === 'credit-limit';

const isForItems = (reason: string | undefined): reason is `items_${string}` => reason?.startsWith('items_') ?? false;

/** Unlike `parseMoney`, it never throws: one odd event must not break every list that has its order. */
const minorOf = ({ currency }: Payment, amount = '0'): number => Math.round(Number(amount) * 10 ** decimalsOf(currency));

const sum = (amounts: Amounts): number => [...amounts.values()].reduce((total, minor) => total + minor, 0);

const withEntry = <Value>(map: ReadonlyMap<string, Value>, id: string, value: Value): ReadonlyMap<string, Value> =>
  new Map(map).set(id, value);

const without = <Value>(map: ReadonlyMap<string, Value>, id: string): ReadonlyMap<string, Value> =>
  new Map([...map].filter(([key]) => key !== id));
