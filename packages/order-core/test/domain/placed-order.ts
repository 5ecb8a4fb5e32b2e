import { toResponse } from '../../src/application/response.js';
import { decide, type OrderCommand } from '../../src/domain/decide.js';
import { evolve } from '../../src/domain/evolve.js';
import type { Order, OrderEvent, OrderState } from '../../src/domain/order.js';
import type { PaymentSummary } from '../../src/domain/payment-summary.js';
import { type PriceInput, priceOrder } from '../../src/domain/pricing.js';

type WithoutOrigin<Command> = Command extends unknown ? Omit<Command, 'at' | 'actor'> : never;

export type Step = WithoutOrigin<OrderCommand>;

export const at = '2026-01-02T03:04:05.678Z';

/** An order in memory that waits for its payment. */
export const placedOrder = (price: PriceInput, voucher = '0', approvers: readonly string[] = []) => {
  let state: OrderState;
  const events: OrderEvent[] = [];
  const take = (step: Step): readonly OrderEvent[] => {
    const decided = decide({ ...step, at, actor: 'admin' }, state);
    for (const event of decided) state = evolve(state, event, 'o1');
    events.push(...decided);
    return decided;
  };
  const { currency } = price;
  const terms = { userId: 'ada', currency, description: '', paymentMode: 'auto', voucherCode: 'V', discount: '0' } as const;
  take({ type: 'place', approvers, placement: { ...terms, ...priceOrder({ ...price, mayDiscount: true }) } });
  take({ type: 'discount', voucherCode: 'V', discount: voucher });
  return {
    take,
    events,
    pay: (amount: string) => take({ type: 'confirm', paid: { amount, currency } }),
    answer: (payment?: PaymentSummary) => toResponse(state as Order, payment),
  };
};

export type PlacedOrder = ReturnType<typeof placedOrder>;
