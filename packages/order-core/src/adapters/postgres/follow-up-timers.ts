import type { TimerChange } from '@ordermill/eventing/event-sourcing';
import type { FollowUp } from '../../domain/follow-ups.js';

/** An order has one timer for each step, so a new plan replaces the last. messaging/timers.ts handles the timers that are due. */
export const toTimerChange = (followUp: FollowUp, orderId: string): TimerChange => {
  if (followUp.type === 'call-off') return { cancel: `${followUp.step}-${orderId}` };
  const { type: step, at: due } = followUp;
  return { set: { key: `${step}-${orderId}`, type: `order.${step}-due`, subject: orderId, due } };
};
