import type { DomainEvent } from '@ordermill/contracts';
import { addMoney, compareMoney, decimalsOf, formatMoney, type Money, parseMoney, subtractMoney } from '@ordermill/kernel';
import type { Verdict } from './collecting/policy.js';
import type { Charge } from './payment.js';

/** The maximum debt of a user, in the only currency in which credit is granted. */
export interface CreditLimit {
  readonly amount: string;
  readonly currency: string;
}

interface OrderDebt {
  readonly orderId: string;
  readonly amount: string;
  readonly currency: string;
}

interface CreditChange extends OrderDebt {
  /**
   * All debts before this event, so that decisions need no older events. Leaves out paid debts, because an order uses credit only once. Without
   * it, the debts follow from the events before this one.
   */
  readonly carriedOver?: readonly (OrderDebt & { readonly refundIds: readonly string[] })[];
}

/** Internal: an order uses credit, and its payment, cancellation or refund frees it. `refundId` identifies any of the three. */
export type CreditEvent =
  | DomainEvent<'credit.used', CreditChange>
  | DomainEvent<'credit.freed', CreditChange & { readonly refundId?: string }>;

/** The events of a user since the newest one with `carriedOver`. A linked list, newest first: adding an event copies nothing. */
export type Credit = { readonly newest: CreditEvent; readonly before: Credit } | undefined;

export const evolveCredit = (before: Credit, newest: CreditEvent): Credit => ({
  newest,
  before: newest.data.carriedOver ? undefined : before,
});

export type CreditCommand = { readonly at: string; readonly orderId: string } & (
  | { readonly type: 'use'; readonly charge: Charge; readonly limit: CreditLimit }
  /** The money that paid the debt never came, so the debt is back, even beyond the limit. */
  | { readonly type: 'restore'; readonly amount: string; readonly currency: string }
  | { readonly type: 'free'; readonly refundId: string; readonly amount: string; readonly currency: string }
);

export const decideCredit = (command: CreditCommand, credit: Credit): readonly CreditEvent[] => {
  const { orderId, at: time } = command;
  const metadata = { time, actor: 'payment' };
  const events = eventsOf(credit);
  const debts = debtsByOrder(events);
  const debt = debts.get(orderId);
  const used = ({ amount, currency }: Pick<Charge, 'amount' | 'currency'>): readonly CreditEvent[] => [
    { type: 'credit.used', ...metadata, data: { orderId, amount, currency, ...carryOver(events, debts) } },
  ];
  if (command.type === 'use') return !debt && isWithin(command.limit, command.charge, debts) ? used(command.charge) : [];
  // Nothing is restored while the order still has a debt, so a repeat changes nothing.
  if (command.type === 'restore') return debt?.owed.minor ? [] : used(command);
  const { refundId, amount, currency } = command;
  if (!debt?.owed.minor || debt.refundIds.includes(refundId)) return [];
  return [{ type: 'credit.freed', ...metadata, data: { orderId, amount, currency, refundId, ...carryOver(events, debts) } }];
};

/** Approves the order if credit was used for it. Otherwise declines it, with the reason. */
export const creditVerdict = (orderId: string, { currency }: Charge, limit: CreditLimit, credit: Credit): Verdict => {
  const approved = debtsByOrder(eventsOf(credit)).has(orderId);
  const refusal =
    currency === limit.currency ? 'the total would exceed the credit limit' : `credit is given in ${limit.currency} only`;
  const reason = approved ? 'the total stays within the credit limit' : refusal;
  return { approved, policy: 'credit-limit', reason, seed: null };
};

/** Oldest first. */
const eventsOf = (credit: Credit): readonly CreditEvent[] => {
  const events: CreditEvent[] = [];
  for (let last = credit; last; last = last.before) events.push(last.newest);
  return events.toReversed();
};

interface Debt {
  readonly owed: Money;
  /** The `refundId` of each event that reduced it. */
  readonly refundIds: readonly string[];
}

const debtsByOrder = (events: readonly CreditEvent[]): ReadonlyMap<string, Debt> => {
  const debts = new Map<string, Debt>();
  for (const { orderId, amount, currency, refundIds } of events[0]?.data.carriedOver ?? [])
    debts.set(orderId, { owed: parseMoney(amount, currency), refundIds });
  for (const { type, data } of events) {
    const money = parseMoney(data.amount, data.currency);
    if (type === 'credit.used') {
      debts.set(data.orderId, { owed: money, refundIds: [] });
      continue;
    }
    const before = debts.get(data.orderId) ?? { owed: money, refundIds: [] };
    const refundIds = data.refundId === undefined ? before.refundIds : [...before.refundIds, data.refundId];
    debts.set(data.orderId, { owed: subtractMoney(before.owed, money), refundIds });
  }
  return debts;
};

/** Includes this charge. Ignores debts in other currencies, because nothing is converted. */
const isWithin = (limit: CreditLimit, { amount, currency }: Charge, debts: ReadonlyMap<string, Debt>): boolean => {
  if (currency !== limit.currency) return false;
  const total = [...debts.values()]
    .map(({ owed }) => owed)
    .filter((money) => money.currency === currency)
    .reduce(addMoney, parseMoney(amount, currency));
  return compareMoney(total, moneyOf(limit)) <= 0;
};

/** Drops decimals that the currency does not have: 1000.00 becomes 1000 JPY. */
const moneyOf = ({ amount, currency }: CreditLimit): Money => {
  const [whole = '0', fraction = ''] = amount.split('.');
  const decimals = fraction.slice(0, decimalsOf(currency));
  return parseMoney(decimals ? `${whole}.${decimals}` : whole, currency);
};

const eventsBetweenCarryOvers = 100;

/** Adds `carriedOver` after 100 events, or later if there are more debts than events: long lists of debts are stored rarely. */
const carryOver = (events: readonly CreditEvent[], debts: ReadonlyMap<string, Debt>): Pick<CreditChange, 'carriedOver'> => {
  if (events.length < eventsBetweenCarryOvers) return {};
  const carriedOver = [...debts].flatMap(([orderId, { owed, refundIds }]) =>
    owed.minor === 0 ? [] : [{ orderId, amount: formatMoney(owed), currency: owed.currency, refundIds }],
  );
  return events.length < carriedOver.length ? {} : { carriedOver };
};
