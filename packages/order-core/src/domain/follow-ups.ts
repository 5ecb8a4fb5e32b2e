import type { OrderEvent } from './order.js';
import type { FulfilmentDelays, ShopRules } from './rules.js';

/** A step that the shop takes by itself at a later time, or no longer takes. */
export type FollowUp =
  | { readonly type: 'dispatch' | 'delivery'; readonly at: Date }
  | { readonly type: 'call-off'; readonly step: 'dispatch' | 'delivery' };

/**
 * Says when an order is sent and delivered. With manual fulfilment nothing is planned, because the warehouse takes both steps.
 *
 * A dispatch does nothing if the order is unpaid or on hold when it is due (see `send`), so the end of each hold plans the dispatch again.
 */
export const followUpsOf = (
  event: OrderEvent,
  fulfilment: ShopRules['fulfilment'],
  delays: FulfilmentDelays,
): readonly FollowUp[] => {
  const plan = (step: keyof FulfilmentDelays): readonly FollowUp[] =>
    fulfilment === 'manual' ? [] : [{ type: step, at: new Date(Date.parse(event.time) + delays[step]) }];

  if (event.type === 'order.confirmed' || event.type === 'order.released') return plan('dispatch');
  if (event.type === 'order.sent') return [callOff('dispatch'), ...plan('delivery')];
  if (event.type === 'order.cancelled') return [callOff('dispatch'), callOff('delivery')];
  // If the actor is the order service, this was the planned delivery, so nothing is left to call off.
  if (event.type === 'order.delivered' && event.actor !== 'order') return [callOff('delivery')];
  return [];
};

const callOff = (step: keyof FulfilmentDelays): FollowUp => ({ type: 'call-off', step });
