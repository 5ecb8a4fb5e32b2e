import type { Page, VoucherListQuery } from '@ordermill/contracts';
import type { RedemptionEvent, RedemptionState } from '../../domain/redemption.js';
import type { Terms, TermsEvent } from '../../domain/terms.js';
import type { EarningOrder, Voucher, VoucherEvent, VoucherRule, VoucherState } from '../../domain/voucher.js';

/** The customer is charged `amount` less `discount`, which is the value of a voucher that the order has used. */
export interface SentOrder extends EarningOrder {
  readonly orderId: string;
}

/**
 * Decides which voucher an order can earn. The answer is stored with the order, and also judges its returns and cancelled items.
 *
 * @example
 * class StaffEarnNothing implements VoucherPolicy {
 *   constructor(private readonly standardRule: VoucherRule) {}
 *
 *   async ruleFor({ userId }: SentOrder) {
 *     return userId.startsWith('staff-') ? undefined : this.standardRule;
 *   }
 * }
 *
 * const vouchers = extendService(voucherModule, {
 *   wire: ({ provide }) => provide(VoucherPolicy, StaffEarnNothing, VoucherRule),
 * });
 */
export abstract class VoucherPolicy {
  /** A binding in another service stops its start. */
  static readonly usedBy: string = 'voucher';

  /**
   * Set this only if all orders get the same rule. `ruleFor` is then not called, and no rule is stored with an order, which saves a write. So
   * if you change this rule, it also judges the returns of orders that were sent before the change.
   */
  declare readonly ruleForEveryOrder?: VoucherRule | undefined;

  /** Resolves with undefined for no voucher. It may be called more than once for an order, so it must have no side effects. */
  abstract ruleFor(order: SentOrder): Promise<VoucherRule | undefined>;
}

/**
 * How long the service waits for `VoucherPolicy.ruleFor`, 10 seconds by default. Other events wait meanwhile.
 *
 * @example
 * const vouchers = extendService(voucherModule, {
 *   wire: ({ value }) => value(VoucherPolicyTimeout, { ms: 30_000 }),
 * });
 */
export abstract class VoucherPolicyTimeout {
  /** A binding in another service stops its start. */
  static readonly usedBy: string = 'voucher';

  abstract readonly ms: number;
}

/** Calls a team's policy, which may hang or throw anything. */
export abstract class PolicyCaller {
  /** Resolves with the policy's answer, which is not checked yet. */
  abstract ask(policy: VoucherPolicy, order: SentOrder): Promise<unknown>;
}

/** Stores the events of a decision together with the view and the timers, atomically. An order has at most one voucher; codes are unique. */
export abstract class VoucherRepository {
  /** `decide` runs again after a conflict with another change, or when its code is taken. */
  abstract change(orderId: string, decide: (voucher: VoucherState) => readonly VoucherEvent[]): Promise<VoucherState>;
  /** As `change`, for a new voucher: an adapter need not read it first. */
  abstract start(orderId: string, decide: (voucher: VoucherState) => readonly VoucherEvent[]): Promise<VoucherState>;
}

/** Stores the redemption of each order that uses a voucher. */
export abstract class RedemptionRepository {
  abstract read(orderId: string): Promise<RedemptionState>;
  /** `decide` is pure: it runs again after a conflict with another change of the redemption. */
  abstract change(orderId: string, decide: (redemption: RedemptionState) => readonly RedemptionEvent[]): Promise<RedemptionState>;
}

/** Stores the terms of each order for which the policy is asked. */
export abstract class TermsRepository {
  abstract read(orderId: string): Promise<Terms>;
  /** `decide` is pure: it runs again after a conflict with another change of the terms. */
  abstract change(orderId: string, decide: (terms: Terms) => readonly TermsEvent[]): Promise<Terms>;
}

/** The ids of the orders that the service has heard of. Vouchers and orders share one space of ids, because both are subjects of events. */
export abstract class KnownOrders {
  abstract add(orderId: string): Promise<void>;
  abstract has(id: string): Promise<boolean>;
}

export abstract class VoucherQueries {
  abstract findByCode(code: string): Promise<Voucher | undefined>;
  /** Newest first. */
  abstract list(userId: string, query: VoucherListQuery): Promise<Page<Voucher>>;
}

/**
 * Creates codes that are hard to guess and easy to read. A code has the form `XXXX-XXXX-XXXX`, with digits and capital letters.
 *
 * @example
 * const fourDigits = () => String(randomInt(10_000)).padStart(4, '0');
 *
 * const vouchers = extendService(voucherModule, {
 *   wire: ({ value }) => value(VoucherCodes, { next: () => `${fourDigits()}-${fourDigits()}-${fourDigits()}` }),
 * });
 */
export abstract class VoucherCodes {
  abstract next(): string;
}
