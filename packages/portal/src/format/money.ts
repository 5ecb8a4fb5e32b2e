import type { OrderPayment, OrderResponse, PaymentAttempt, PaymentResponse, Refund } from '@ordermill/contracts';
import { addMoney, formatMoney, type Money, multiplyMoney, parseMoney, subtractMoney } from '@ordermill/kernel';

type ExactNumber = Parameters<Intl.NumberFormat['format']>[0];

/** `207.00`, `EUR` → `€207.00`, in the reader's language and with all decimals. */
export const showMoney = (amount: string, currency: string, locale?: string): string => {
  const decimals = amount.split('.')[1]?.length ?? 0;
  const options = { style: 'currency', currency, minimumFractionDigits: decimals, maximumFractionDigits: decimals } as const;
  // Strings are formatted exactly, but the type accepts only literals.
  return new Intl.NumberFormat(locale, options).format(amount as ExactNumber);
};

interface Line {
  readonly price: string;
  readonly quantity: number;
}

/** Whether an item of an order lowers its total. */
export const isDiscount = ({ price }: Pick<Line, 'price'>): boolean => price.startsWith('-');

/** The total of an item of an order. Negative for a discount. */
export const itemTotal = (item: Line, currency: string): string =>
  (isDiscount(item) ? '-' : '') + formatMoney(multiplyMoney(parseMoney(item.price.replace('-', ''), currency), item.quantity));

const combine =
  (operation: (a: Money, b: Money) => Money) =>
  (a: string, b: string, currency: string): string =>
    formatMoney(operation(parseMoney(a, currency), parseMoney(b, currency)));

const sum = combine(addMoney);
const difference = combine(subtractMoney);

/** The amount to pay after a voucher. The voucher may be worth more than the order. */
export const lessVoucher = combine((total, voucher) => subtractMoney(total, voucher.minor < total.minor ? voucher : total));

export const isZero = (amount: string): boolean => /^[0.]+$/.test(amount);

/** The refund that an admin chose for cancelled or returned pieces. The payment says whether the money has moved. */
export const refundText = (amount: string, currency: string): string =>
  isZero(amount) ? 'No refund' : `Refund of ${showMoney(amount, currency)}`;

export interface Breakdown {
  readonly amount: string;
  readonly discount: string;
  /** The amount to pay. */
  readonly due: string;
  /** The captured amount; zero before the payment. */
  readonly charged: string;
  /** Without chargebacks. */
  readonly refunded: string;
}

/** Whether the order was approved on credit, and no money has come for it. */
export const isOnCredit = (payment: Partial<Pick<PaymentResponse, 'policy' | 'status'>> | null | undefined): boolean =>
  payment?.policy === 'credit-limit' && payment.status !== 'declined';

/** The refund that stands for a lost dispute is capped at the payment, so the dispute tells what has really left. */
const isPaidOut = ({ status, reason }: Refund): boolean => status === 'succeeded' && reason !== 'dispute_lost';

const captured = new Set(['confirmed', 'refunded']);

export const breakdownOf = (
  { amount, discount, currency }: Pick<OrderResponse, 'amount' | 'discount' | 'currency'>,
  payment:
    | (Pick<PaymentResponse, 'amount' | 'status' | 'refunds' | 'waived'> & Partial<Pick<PaymentResponse, 'policy'>>)
    | undefined,
): Breakdown => {
  const zero = difference(amount, amount, currency);
  const paid = payment && captured.has(payment.status) && !isOnCredit(payment) ? payment : undefined;
  const refunds = paid?.refunds.filter((refund) => isPaidOut(refund) && !refund.surplus) ?? [];
  return {
    amount,
    discount,
    due: payment?.amount ?? difference(amount, discount, currency),
    charged: paid ? difference(paid.amount, paid.waived ?? zero, currency) : zero,
    refunded: refunds.reduce((total, refund) => sum(total, refund.amount, currency), zero),
  };
};

interface Balance {
  /** Money that arrived and was not due. */
  readonly surplus: string;
  readonly surplusReturned: string;
  readonly chargedBack: string;
  /** What the customer paid again after a chargeback. */
  readonly repaid: string;
  /** The sum of the order's entries in the ledger. It is negative if more has left than came. */
  readonly net: string;
}

/** What the ledger has for an order beside its payment and refunds. A surplus in another currency is left out. */
export const balanceOf = (
  { charged, refunded }: Pick<Breakdown, 'charged' | 'refunded'>,
  { currency, attempts, refunds, disputes = [] }: Pick<PaymentResponse, 'currency' | 'attempts' | 'refunds' | 'disputes'>,
): Balance => {
  const total = (amounts: readonly string[]): number => amounts.reduce((all, each) => all + parseMoney(each, currency).minor, 0);
  const decimal = (minor: number): string => (minor < 0 ? '-' : '') + formatMoney({ minor: Math.abs(minor), currency });
  // All of a surplus goes back, so its refunds add up to it.
  const surplusRefunds = refunds.filter(({ surplus }) => surplus?.currency === currency);
  const surplus = total(surplusRefunds.map(({ amount }) => amount));
  const surplusReturned = total(surplusRefunds.filter(isPaidOut).map(({ amount }) => amount));
  const chargedBack = total(disputes.flatMap((dispute) => dispute.chargedBack ?? []));
  const repaid = total([findRepayment(attempts)?.repaid ?? '0']);
  return {
    surplus: decimal(surplus),
    surplusReturned: decimal(surplusReturned),
    chargedBack: decimal(chargedBack),
    repaid: decimal(repaid),
    net: decimal(total([charged]) + repaid + surplus - total([refunded]) - surplusReturned - chargedBack),
  };
};

/** What has gone back of an order's payment and was not paid again, for a list. */
export const moneyBackOf = ({ refunded, ledger, repaid = '0' }: OrderPayment, currency: string): string =>
  lessVoucher(ledger ? sum(ledger.refunds, ledger.chargebacks, currency) : refunded, repaid, currency);

/** The money that an admin recorded after a lost dispute, unless it was withdrawn. */
export const findRepayment = (attempts: readonly PaymentAttempt[] = []): PaymentAttempt | undefined =>
  attempts.find(({ repaid, status }) => repaid !== undefined && status === 'succeeded');

type RefundableFacts = Pick<PaymentResponse, 'amount' | 'waived' | 'currency' | 'refunds' | 'refundable'> &
  Partial<Pick<PaymentResponse, 'attempts'>>;

/** Stopped refunds count, because the customer is still owed them. */
export const refundableOf = ({ amount, waived = '0', currency, refunds, refundable, attempts }: RefundableFacts): string => {
  if (refundable !== undefined) return refundable;
  const received = sum(difference(amount, waived, currency), findRepayment(attempts)?.repaid ?? '0', currency);
  return refunds.filter(({ surplus }) => !surplus).reduce((left, refund) => difference(left, refund.amount, currency), received);
};
