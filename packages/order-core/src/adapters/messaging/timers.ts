import type { Handlers } from '@ordermill/eventing/event-sourcing';
import type { Resolve } from '@ordermill/service-kit';
import { OrderSteps } from '../../application/order-steps.js';
import { ShopRules } from '../../domain/rules.js';

/** Takes the steps that domain/follow-ups.ts has planned. */
export const orderTimers = (get: Resolve): Handlers => {
  const steps = get(OrderSteps);
  // A shop that has switched to manual fulfilment may still have timers. They end without an effect.
  const isManual = get(ShopRules).fulfilment === 'manual';
  return {
    'order.dispatch-due': ({ subject }) => (isManual ? Promise.resolve() : steps.take(subject, { type: 'send' })),
    'order.delivery-due': ({ subject }) => (isManual ? Promise.resolve() : steps.take(subject, { type: 'deliver' })),
  };
};
