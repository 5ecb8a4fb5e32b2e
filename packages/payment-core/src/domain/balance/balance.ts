// Every payment balances: the money that has gone back to the customer equals the money that should go back. This rule checks the result
// of all other rules, whatever led to it. It only reports, and never moves money. Numbers are in minor units.
//
//   claim    The order's request to refund a cancellation or a return.
//   intent   One decision to refund an amount, which follows a claim, or comes from an admin or the provider's dashboard.
//   owed     Only the amount of a case `won_after_loss`, as in `disputes/late-wins.ts`.
//
// For example, a mug of 30.00 comes back. Its claim leads to an intent of 30.00, so 30.00 are due, and the payment balances while that
// refund is under way and after it is paid. If the provider pays the refund twice, 60.00 have gone back, and the shop holds 30.00 too little.
import { type Money, parseMoney } from '@ordermill/kernel';
import { totalOwedOf } from '../disputes/stored-disputes.js';
import { inMinorUnits, lostAmountOf, receivedOf, type StoredPayment, sumOf } from '../payment.js';
import { isPaid, type Refund } from '../refunds/refund.js';
import { refundsOf, refundsOfOrder } from '../refunds/stored-refunds.js';
import { correctionForRepayment } from './repaid-disputes.js';

/** The money that paid an order, or the order's surpluses in one currency. */
interface Account {
  readonly received: number;
  /** What should go back to the customer: the sum of `dueLinesOf`, or all of a cancelled order or a surplus. Negative if they have paid too little. */
  readonly due: number;
  /** What has gone back, through refunds and lost disputes. */
  readonly paidBack: number;
  /** Refunds that are under way, or that have stopped and so are cases of their own. */
  readonly unpaid: number;
  /** The part of `unpaid` that would pay a refund for the second time. It may still fail or be discarded. */
  readonly unpaidRepeats: number;
  /** What the cases `won_after_loss` have told an admin about, whether they are open or closed. */
  readonly owed: number;
}

/** What the shop holds beyond what it should hold. Negative if it holds too little. */
export const balanceOf = (account: Account): number => sumLines(balanceLinesOf(account));

export const balanceLinesOf = ({ received, due, paidBack, unpaid, unpaidRepeats, owed }: Account) => {
  const dueOfReceived = Math.min(due, received);
  // Unpaid refunds explain a range of amounts. At least those that are not repeats will be paid, up to what the shop still holds. At most, the
  // repeats and what is owed after late wins will be paid too.
  const explainsAtLeast = Math.min(unpaid - unpaidRepeats, Math.max(0, received - paidBack));
  const explainsAtMost = unpaid + owed;
  return {
    /** Plus what should go back to the customer, but no more than they have paid. */
    due: dueOfReceived,
    /** Minus what has gone back. */
    paidBack: -paidBack,
    /** Minus what is on its way back, or has a case of its own. */
    underWay: -clamp(dueOfReceived - paidBack, explainsAtLeast, explainsAtMost),
  };
};

/** Why money should go back to the customer of an order that is not cancelled. */
export const dueLinesOf = (payment: StoredPayment) => {
  const intents = sum((payment.intents ?? []).map(({ minor }) => minor));
  const { removedWithoutRefund, waivedForThem } = judgeRemovedItems(payment);
  return {
    /** Plus every decision to refund. */
    intents,
    /** Plus the price of items that left the order before it was paid, and so got no refund. */
    removedItems: removedWithoutRefund,
    /** Minus what the customer did not have to pay because of those items. */
    waived: -waivedForThem,
    /** Plus what banks have taken in lost disputes. What they take beyond the payment is the case `paid_twice`. */
    lostDisputes: lostAmountOf(payment),
    /** Plus or minus what changes if the customer pays again after a lost dispute. */
    repayment: correctionForRepayment(payment, intents + removedWithoutRefund - waivedForThem),
  };
};

/** The balances of a payment that are not zero. There is one per currency, because a surplus can be in any currency. */
export const differencesOf = (payment: StoredPayment): readonly Money[] => {
  const { refunds, intents, claims, surpluses, repayment } = payment;
  const isOrdinary = refunds.length === 0 && !intents && !claims && !surpluses && !repayment;
  if (isOrdinary) return [];

  const currencies = new Set([payment, ...(surpluses ?? [])].map(({ currency }) => currency));
  return [...currencies].flatMap((currency) => {
    const ofOrder = currency === payment.currency && hasMoney(payment) ? balanceOf(orderAccountOf(payment)) : 0;
    const minor = ofOrder + balanceOf(surplusAccountOf(payment, currency));
    return minor === 0 ? [] : [{ minor, currency }];
  });
};

