import type { DomainEvent } from '@ordermill/contracts';
import type { ReducedOrder, VoucherRule } from './rule.js';

export interface Reduction extends ReducedOrder {
  readonly reason: string;
}

/**
 * The terms on which one order earns a voucher. They are stored because a policy can change its answer, and because a reduction can arrive
 * before the `order.sent` that decides the rule.
 */
export interface Terms {
  /** Undefined unless a policy was asked for this order, and null if the order earns no voucher. */
  readonly rule: VoucherRule | null | undefined;
  /** Cancellations of items and returns that arrived before the rule was known. */
  readonly reductions: readonly Reduction[];
}

/** The rule that judges an order: the stored one, even if its policy was removed since, or else `fallback`. Null means no voucher. */
export const ruleOf = ({ rule }: Terms, fallback: VoucherRule | undefined): Terms['rule'] =>
  rule === undefined ? fallback : rule;

export const noTerms: Terms = { rule: undefined, reductions: [] };

export type ReductionNoted = DomainEvent<'voucher.reduction-noted', Reduction>;

/** Both events are internal. */
export type TermsEvent = DomainEvent<'voucher.rule-chosen', { readonly rule: VoucherRule | null }> | ReductionNoted;

/** The first rule is final. */
export const chooseRule = (terms: Terms, rule: VoucherRule | null, at: string): readonly TermsEvent[] =>
  terms.rule === undefined ? [{ type: 'voucher.rule-chosen', time: at, actor: 'voucher', data: { rule } }] : [];

/** Once the rule is known, a reduction can be judged at once, and needs no note. */
export const noteReduction = (terms: Terms, reduction: Reduction, at: string): readonly TermsEvent[] => {
  if (terms.rule !== undefined || terms.reductions.some((noted) => noted.kept === reduction.kept)) return [];
  return [reductionNoted(reduction, at)];
};

export const reductionNoted = ({ kept, currency, reason }: Reduction, at: string): ReductionNoted => ({
  type: 'voucher.reduction-noted',
  time: at,
  actor: 'voucher',
  data: { kept, currency, reason },
});

export const evolveTerms = (terms: Terms, event: TermsEvent): Terms =>
  event.type === 'voucher.rule-chosen'
    ? { ...terms, rule: event.data.rule }
    : { ...terms, reductions: [...terms.reductions, event.data] };
