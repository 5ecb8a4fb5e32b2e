// The state of a payment, and the questions that decisions ask about it. `evolve.ts` builds it from events.
import {
  type Dispute,
  type PaymentAttempt,
  type PaymentMode,
  type PaymentStatus,
  type Refund,
  orderNumberOf,
} from '@ordermill/contracts';
import { addMoney, DomainError, formatMoney, type Money, parseMoney, subtractMoney } from '@ordermill/kernel';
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

/** A page, a charge or something that belongs to a charge. */
export interface AtProvider {
  /** The name of its payment provider. It is absent if the shop had no list of providers at the time. */
  readonly provider?: string;
}

/** The provider as a property to spread, so that an event without a provider has no such key. */
export const onlyProvider = ({ provider }: { readonly provider?: string | null | undefined }): AtProvider =>
  typeof provider === 'string' ? { provider } : {};

export interface Payment extends Charge, AtProvider {
  readonly orderId: string;
  readonly status: PaymentStatus;
  readonly reason: string | null;
  readonly policy: string | null;
  /** Only the attempt that paid the order has a provider. */
  readonly attempts: readonly (PaymentAttempt & AtProvider)[];
  readonly refunds: readonly Refund[];
  readonly disputes?: readonly StoredDispute[];
  /** The part of the amount that was too small to charge, or that was taken off an invoice. */
  readonly waived?: string | null;
  /** Set from the withdrawal of a recorded payment until the order is paid. */
  readonly withdrawal?: Withdrawal | null;
  readonly createdAt: string;
  readonly updatedAt: string;
  readonly version: number;
}

interface Withdrawal {
  readonly amount: string;
  readonly createdAt: string;
  /** Absent unless goods had left. */
  readonly case?: 'open' | 'closed';
}

/** A payment with the properties that only decisions need. */
export interface StoredPayment extends Payment, DisputeHistory {
  readonly paymentMode: PaymentMode;
  /** When the payment expires if the customer does not pay; null if a policy decides, and after a withdrawal. */
  readonly expiresAt: string | null;
  /** The gateway's id of the captured charge. */
  readonly reference: string | null;
  /** The reference that an admin gave for money received outside the gateway. The gateway does not know it. */
  readonly receipt: string | null;
  /** How much arrived with that reference. */
  readonly receiptAmount?: string;
  /** The refunds that were requested and not paid in another way, by id, and how often the gateway refused each. */
  readonly refusals: Readonly<Record<string, number>>;
  /** For each refund that was made at the gateway and that an admin has repeated, by its id: the id under which we request it. */
  readonly requestIds?: Readonly<Record<string, string>>;
  /** Whether the amount is the rest after a voucher. */
  readonly isDiscounted?: boolean;
  /** Of the customer, for the gateway. */
  readonly email?: string | undefined;
  /** The version of the order at the newest correction of `email`. */
  readonly emailVersion?: number;
  /** What the gateway was told with the newest attempt. */
  readonly attemptLabel?: OrderLabel | undefined;
  /** The provider to which the newest attempt went. */
  readonly attemptProvider?: string | undefined;
  /** Whether all money must go back: the order was cancelled, or a full refund was announced. */
  readonly owesAll?: boolean;
  /** The payment page that may be open. */
  readonly checkout?: Checkout | null;
  /** How many payment pages were requested. */
  readonly checkouts?: number;
  /** The provider of each of those pages, by the id of its checkout. */
  readonly pageProviders?: Readonly<Record<string, AtProvider>>;
  /** The pages that the customer has left for another provider, and that may still be paid. */
  readonly leftPages?: readonly OpenedCheckout[];
  /** Money at the gateway that did not pay the order: a second payment, or a wrong amount. */
  readonly surpluses?: readonly StoredCapture[];
  /** The ids of the disputes over such money. */
  readonly surplusDisputes?: readonly string[];
  /** The refunds of surpluses that an admin recorded, by id. The gateway knows nothing of that money. */
  readonly manualSurpluses?: Readonly<Record<string, 'recorded' | 'withdrawn'>>;
  /** The references of the receipts that admins have withdrawn. */
  readonly withdrawnReceipts?: readonly string[];
  /** The cancellations and returns that have asked for their refund. */
  readonly claims?: readonly Claim[];
}

