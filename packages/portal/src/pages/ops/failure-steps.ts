import type { JourneyResponse } from '@ordermill/contracts/internal';
import type { BreakableHandlers, BreakableService } from '../../api/demo.js';

/** Where the order of the page "Try a failure" stands, and so what its visitor can do next. */
export type TrialStep =
  | { readonly type: 'waiting' | 'paid' | 'cancelled' | 'discarded' }
  | { readonly type: 'retrying'; readonly service: BreakableService; readonly attempts: number }
  | { readonly type: 'dead'; readonly service: BreakableService; readonly attempts: number; readonly letterId: string }
  | { readonly type: 'done'; readonly payments: number; readonly vouchers: number };

/** The payment comes first in an order's way. */
const services = ['payment', 'voucher'] as const;

export const chooseTrialStep = ({ orderId, order, events }: JourneyResponse, handlers: BreakableHandlers): TrialStep => {
  for (const service of services) {
    const { type, failedAttempts } = handlers[service];
    const delivery = events.find((event) => event.type === type)?.deliveries.find((each) => each.service === service);
    const attempts = failedAttempts[orderId] ?? 0;
    if (delivery?.deadLetterId)
      return { type: 'dead', service, attempts: delivery.tries ?? attempts, letterId: delivery.deadLetterId };
    if (delivery?.status === 'discarded') return { type: 'discarded' };
    if (delivery?.status === 'waiting' && attempts > 0) return { type: 'retrying', service, attempts };
  }
  const count = (type: string): number => events.filter((event) => event.type === type).length;
  if (count('voucher.issued') > 0)
    return { type: 'done', payments: count('payment.confirmed'), vouchers: count('voucher.issued') };
  if (order?.status === 'cancelled') return { type: 'cancelled' };
  return { type: order?.status === 'confirmed' ? 'paid' : 'waiting' };
};
