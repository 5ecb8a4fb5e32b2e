import {
  manualRefund,
  type PaymentAttempt,
  type PaymentMode,
  type PaymentStatus,
  type Refund,
  orderNumberOf,
} from '@ordermill/contracts';
import { addMoney, DomainError, formatMoney, type Money, parseMoney, subtractMoney } from '@ordermill/kernel';
import {
  type DisputeHistory,
  type StoredDispute,
  withClosedCase,
  withClosedDispute,
  withDisplaced,
  withOpenDispute,
  withOwedPaid,
} from './disputes.js';
import type { OrderLabel, PaymentEvent } from './events.js';

export type { PaymentEvent };

/** What a customer pays for an order: its amount less the discount. */
export interface Charge {
  readonly userId: string;
  readonly amount: string;
  readonly currency: string;
}

export const chargeFor = ({ userId, amount, currency, discount }: Charge & { readonly discount: string }): Charge => ({
  userId,
  currency,
  amount: formatMoney(subtractMoney(parseMoney(amount, currency), parseMoney(discount, currency))),
});

export const isFree = ({ amount, currency }: Charge): boolean => parseMoney(amount, currency).minor === 0;

export interface Payment extends Charge {
  readonly orderId: string;
  readonly status: PaymentStatus;
  readonly reason: string | null;
  readonly policy: string | null;
  readonly attempts: readonly PaymentAttempt[];
  readonly refunds: readonly Refund[];
  readonly disputes?: readonly StoredDispute[];
  /** The part of the amount that was too small to charge, or that was taken off an invoice. */
  readonly waived?: string | null;
  readonly createdAt: string;
  readonly updatedAt: string;
  readonly version: number;
}

/** A payment with the properties that only decisions need. */
export interface StoredPayment extends Payment, DisputeHistory {
  readonly paymentMode: PaymentMode;
  /** When the payment expires if the customer does not pay; null if a policy decides. */
  readonly expiresAt: string | null;
  /** The gateway's id of the captured charge. */
  readonly reference: string | null;
  /** The reference that an admin gave for money received outside the gateway. The gateway does not know it. */
  readonly receipt: string | null;
  /** The refunds that were requested and not paid in another way, by id, and how often the gateway refused each. */
  readonly refusals: Readonly<Record<string, number>>;
  /** Whether the amount is the rest after a voucher. */
  readonly isDiscounted?: boolean;
  /** Of the customer, for the gateway. */
  readonly email?: string;
  /** What the gateway was told with the newest attempt. */
  readonly attemptLabel?: OrderLabel | undefined;
  /** Whether all money must go back: the order was cancelled, or a full refund was announced. */
  readonly owesAll?: boolean;
  /** The payment page that may be open. */
  readonly checkout?: Checkout | null;
  /** How many payment pages were requested. */
  readonly checkouts?: number;
  /** Money that did not pay the order: a second payment, or a wrong amount. */
  readonly surpluses?: readonly Capture[];
  /** The cancellations and returns that have asked for their refund. */
  readonly claims?: readonly { readonly reason: string; readonly number: number; readonly amount: string }[];
}

/** Money that the gateway has received. */
export interface Capture {
  /** The gateway's id of the charge. */
  readonly reference: string;
  readonly amount: string;
  readonly currency: string;
}

/** A payment page at the gateway. It is stored before the gateway is called, so that a repeated call is identical. */
export interface Checkout {
  readonly checkoutId: string;
  readonly returnUrl: string;
  readonly startedAt: string;
  readonly expiresAt: string;
  readonly label?: OrderLabel;
  /** Null until the gateway has answered. */
  readonly page: { readonly pageId: string; readonly url: string } | null;
}

export const paymentNotFound = (): DomainError =>
  new DomainError('not-found', 'payment_not_found', 'There is no payment for this order.');

export const conflict = (code: string, message: string): DomainError => new DomainError('conflict', code, message);

/** The attempt whose outcome is not known yet. */
export const openAttempt = (payment: StoredPayment): PaymentAttempt | undefined =>
  payment.attempts.find(({ status }) => status === 'processing');

export const labelOf = ({ orderId, email }: StoredPayment): OrderLabel => ({
  orderNumber: orderNumberOf(orderId),
  ...(email !== undefined && { email }),
});

/** Undefined until the service receives the order or its cancellation. */
export type PaymentState = StoredPayment | undefined;

/** `id` is the id of the order. */
export const evolve = (payment: PaymentState, event: PaymentEvent, id: string): PaymentState => {
  const before = payment ?? newPayment(event, id);
  return before && { ...before, ...changeBy(event, before), updatedAt: event.time, version: before.version + 1 };
};

/** The first event is `payment.requested`, or `payment.voided` if the order was cancelled before it arrived. */
const newPayment = (event: PaymentEvent, orderId: string): PaymentState => {
  if (event.type !== 'payment.requested' && event.type !== 'payment.voided') return undefined;
  const { userId, amount, currency } = event.data;
  return {
    orderId,
    userId,
    amount,
    currency,
    status: 'pending',
    reason: null,
    policy: null,
    attempts: [],
    refunds: [],
    disputes: [],
    ...(event.type === 'payment.requested'
      ? { paymentMode: event.data.paymentMode, expiresAt: event.data.expiresAt }
      : { paymentMode: 'auto', expiresAt: null }),
    reference: null,
    receipt: null,
    refusals: {},
    createdAt: event.time,
    updatedAt: event.time,
    version: 0,
  };
};

