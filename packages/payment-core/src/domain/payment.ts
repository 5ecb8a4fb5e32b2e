// The state of a payment, and the questions that decisions ask about it. `evolve.ts` builds it from events.
import {
  type Dispute,
  type PaymentAttempt,
  type PaymentMode,
  type PaymentStatus,
  type Refund,
  orderNumberOf,
} from '@ordermill/contracts';
import { addMoney, decimalsOf, DomainError, formatMoney, type Money, parseMoney, subtractMoney } from '@ordermill/kernel';
import type { OrderLabel } from './events.js';

/** What a customer pays for an order: its amount less the discount. A charge that a gateway has made is a `Capture`. */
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
  /** What decided the payment: a policy's name, `card` (any provider), `elsewhere` (a receipt), `waived`, or `none` if free. */
  readonly policy: string | null;
  /** Only the attempt that paid the order has a provider. */
  readonly attempts: readonly (PaymentAttempt & AtProvider)[];
  /** The rules read them through `refundsOf`, which names their kinds and states. */
  readonly refunds: readonly Refund[];
  readonly disputes?: readonly StoredDispute[];
  /** The part of the amount that was too small to charge, or that was taken off an invoice. */
  readonly waived?: string | null;
  /** Set from the withdrawal of a recorded payment until the order is paid. */
  readonly withdrawal?: Withdrawal | null;
  /** Since when a provider is processing what the customer has paid. The order waits for that money only while `status` is `pending`. */
  readonly processingSince?: string;
  /** With `processingSince`, while the provider waits for the customer: where they find their payment slip, or verify their account. */
  readonly instructionsUrl?: string;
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

/** A payment with the properties that only decisions need, by topic. */
export interface StoredPayment extends Payment, Terms, Collecting, ReceivedMoney, RefundHistory, DisputeHistory, Balance {}

/** Undefined until the service receives the order or its cancellation. */
export type PaymentState = StoredPayment | undefined;

/** What the order has told the payment. */
interface Terms {
  readonly paymentMode: PaymentMode;
  /** When the payment expires if the customer does not pay; null if a policy decides, and after a withdrawal. */
  readonly expiresAt: string | null;
  /** Whether the amount is the rest after a voucher. */
  readonly isDiscounted?: boolean;
  /** Of the customer, for the gateway. */
  readonly email?: string | undefined;
  /** The version of the order at the newest correction of `email`. */
  readonly emailVersion?: number;
  /** Whether a refund was requested because the order was cancelled. */
  readonly isCancelled?: boolean;
  /** The cancellations and returns that have asked for their refund. */
  readonly claims?: readonly Claim[];
}

/** The cards and payment pages with which the customer tries to pay. */
interface Collecting {
  /** What the gateway was told with the newest attempt. */
  readonly attemptLabel?: OrderLabel | undefined;
  /** The provider to which the newest attempt went. */
  readonly attemptProvider?: string | undefined;
  /** The payment page that may be open. */
  readonly checkout?: Checkout | null;
  /** How many payment pages were requested. */
  readonly checkouts?: number;
  /** The provider of each of those pages, by the id of its checkout. */
  readonly pageProviders?: Readonly<Record<string, AtProvider>>;
  /** The pages that the customer has left for another provider, or whose wait has ended, and that may still be paid. */
  readonly leftPages?: readonly LeftPage[];
}

interface ReceivedMoney {
  /** The gateway's id of the captured charge. */
  readonly reference: string | null;
  /** The reference that an admin gave for money received outside the gateway. The gateway does not know it. */
  readonly receipt: string | null;
  /** How much arrived with that reference. */
  readonly receiptAmount?: string;
  /** What the customer has paid again after a lost dispute. */
  readonly repayment?: Repayment;
  /** The references of the receipts that admins have withdrawn. */
  readonly withdrawnReceipts?: readonly string[];
  /** Money at the gateway that did not pay the order: a second payment, or a wrong amount. */
  readonly surpluses?: readonly StoredCapture[];
  /** The surpluses that an admin recorded, by the id of their refund. The gateway knows nothing of that money. */
  readonly manualSurpluses?: Readonly<Record<string, 'recorded' | 'withdrawn'>>;
}

/** Only `disputes/repayment.ts` writes it. */
interface Repayment {
  readonly reference: string;
  readonly amount: string;
  /**
   * In minor units: the refunds that the customer was due, but did not get because the lost dispute had returned that money already. If a
   * dispute takes all of 100.00 and a mug of 30.00 then comes back, it is 30.00. The balance needs it, or it would count the mug twice.
   */
  readonly intentsInLoss: number;
  /** `owesAll` as it was before the repayment, so that it can be restored if an admin withdraws the repayment. */
  readonly wasReversed: boolean;
}