interface Claim {
  readonly reason: string;
  readonly number: number;
  readonly amount: string;
  /** Whether it arrived while the payment was withdrawn, so that there was no money to refund. */
  readonly awaitsMoney?: boolean;
}

export interface StoredDispute extends Dispute {
  /** Whether the gateway has taken the money, if that was recorded. */
  readonly withdrawn?: boolean;
  /** What the customer is still owed since this dispute was won, or partly won, after a loss. While it is set, the dispute is a case. */
  readonly owed?: string;
  /** What the ledger has as returned while the dispute is open. Refunds and cases follow only `returned`, which is set when it ends. */
  readonly returnedWhileOpen?: string;
  /** What had been refunded of the same charge when the dispute was first lost, if that was recorded. */
  readonly refundedBefore?: string;
  /** The status that the dispute had when an admin closed its case. */
  readonly caseClosedAs?: Dispute['status'];
}

/** What a payment remembers in case a lost dispute is won later. Only `disputes.ts` reads it, and its example explains it. */
interface DisputeHistory {
  /** In minor units: how much of the refunds that the customer was due a chargeback has replaced. */
  readonly displaced?: number;
  /** The newest dispute that was won after its loss, and how much of its money, in minor units, the customer has no claim to so far. */
  readonly lateWin?: { readonly disputeId: string; readonly unclaimed: number };
  /** Whether the order is known to be cancelled. */
  readonly isCancelled?: boolean;
  /** Only `legacy-disputes.ts` sets and reads it. */
  readonly mayLackGoods?: boolean;
  /** Whether the status was `refunded` when a late win brought money back. */
  readonly staysRefunded?: boolean;
}

/** Money that the gateway has received. */
export interface Capture {
  /** The gateway's id of the charge. */
  readonly reference: string;
  readonly amount: string;
  readonly currency: string;
}

export type StoredCapture = Capture & AtProvider;

/** A payment page at the gateway. It is stored before the gateway is called, so that a repeated call is identical. */
export interface Checkout extends AtProvider {
  readonly checkoutId: string;
  readonly returnUrl: string;
  readonly startedAt: string;
  readonly expiresAt: string;
  readonly label?: OrderLabel;
  /** Null until the gateway has answered. */
  readonly page: { readonly pageId: string; readonly url: string } | null;
}

export type OpenedCheckout = Checkout & { readonly page: NonNullable<Checkout['page']> };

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

/** Reasons of failed refunds that have a meaning here. */
export const failures = {
  /** The refund goes on after the dispute. */
  disputed: 'charge_disputed',
  /** The gateway may still pay the refund. */
  unknown: 'outcome_unknown',
  /** Other money went back first, which may have been meant to replace this refund. */
  reduced: 'amount_reduced',
  /** A dispute was lost while the refund waited, and may have paid for the same thing. */
  chargedBack: 'charged_back',
  /** A refund left the gateway's report before it was paid. Some gateways delete a refund that is cancelled. */
  notReported: 'not_reported',
  /** The shop no longer has the provider that took the money. */
  providerGone: 'provider_gone',
} as const;

const uncertainFailures: ReadonlySet<unknown> = new Set([failures.unknown, failures.notReported, failures.providerGone]);

/** Whether a refund is pending, or has stopped although its provider may still pay it. */
export const mayStillBePaid = ({ status, failureReason }: Refund): boolean =>
  status === 'pending' || uncertainFailures.has(failureReason);

/** Undefined until the service receives the order or its cancellation. */
export type PaymentState = StoredPayment | undefined;