const changeBy = (event: PaymentEvent, before: StoredPayment): Partial<StoredPayment> => {
  const { attempts, refunds, refusals, surpluses = [], checkout, checkouts = 0 } = before;
  switch (event.type) {
    case 'payment.requested': {
      const { discount, email } = event.data;
      return { ...(discount !== undefined && { isDiscounted: true }), ...(email !== undefined && { email }) };
    }
    case 'payment.checkout-requested':
      return { checkout: { ...event.data, startedAt: event.time, page: null }, checkouts: checkouts + 1 };
    case 'payment.checkout-opened':
      return checkout ? { checkout: { ...checkout, page: event.data } } : {};
    case 'payment.checkout-closed':
      return { checkout: null };
    case 'payment.attempted': {
      const { attemptId: id, card, label } = event.data;
      const attempt: PaymentAttempt = {
        id,
        number: attempts.length + 1,
        status: 'processing',
        reason: null,
        card,
        createdAt: event.time,
      };
      return { attempts: [...attempts, attempt], attemptLabel: label };
    }
    case 'payment.attempt-failed': {
      const { attemptId, code: reason } = event.data;
      const settled = settle(attempts, attemptId, 'declined', reason);
      return before.status === 'pending' ? { reason, attempts: settled } : { attempts: settled };
    }
    case 'payment.confirmed': {
      const { decision, attemptId, reference, waived } = event.data;
      const { policy, reason } = decision;
      if (attemptId === null)
        return {
          status: 'confirmed',
          policy,
          reason,
          receipt: reference,
          ...(waived !== undefined && { waived }),
          attempts: [...attempts, decidedAttempt(event, before)],
        };
      const settled = attempts.some(({ id }) => id === attemptId)
        ? settle(attempts, attemptId, 'succeeded', reason)
        : [...attempts, decidedAttempt(event, before)];
      return { status: 'confirmed', policy, reason, reference, attempts: settled, ...(waived !== undefined && { waived }) };
    }
    case 'payment.surplus-received': {
      const { attemptId, ...capture } = event.data;
      return { surpluses: [...surpluses, capture], attempts: settle(attempts, attemptId, 'succeeded', 'the card was charged') };
    }
    case 'payment.declined': {
      const { policy, reason } = event.data.decision;
      return { status: 'declined', policy, reason, attempts: [...attempts, decidedAttempt(event, before)] };
    }
    case 'payment.refund-requested': {
      const { refundId: id, manual, ...request } = event.data;
      const state = manual ? ({ status: 'failed', failureReason: manualRefund } as const) : ({ status: 'pending' } as const);
      const refund: Refund = { id, ...request, ...state, createdAt: event.time };
      return {
        ...withNewRefund(before, refund),
        refusals: { ...refusals, [id]: 0 },
        ...(refund.reason === 'order_cancelled' && { owesAll: true, isCancelled: true }),
      };
    }
    case 'payment.refund-claimed': {
      const { covered = 0, ...claim } = event.data;
      const left = leftOf(before);
      const unpaid = Math.max(0, parseMoney(claim.amount, left.currency).minor - left.minor);
      return {
        claims: [...(before.claims ?? []), claim],
        ...withDisplaced(before, unpaid + parseMoney(covered, left.currency).minor, left),
      };
    }
    case 'payment.refund-pending': {
      const { refundId, refusals: count = refusals[refundId] ?? 0 } = event.data;
      return { refunds: withStatus(refunds, refundId, { status: 'pending' }), refusals: { ...refusals, [refundId]: count } };
    }
    case 'payment.refund-failed': {
      const { refundId, code: failureReason } = event.data;
      return {
        ...withRefunds(before, withStatus(refunds, refundId, { status: 'failed', failureReason })),
        refusals: { ...refusals, [refundId]: (refusals[refundId] ?? 0) + 1 },
      };
    }
    case 'payment.refund-resized': {
      const { refundId, amount } = event.data;
      const resized = refunds.map((refund) => (refund.id === refundId ? { ...refund, amount } : refund));
      const refund = refunds.find(({ id, surplus }) => id === refundId && !surplus);
      // An admin who discards a refund no longer wants to pay it.
      const isDisplaced = refund && refund.reason !== 'dispute_lost' && event.actor === 'payment';
      const { currency } = before;
      const rest = resized.filter((each) => Number(each.amount) > 0);
      const less = isDisplaced ? parseMoney(refund.amount, currency).minor - parseMoney(amount, currency).minor : 0;
      return { ...withRefunds(before, rest), ...withDisplaced(before, less, leftOf({ ...before, refunds: rest })) };
    }
    case 'payment.refund-paid-elsewhere': {
      const { [event.data.refundId]: _paid, ...others } = refusals;
      return { refusals: others };
    }
    case 'payment.refunded': {
      const { refundId: id, amount, reason } = event.data;
      const all: readonly Refund[] = refunds.some((refund) => refund.id === id)
        ? withStatus(refunds, id, { status: 'succeeded' })
        : [...refunds, { id, amount, status: 'succeeded', reason, createdAt: event.time }];
      return withRefunds(before, all, reason);
    }
    case 'payment.reversed':
      return { owesAll: true };
    case 'payment.disputed':
      return withOpenDispute(before, event.data, event.time);
    case 'payment.dispute-closed':
      return withClosedDispute(before, event.data, leftOf(before));
    case 'payment.case-closed':
      return withClosedCase(before, event.data.disputeId);
    case 'payment.voided':
      return { status: 'voided', reason: event.data.reason };
  }
};

