// The use cases as they are exported and bound. Subclasses call the shorter constructors of earlier releases, so these classes supply
// the dependencies that were added since.
import type { Clock, IdGenerator, Warnings } from '@ordermill/kernel';
import type { Approvers, ShopRules } from '../../domain/rules.js';
import { CancelOrder as PlainCancelOrder } from '../cancel-order.js';
import { FulfilOrder as PlainFulfilOrder } from '../fulfil-order.js';
import { ManageOrder as PlainManageOrder } from '../manage-order.js';
import { PlaceOrder as PlainPlaceOrder } from '../place-order.js';
import type { Notes, PaymentSummaries } from '../ports/history.js';
import type { OrderPolicy } from '../ports/order-policy.js';
import type { OrderRepository } from '../ports/repositories.js';
import type { AdvanceOrder } from './advance-order.js';

/**
 * A repository that has these adds the approvals to every new order itself, and the exported use cases take from here what their
 * constructors were not given. So a subclass that was written before a setting existed cannot turn that setting off by leaving out an
 * optional argument. Only `policy` does more than fill a gap: it wins over a policy that a constructor was given.
 */
export interface Safeguards {
  readonly approvers?: Approvers | undefined;
  readonly rules?: ShopRules | undefined;
  readonly payments?: PaymentSummaries | undefined;
  readonly policy?: OrderPolicy | undefined;
}

declare module '../ports/repositories.js' {
  interface OrderRepository {
    readonly safeguards?: Safeguards | undefined;
  }
}

// Each of these takes the place of a dependency that neither the constructor nor the repository has. `keepsSafeguards` looks for them.

class MissingApprovers implements Approvers {
  readonly names = [];
}

class MissingRules implements ShopRules {
  readonly placement = 'customer';
  readonly fulfilment = 'timer';
}

class MissingPayments implements PaymentSummaries {
  of(): ReturnType<PaymentSummaries['of']> {
    return Promise.resolve(new Map());
  }
}

/** A subclass that overrides every method may pass no repository at all. */
const safeguardsOf = (orders: OrderRepository | undefined): Safeguards => orders?.safeguards ?? {};

/**
 * For a `PlaceOrder` that was given no approvers, and so adds no approvals itself. That is safe if its repository adds them. Otherwise they
 * would be lost, and `MissingApprovers` marks the instance, so that `keepsSafeguards` reports it at the start.
 */
const defaultApprovers = (orders: OrderRepository): Approvers => {
  const repositoryAddsApprovals = Boolean(safeguardsOf(orders).approvers);
  return repositoryAddsApprovals ? { names: [] } : new MissingApprovers();
};

/** A subclass or a repository may set its policy after the constructor has run. */
const lookUpOnEachCall = (findPolicy: () => OrderPolicy | undefined): OrderPolicy => ({
  checkOrder: (...input) => findPolicy()?.checkOrder(...input),
  checkAddress: (...input) => findPolicy()?.checkAddress(...input),
});

/** Places an order, with the defaults and the validation of `POST /api/orders`. Rejects with a DomainError. */
export class PlaceOrder extends PlainPlaceOrder {
  constructor(
    orders: OrderRepository,
    ids: IdGenerator,
    clock: Clock,
    approvers?: Approvers,
    private readonly policy?: OrderPolicy,
  ) {
    super(
      orders,
      ids,
      clock,
      approvers ?? defaultApprovers(orders),
      lookUpOnEachCall(() => PlaceOrder.policyOf(this)),
    );
  }

  /** Whether the orders that this instance places wait for `ORDER_APPROVALS`. */
  static keepsSafeguards(useCase: PlaceOrder): boolean {
    return !(useCase['approvers'] instanceof MissingApprovers);
  }

  /** The policy that this instance asks. */
  static policyOf(useCase: PlaceOrder): OrderPolicy | undefined {
    return safeguardsOf(useCase['orders']).policy ?? useCase.policy;
  }
}

/** Cancels an order for an admin or for the shop itself, or for its owner with `forCustomer(userId).execute({ orderId })`. */
export class CancelOrder extends PlainCancelOrder {
  constructor(
    orders: OrderRepository,
    clock: Clock,
    rules: ShopRules | undefined = safeguardsOf(orders).rules,
    payments: PaymentSummaries | undefined = safeguardsOf(orders).payments,
    _warnings?: Warnings,
  ) {
    super(orders, clock, rules ?? new MissingRules(), payments ?? new MissingPayments());
  }

  /** Whether this instance knows who may cancel a sent order, and how much of a partly sent order is left to refund. */
  static keepsSafeguards(useCase: CancelOrder): boolean {
    return !(useCase['rules'] instanceof MissingRules || useCase['payments'] instanceof MissingPayments);
  }
}

/** What a merchant does with an order: correct it, hold and release it, cancel items, take returns, and write notes. */
export class ManageOrder extends PlainManageOrder {
  constructor(
    orders: OrderRepository,
    notes: Notes,
    clock: Clock,
    payments: PaymentSummaries,
    private readonly policy?: OrderPolicy,
  ) {
    super(
      orders,
      notes,
      clock,
      payments,
      lookUpOnEachCall(() => ManageOrder.policyOf(this)),
    );
  }

  /** The policy that this instance asks. */
  static policyOf(useCase: ManageOrder): OrderPolicy | undefined {
    return safeguardsOf(useCase['orders']).policy ?? useCase.policy;
  }
}

/** What a warehouse does with an order: send and deliver it or its parcels, and change tracking data. */
export class FulfilOrder extends PlainFulfilOrder {
  // oxlint-disable-next-line no-useless-constructor -- keeps the released type of the parameter
  constructor(steps: AdvanceOrder) {
    super(steps);
  }
}