/** Whether a refund is for cancelled items or for a return. */
export const isForItems = ({ reason }: Pick<Refund, 'reason'>): boolean =>
  reason === 'items_cancelled' || reason === 'items_returned';

/** Whether a refund was made at the gateway, and so has the gateway's id. */
export const isForeign = ({ reason }: Pick<Refund, 'reason'>): boolean =>
  reason === 'refunded_at_gateway' || reason === 'dispute_lost';

/**
 * The id under which a refund is requested from the gateway. Undefined for a refund that Ordermill knows only from the gateway's report,
 * because the gateway would take a request for it as a request for a further refund.
 */
export const requestIdOf = ({ requestIds = {} }: StoredPayment, refund: Refund): string | undefined => {
  if (!isForeign(refund)) return refund.id;
  return Object.hasOwn(requestIds, refund.id) ? requestIds[refund.id] : undefined;
};

export const isDisputed = ({ disputes = [] }: Payment): boolean => disputes.some(({ status }) => status === 'open');

/** Whether an open dispute keeps refunds from being sent. An inquiry does not. */
export const hasChargeback = ({ disputes = [] }: Payment): boolean =>
  disputes.some(({ status, refundable }) => status === 'open' && !refundable);

/** All money that the gateway has received for the order. */
export const capturesOf = (payment: StoredPayment): readonly StoredCapture[] => {
  const { reference, amount, currency, surpluses = [] } = payment;
  return reference === null ? surpluses : [{ reference, amount, currency, ...onlyProvider(payment) }, ...surpluses];
};

type ChargeId = AtProvider & { readonly reference: string | null };

/** Two providers may give the same reference to their charges. */
export const isSameCharge = (one: ChargeId, other: ChargeId): boolean =>
  one.reference === other.reference && one.provider === other.provider;

/** The charge whose money a refund returns. */
export const chargeOf = (payment: StoredPayment, refund: Refund): ChargeId & { readonly currency: string } =>
  refund.surplus
    ? { ...refund.surplus, ...onlyProvider(refund) }
    : { reference: payment.reference, currency: payment.currency, ...onlyProvider(payment) };

export const refundsOfCharge = (payment: StoredPayment, capture: StoredCapture): readonly Refund[] =>
  payment.refunds.filter((refund) => !isOfManualSurplus(payment, refund.id) && isSameCharge(chargeOf(payment, refund), capture));

/** Whether an order was confirmed before it was paid. */
export const isOnCredit = ({ status, policy }: StoredPayment): boolean => status === 'confirmed' && policy === 'credit-limit';

/** The received money that no refund covers. Failed refunds count, because the customer is still owed them. */
export const leftOf = (payment: StoredPayment): Money => {
  const own = payment.refunds.filter(({ surplus }) => !surplus);
  return subtractMoney(receivedOf(payment), sumOf(own, payment.currency));
};

/** What the customer paid for the order. */
export const receivedOf = ({ amount, waived, currency }: StoredPayment): Money =>
  subtractMoney(parseMoney(amount, currency), parseMoney(waived ?? 0, currency));

export const isAllWaived = (payment: StoredPayment): boolean => Boolean(payment.waived) && receivedOf(payment).minor === 0;

export const sumOf = (refunds: readonly Pick<Refund, 'amount'>[], currency: string): Money =>
  refunds.reduce<Money>((sum, { amount }) => addMoney(sum, parseMoney(amount, currency)), { minor: 0, currency });

/** An amount in the currency of the payment, in minor units. A missing amount is 0. */
export const inMinorUnits = ({ currency }: Charge, amount: string | null | undefined): number =>
  parseMoney(amount ?? 0, currency).minor;

export const isOfManualSurplus = ({ manualSurpluses = {} }: StoredPayment, refundId: string): boolean =>
  Object.hasOwn(manualSurpluses, refundId);