/** An attempt without a card: a policy decided, an admin received the money, or the customer used a payment page. */
const decidedAttempt = (
  { type, time, data }: Extract<PaymentEvent, { type: 'payment.confirmed' | 'payment.declined' }>,
  { attempts }: StoredPayment,
): PaymentAttempt => ({
  id: 'attemptId' in data ? data.attemptId : null,
  number: attempts.length + 1,
  status: type === 'payment.confirmed' ? 'succeeded' : 'declined',
  reason: data.decision.reason,
  card: null,
  createdAt: time,
});

const settle = (
  attempts: readonly PaymentAttempt[],
  attemptId: string,
  status: PaymentAttempt['status'],
  reason: string,
): readonly PaymentAttempt[] => attempts.map((attempt) => (attempt.id === attemptId ? { ...attempt, status, reason } : attempt));

const withStatus = (
  refunds: readonly Refund[],
  refundId: string,
  change: Pick<Refund, 'status' | 'failureReason'>,
): readonly Refund[] =>
  refunds.map((refund) => {
    const { failureReason: _earlier, ...rest } = refund;
    return refund.id === refundId ? { ...rest, ...change } : refund;
  });

/** Whether a refund is for cancelled items or for a return. */
export const isForItems = ({ reason }: Pick<Refund, 'reason'>): boolean =>
  reason === 'items_cancelled' || reason === 'items_returned';

/** After a late win, a new refund pays what the customer is owed, unless it is for further items. */
const withNewRefund = (before: StoredPayment, refund: Refund): Partial<StoredPayment> => {
  const refunds = [...before.refunds, refund];
  if (refund.surplus) return { refunds };
  const paid = isForItems(refund) ? 0 : parseMoney(refund.amount, before.currency).minor;
  return { refunds, ...withOwedPaid(before, paid, leftOf({ ...before, refunds })) };
};

/** A payment is `refunded` while refunds of all received money have succeeded. */
const withRefunds = (before: StoredPayment, refunds: readonly Refund[], reason = before.reason): Partial<StoredPayment> => {
  const { currency } = before;
  const succeeded = refunds.filter(({ status, surplus }) => status === 'succeeded' && !surplus);
  const isAll = !isAllWaived(before) && sumOf(succeeded, currency).minor >= receivedOf(before).minor;
  if (before.staysRefunded || isAll === (before.status === 'refunded')) return { refunds };
  return isAll ? { refunds, status: 'refunded', reason } : { refunds, status: 'confirmed' };
};

/** The payment after events that are not stored yet. */
export const after = (payment: StoredPayment, events: readonly PaymentEvent[]): StoredPayment =>
  events.reduce((state, event) => evolve(state, event, state.orderId) ?? state, payment);

export const isDisputed = ({ disputes = [] }: Payment): boolean => disputes.some(({ status }) => status === 'open');

/** Whether an open dispute keeps refunds from being sent. An inquiry does not. */
export const hasChargeback = ({ disputes = [] }: Payment): boolean =>
  disputes.some(({ status, refundable }) => status === 'open' && !refundable);

/** All money that the gateway has received for the order. */
export const capturesOf = ({ reference, amount, currency, surpluses = [] }: StoredPayment): readonly Capture[] =>
  reference === null ? surpluses : [{ reference, amount, currency }, ...surpluses];

/** Whether an order was confirmed before it was paid. */
export const isOnCredit = ({ status, policy }: StoredPayment): boolean => status === 'confirmed' && policy === 'credit-limit';

/** The received money that no refund covers. Failed refunds count, because the customer is still owed them. */
export const leftOf = (payment: StoredPayment): Money => {
  const own = payment.refunds.filter(({ surplus }) => !surplus);
  return subtractMoney(receivedOf(payment), sumOf(own, payment.currency));
};

const receivedOf = ({ amount, waived, currency }: StoredPayment): Money =>
  subtractMoney(parseMoney(amount, currency), parseMoney(waived ?? 0, currency));

export const isAllWaived = (payment: StoredPayment): boolean => Boolean(payment.waived) && receivedOf(payment).minor === 0;

export const sumOf = (refunds: readonly Pick<Refund, 'amount'>[], currency: string): Money =>
  refunds.reduce<Money>((sum, { amount }) => addMoney(sum, parseMoney(amount, currency)), { minor: 0, currency });