/** False for an unpaid order or invoice, for an approval without money, and for a cancelled order that was settled with 0. */
const hasMoney = ({ status, reference, receipt }: StoredPayment): boolean =>
  status !== 'voided' && (reference !== null || receipt !== null);

export const orderAccountOf = (payment: StoredPayment): Account => {
  const received = receivedOf(payment).minor;
  return {
    received,
    due: payment.isCancelled ? received : sumLines(dueLinesOf(payment)),
    ...sumRefunds(payment, refundsOfOrder(payment)),
    owed: totalOwedOf(payment) + (payment.owedInClosedCases ?? 0),
  };
};

/** A surplus that an admin has recorded is left out, because it exists only together with its refund. */
const surplusAccountOf = (payment: StoredPayment, currency: string): Account => {
  const charges = (payment.surpluses ?? []).filter((charge) => charge.currency === currency);
  const received = sum(charges.map(({ amount }) => parseMoney(amount, currency).minor));
  const refunds = refundsOf(payment).filter(
    ({ isOfSurplus, kind, charge }) => isOfSurplus && kind !== 'manual-surplus' && charge.currency === currency,
  );
  return { received, due: received, ...sumRefunds(payment, refunds), owed: 0 };
};

/**
 * Items that leave an unpaid order get no refund, so the customer should pay that much less. If an order of 100 keeps items for 60, and
 * claims ask for 15, then items for 25 were removed without a refund, and 25 should be waived.
 */
const judgeRemovedItems = (payment: StoredPayment): Record<'removedWithoutRefund' | 'waivedForThem', number> => {
  const { amount, waived, currency, claims = [] } = payment;
  const withPrice = claims.filter(({ kept }) => kept !== undefined);
  if (withPrice.length === 0 || mayHaveDeductedByHand(payment)) return { removedWithoutRefund: 0, waivedForThem: 0 };

  // Claims can arrive out of order, but the price only falls, so the lowest is the newest.
  const keptPrice = Math.min(...withPrice.map(({ kept }) => inMinorUnits(payment, kept)));
  const removed = inMinorUnits(payment, amount) - keptPrice;
  // What claims have asked for is among the intents already. Claims after the last known price are not part of `removed`.
  const claimsOfRemoved = claims.slice(0, claims.findLastIndex(({ kept }) => kept !== undefined) + 1);
  // What is waived first replaces the refunds of claims that waited for money.
  const waitingClaims = claims.filter(({ awaitsMoney }) => awaitsMoney);
  return {
    removedWithoutRefund: Math.max(0, removed - sumOf(claimsOfRemoved, currency).minor),
    waivedForThem: Math.max(0, inMinorUnits(payment, waived) - sumOf(waitingClaims, currency).minor),
  };
};

/** If a claim has no price, the admin who recorded the money may have deducted its items from the amount, and that cannot be judged. */
const mayHaveDeductedByHand = ({ receipt, paymentMode, claims = [] }: StoredPayment): boolean => {
  const maybeUnpaid = paymentMode === 'auto' ? claims : claims.filter(({ awaitsMoney }) => awaitsMoney);
  return receipt !== null && maybeUnpaid.some(({ kept, amount }) => kept === undefined && Number(amount) === 0);
};

const sumRefunds = ({ intents = [] }: StoredPayment, refunds: readonly Refund[]) => {
  const unpaid = refunds.filter((refund) => !isPaid(refund));
  const isRepeat = ({ id }: Refund): boolean => intents.some(({ ids, isRepeated }) => isRepeated && ids.includes(id));
  return { paidBack: total(refunds.filter(isPaid)), unpaid: total(unpaid), unpaidRepeats: total(unpaid.filter(isRepeat)) };
};

const total = (refunds: readonly Refund[]): number =>
  sum(refunds.map(({ amount, charge }) => parseMoney(amount, charge.currency).minor));

const sumLines = (lines: Readonly<Record<string, number>>): number => sum(Object.values(lines));

const clamp = (value: number, lowest: number, highest: number): number => Math.min(Math.max(value, lowest), highest);

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
