import type { DomainEvent } from '@ordermill/contracts';
import { formatMoney, invalidField, currencyDecimals, parseMoney } from '@ordermill/kernel';
import type { ReducedOrder, VoucherRule } from './voucher.js';

export interface Reduction extends ReducedOrder {
  readonly reason: string;
}

/**
 * The terms on which one order earns a voucher, if the policy is asked for each order. They are stored because a policy can change its answer, and
 * because a return can arrive before the `order.sent` for which the policy is asked.
 */
export interface Terms {
  /** Undefined until the policy has answered, and null if the order earns no voucher. */
  readonly rule: VoucherRule | null | undefined;
  /** Cancellations of items and returns that arrived before the rule was known. */
  readonly reductions: readonly Reduction[];
}

export const noTerms: Terms = { rule: undefined, reductions: [] };

/** Both events are internal. */
export type TermsEvent =
  | DomainEvent<'voucher.rule-chosen', { readonly rule: VoucherRule | null }>
  | DomainEvent<'voucher.reduction-noted', Reduction>;

export type TermsCommand = { readonly at: string } & (
  | { readonly type: 'choose-rule'; readonly rule: VoucherRule | null }
  | { readonly type: 'note-reduction'; readonly reduction: Reduction }
);

/** The first rule is final. Once it is known, a reduction can be judged at once, and needs no note. */
export const decideTerms = (command: TermsCommand, terms: Terms): readonly TermsEvent[] => {
  if (terms.rule !== undefined) return [];
  const metadata = { time: command.at, actor: 'voucher' };
  if (command.type === 'choose-rule') return [{ type: 'voucher.rule-chosen', ...metadata, data: { rule: command.rule } }];
  const { kept, currency, reason } = command.reduction;
  if (terms.reductions.some((noted) => noted.kept === kept)) return [];
  return [{ type: 'voucher.reduction-noted', ...metadata, data: { kept, currency, reason } }];
};

export const evolveTerms = (terms: Terms, event: TermsEvent): Terms =>
  event.type === 'voucher.rule-chosen'
    ? { ...terms, rule: event.data.rule }
    : { ...terms, reductions: [...terms.reductions, event.data] };

/** As for VOUCHER_TTL_DAYS, so that the expiry is always a valid date. */
export const maxTimeToLiveMs = 100_000 * 86_400_000;

export const parseTimeToLive = (timeToLive: unknown): number => {
  if (typeof timeToLive !== 'number' || !(timeToLive >= 1 && timeToLive <= maxTimeToLiveMs))
    throw invalidField('timeToLive', 'must be a number of milliseconds above zero, and at most 100,000 days');
  return Math.round(timeToLive);
};

/** Checks the answer of a policy, and writes its amounts with all decimals. Throws a DomainError that names the invalid field. */
export const parseRule = (answer: unknown): VoucherRule => {
  if (typeof answer !== 'object' || answer === null) throw invalidField('rule', 'must be an object, or undefined for no voucher');
  const { threshold, value, currency, timeToLive }: Partial<Record<keyof VoucherRule, unknown>> = answer;
  if (typeof currency !== 'string' || !currencyDecimals.has(currency))
    throw invalidField('currency', 'must be an active ISO 4217 code, such as "EUR"');
  if (typeof threshold !== 'string') throw invalidField('threshold', 'must be a string, such as "100.00"');
  if (typeof value !== 'string') throw invalidField('value', 'must be a string, such as "5.00"');
  const worth = parseMoney(value, currency, 'value');
  if (worth.minor === 0) throw invalidField('value', 'must be above zero; return undefined for no voucher');
  return {
    threshold: formatMoney(parseMoney(threshold, currency, 'threshold')),
    value: formatMoney(worth),
    currency,
    timeToLive: parseTimeToLive(timeToLive),
  };
};
