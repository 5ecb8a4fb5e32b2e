import type { EarningOrder, VoucherRule } from '../../domain/rule.js';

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
  /** Any other service that binds this class refuses to start. */
  static readonly usedBy: string = 'voucher';

  /**
   * Set this only if all orders get the same rule. `ruleFor` is then not called, and no rule is stored with an order, which saves a write. So
   * if you change this rule, it also judges the returns of orders that were sent before the change.
   */
  declare readonly ruleForEveryOrder?: VoucherRule | undefined;

  /**
   * Resolves with undefined for no voucher. It may be called more than once for an order, so it must have no side effects. The
   * rule's `value` must be above zero, and its `timeToLive` counts from the sending of the order. An invalid rule makes
   * `order.sent` a dead letter at once, with an error that names the field.
   */
  abstract ruleFor(order: SentOrder): Promise<VoucherRule | undefined>;
}

/**
 * How long the service waits for `VoucherPolicy.ruleFor`, 10 seconds by default. Other events wait meanwhile. After a timeout,
 * `ordermill status` names the order. For more than 60 seconds, also raise the extension's `timeoutMs`.
 *
 * @example
 * const vouchers = extendService(voucherModule, {
 *   wire: ({ value }) => value(VoucherPolicyTimeout, { ms: 30_000 }),
 * });
 */
export abstract class VoucherPolicyTimeout {
  /** Any other service that binds this class refuses to start. */
  static readonly usedBy: string = 'voucher';

  abstract readonly ms: number;
}

/** Calls a team's policy, which may hang, throw or answer anything. */
export abstract class PolicyCaller {
  /** Resolves with a valid rule, or with null for no voucher. */
  abstract ask(order: SentOrder): Promise<VoucherRule | null>;
}