interface RefundHistory {
  /** Whether all money must go back: the order was cancelled, or a reversal was announced. */
  readonly owesAll?: boolean;
  // Only `refunds/stored-refunds.ts` reads and writes these two. Their keys are the ids of refunds.
  readonly refusals: Readonly<Record<string, number>>;
  readonly requestIds?: Readonly<Record<string, string>>;
}

interface DisputeHistory {
  /** The ids of the disputes over a surplus. */
  readonly surplusDisputes?: readonly string[];
  /** Whether the status was `refunded` when a late win brought money back. */
  readonly staysRefunded?: boolean;
  // Only `disputes/stored-disputes.ts` reads and writes these two. Numbers are in minor units.
  /**
   * The part of a lost dispute's money that the customer may keep, because it replaced a refund or they have paid it again. If a dispute takes
   * all of 100.00 and a mug of 30.00 then comes back, it is 30.00. `disputes/late-wins.ts` calls it "covered".
   */
  readonly displaced?: number;
  /**
   * The newest dispute that was won after it had been lost. `unclaimed` is the regained money that is not owed to the customer: 70.00 if the
   * dispute above is won. `disputes/late-wins.ts` calls it "kept".
   */
  readonly lateWin?: { readonly disputeId: string; readonly unclaimed: number };
  // Only `disputes/unrecorded-cancellations.ts` reads and writes it.
  readonly mayLackGoods?: boolean;
}

/** Only `balance/` writes these. Numbers are in minor units. */
interface Balance {
  readonly intents?: readonly Intent[];
  /** What the customer was owed when admins closed the case `won_after_loss` without a refund. */
  readonly owedInClosedCases?: number;
  /** The differences that an admin has accepted, and the version of the payment after the newest acceptance. */
  readonly accepted?: { readonly differences: readonly Money[]; readonly version: number };
}

/** An amount that somebody has decided to refund once. */
export interface Intent {
  readonly minor: number;
  /** The ids of the refunds and requests that were made for it. */
  readonly ids: readonly string[];
  /** Whether it has had more than one refund. */
  readonly isRepeated?: boolean;
  /** What its refund pays beyond `minor`. If 10.00 were due already and an admin refunds 30.00, this is 10.00 and `minor` is 20.00. */
  readonly forEarlier?: number;
}

/** The order's request to refund a cancellation or a return. */
interface Claim {
  readonly reason: string;
  readonly number: number;
  readonly amount: string;
  /** Whether it arrived while the payment was withdrawn, so that there was no money to refund. */
  readonly awaitsMoney?: boolean;
  /** The price that remains of the order. It is recorded only if the items may have left while the order was unpaid. */
  readonly kept?: string;
}

export interface StoredDispute extends Dispute {
  /** The reference of the disputed charge, if that is a surplus. Earlier releases did not record it. */
  readonly gatewayId?: string;
  /** Whether the gateway has taken the money, if that was recorded. */
  readonly withdrawn?: boolean;
  /** What the customer is still owed since this dispute was won, or partly won, after a loss. While it is set, the dispute is a case. */
  readonly owed?: string;
  /** What the ledger has as returned while the dispute is open. Refunds and cases follow only `returned`, which is set when it ends. */
  readonly returnedWhileOpen?: string;
  /** What had been refunded of the same charge when the dispute was first lost, if that was recorded. */
  readonly refundedBefore?: string;
  /** Set from a reported loss until an admin closes its case. Earlier releases did not set it. */
  readonly isNewLoss?: true;
  /** Set while the customer's repayment makes up for this loss, which is then no case. */
  readonly isRepaid?: true;
  /** The status that the dispute had when an admin closed its case. */
  readonly caseClosedAs?: Dispute['status'];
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
  readonly page: StoredPage | null;
}

export interface StoredPage {
  readonly pageId: string;
  /** Empty if the page was processing from the start. */
  readonly url: string;
  /** The end of the wait for the money, once the customer has finished paying. Null if that payment failed and the page is open again. */
  readonly processingUntil?: string | null;
}

export interface LeftPage extends Checkout {
  readonly page: StoredPage;
  /** Set if the page was still processing at the end of its wait. */
  readonly undecidedSince?: string;
}

/** A payment exists a moment after its order, so a handler that fails with this error is retried. */
class PaymentNotFound extends DomainError {
  override get permanent(): boolean {
    return false;
  }
}

export const paymentNotFound = (): DomainError =>
  new PaymentNotFound('not-found', 'payment_not_found', 'There is no payment for this order.');

export const conflict = (code: string, message: string): DomainError => new DomainError('conflict', code, message);

