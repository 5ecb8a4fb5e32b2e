import type { TimerChange } from '@ordermill/eventing/event-sourcing';
import { type FollowUp, followUpsOf } from '../../domain/follow-ups.js';
import type { OrderEvent } from '../../domain/order.js';
import type { FulfilmentDelays } from '../../domain/rules.js';

/** An order has one timer for each step, so a new plan replaces the last. messaging/timers.ts handles the timers that are due. */
export const toTimerChange = (followUp: FollowUp, orderId: string): TimerChange => {
  if (followUp.type === 'call-off') return { cancel: `${followUp.step}-${orderId}` };
  const { type: step, at: due } = followUp;
  return { set: { key: `${step}-${orderId}`, type: `order.${step}-due`, subject: orderId, due } };
};

/** The timers that send and deliver an order, for an `OrderRepository` of your own. */
export const timersAfter = (event: OrderEvent, orderId: string, delays: FulfilmentDelays): readonly TimerChange[] =>
  followUpsOf(event, 'timer', delays).map((followUp) => toTimerChange(followUp, orderId));
