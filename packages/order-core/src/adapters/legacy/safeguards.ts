import { ExplainedError, ReplacedBindings, type Resolve } from '@ordermill/service-kit';
import { CancelOrder, ManageOrder, PlaceOrder } from '../../application/legacy/use-cases.js';
import { OrderPolicy } from '../../application/ports/order-policy.js';
import { Approvers, ShopRules } from '../../domain/rules.js';
import { GuardedOrderPolicy } from '../policy/guarded-order-policy.js';

/**
 * Stops the start if a replaced use case would ignore a setting. Our repository supplies what a subclass leaves out, so this happens only if
 * the subclass is also given another repository.
 */
export const checkSafeguards = (get: Resolve): void => {
  const placeOrder = get(PlaceOrder);
  if (get(Approvers).names.length > 0 && placeOrder instanceof PlaceOrder && !PlaceOrder.keepsSafeguards(placeOrder))
    throw new ExplainedError(
      'Your PlaceOrder would ignore ORDER_APPROVALS. Pass Approvers from @ordermill/order-core as the fourth argument of its constructor',
    );
  if (get(ReplacedBindings).has(OrderPolicy)) checkPolicyIsAsked(placeOrder, get(ManageOrder));
  const cancelOrder = get(CancelOrder);
  if (get(ShopRules).fulfilment === 'manual' && cancelOrder instanceof CancelOrder && !CancelOrder.keepsSafeguards(cancelOrder))
    throw new ExplainedError(
      'Your CancelOrder would ignore FULFILMENT=manual, and let customers cancel orders that were sent. Pass ShopRules and PaymentSummaries from @ordermill/order-core as the third and fourth arguments of its constructor',
    );
};

const checkPolicyIsAsked = (placeOrder: PlaceOrder, manageOrder: ManageOrder): void => {
  const advice =
    'would not enforce your OrderPolicy. Pass GuardedOrderPolicy from @ordermill/order-core as the fifth argument of its constructor';
  if (placeOrder instanceof PlaceOrder && !(PlaceOrder.policyOf(placeOrder) instanceof GuardedOrderPolicy))
    throw new ExplainedError(`Your PlaceOrder ${advice}`);
  if (manageOrder instanceof ManageOrder && !(ManageOrder.policyOf(manageOrder) instanceof GuardedOrderPolicy))
    throw new ExplainedError(`Your ManageOrder ${advice}`);
};