/** The attempt whose outcome is not known yet. */
export const openAttempt = (payment: StoredPayment): PaymentAttempt | undefined =>
  payment.attempts.find(({ status }) => status === 'processing');

export const labelOf = ({ orderId, email }: StoredPayment): OrderLabel => ({
  orderNumber: orderNumberOf(orderId),
  ...(email !== undefined && { email }),
});

export const isDisputed = ({ disputes = [] }: Payment): boolean => disputes.some(({ status }) => status === 'open');

/** Whether an open dispute keeps refunds from being sent. An inquiry does not. */
export const hasChargeback = ({ disputes = [] }: Payment): boolean =>
  disputes.some(({ status, refundable }) => status === 'open' && !refundable);

/** All money that the gateway has received for the order. */
export const capturesOf = (payment: StoredPayment): readonly StoredCapture[] => {
  const { reference, amount, currency, surpluses = [] } = payment;
  return reference === null ? surpluses : [{ reference, amount, currency, ...onlyProvider(payment) }, ...surpluses];
};

export type ChargeId = AtProvider & { readonly reference: string | null };

/** Two providers may give the same reference to their charges. */
export const isSameCharge = (one: ChargeId, other: ChargeId): boolean =>
  one.reference === other.reference && one.provider === other.provider;

/** Whether an order was confirmed before it was paid. */
export const isOnCredit = ({ status, policy }: StoredPayment): boolean => status === 'confirmed' && policy === 'credit-limit';

/** What no refund has taken of `receivedOf`. Stopped refunds count, because their money stays set aside. */
export const leftOf = (payment: StoredPayment): Money => {
  const own = payment.refunds.filter(({ surplus }) => !surplus);
  return subtractMoney(receivedOf(payment), sumOf(own, payment.currency));
};

/** What the customer first paid for the order, or is to pay if it is still unpaid. */
export const firstPaymentOf = ({ amount, waived, currency }: StoredPayment): Money =>
  subtractMoney(parseMoney(amount, currency), parseMoney(waived ?? 0, currency));

/** The money from which the order's refunds and losses are taken. */
export const receivedOf = (payment: StoredPayment): Money =>
  addMoney(firstPaymentOf(payment), { minor: netRepaymentOf(payment), currency: payment.currency });

/**
 * In minor units: the part of a repayment that counts as received, and so can be refunded.
 *
 * For example, 30.00 of a charge of 100.00 are refunded, and the bank then takes all 100.00 in a dispute. The loss is booked as only the 70.00
 * that were left, so the bank took an excess of 30.00. If the customer repays 100.00, then 30.00 make up for that excess, and the result is 70.00.
 */
export const netRepaymentOf = (payment: StoredPayment): number => {
  const { repayment, refunds, currency } = payment;
  if (!repayment) return 0;
  const losses = refunds.filter(({ reason, surplus }) => reason === 'dispute_lost' && !surplus);
  const excess = Math.max(0, lostAmountOf(payment) - sumOf(losses, currency).minor);
  // The excess can still grow after the repayment has been refunded.
  const refunded = sumOf(
    refunds.filter(({ ofRepayment }) => ofRepayment),
    currency,
  ).minor;
  return Math.max(refunded, inMinorUnits(payment, repayment.amount) - excess);
};

/** The lost disputes over the money that paid the order. A loss still counts during its appeal. */
export const lostDisputesOf = ({ disputes = [], surplusDisputes = [], refunds }: StoredPayment): readonly StoredDispute[] =>
  disputes.filter(
    ({ id, status, isRepaid = false }) =>
      !surplusDisputes.includes(id) && (status === 'lost' || isRepaid || refunds.some((refund) => refund.id === id)),
  );

/** In minor units: what banks have taken in those disputes, and not returned. */
export const lostAmountOf = (payment: StoredPayment, disputes = lostDisputesOf(payment)): number => {
  // A stored dispute can have more decimals than `parseMoney` accepts.
  const lost = disputes.reduce((total, { amount, returned }) => total + Number(amount) - Number(returned ?? 0), 0);
  return Math.round(lost * 10 ** decimalsOf(payment.currency));
};

export const isAllWaived = (payment: StoredPayment): boolean => Boolean(payment.waived) && receivedOf(payment).minor === 0;

export const sumOf = (refunds: readonly Pick<Refund, 'amount'>[], currency: string): Money =>
  refunds.reduce<Money>((sum, { amount }) => addMoney(sum, parseMoney(amount, currency)), { minor: 0, currency });

/** An amount in the currency of the payment, in minor units. A missing amount is 0. */
export const inMinorUnits = ({ currency }: Charge, amount: string | null | undefined): number =>
  parseMoney(amount ?? 0, currency).minor;
