import type { Handlers } from '@ordermill/eventing/event-sourcing';
import { ExplainedError, HandlerTimeout, ReplacedBindings, type Resolve, withDeadline } from '@ordermill/service-kit';
import { CancelOrder } from '../application/cancel-order.js';
import { PlaceOrder } from '../application/place-order.js';
import { OrderRepository, PaymentSummaries } from '../application/ports.js';
import { Approvers, ShopRules } from '../domain/rules.js';
import { PostgresTimeline } from './postgres.js';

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
  const cancelOrder = get(CancelOrder);
  if (get(ShopRules).fulfilment === 'manual' && cancelOrder instanceof CancelOrder && !CancelOrder.keepsSafeguards(cancelOrder))
    throw new ExplainedError(
      'Your CancelOrder would ignore FULFILMENT=manual, and let customers cancel orders that were sent. Pass ShopRules and PaymentSummaries from @ordermill/order-core as the third and fourth arguments of its constructor',
    );
};

/** Longer than any wait of the service for its database, so that an outage does not count as a failure of the handler. */
const timeoutMs = 60_000;

/**
 * Gives our handlers a deadline if they may call a class of a team. The service handles one batch after another, so a call that never ends
 * would stop every order.
 */
export const limitReplacedCalls = (get: Resolve, handlers: Handlers): Handlers => {
  const calledByHandlers = [CancelOrder, OrderRepository, PaymentSummaries, PostgresTimeline];
  const replaced = calledByHandlers.filter((token) => get(ReplacedBindings).has(token)).map(({ name }) => name);
  if (replaced.length === 0) return handlers;
  const limited = { ...handlers };
  for (const [type, handle] of Object.entries(handlers)) {
    const giveUp = (): never => {
      throw new HandlerTimeout(
        `the handler for ${type} did not end within ${timeoutMs / 1_000} seconds; check your ${replaced.join(' and ')}`,
      );
    };
    limited[type] = (event) => withDeadline(handle(event), timeoutMs, giveUp);
  }
  return limited;
};
