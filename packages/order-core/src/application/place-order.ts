import { isPseudonym, type PlaceOrderBody } from '@ordermill/contracts';
import { type Clock, formatMoney, type IdGenerator, invalidField } from '@ordermill/kernel';
import { decide, type Order } from '../domain/order.js';
import { givenDetails } from '../domain/placement.js';
import { priceOrder } from '../domain/pricing.js';
import type { OrderRepository } from './ports.js';

/** `userId` is the caller. The order belongs to `customer`, or without one to the caller. `mayDiscount` allows negative prices and a total of zero. */
export type PlaceOrderInput = PlaceOrderBody & { readonly userId: string; readonly mayDiscount?: boolean };

export class PlaceOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly ids: IdGenerator,
    private readonly clock: Clock,
  ) {}

  execute(input: PlaceOrderInput): Promise<Order> {
    const { userId, customer, currency, description, paymentMode, voucherCode, amount, items, mayDiscount = false } = input;
    if (customer && isPseudonym(customer.id)) throw invalidField('customer.id', 'must not be the id of an erased customer');
    const price = priceOrder({ currency, amount, items, mayDiscount });
    if (voucherCode !== null && Number(price.amount) === 0) throw invalidField('voucherCode', 'cannot be used for a free order');
    const placement = {
      userId: customer?.id ?? userId,
      currency,
      description,
      paymentMode,
      voucherCode,
      ...price,
      discount: formatMoney({ minor: 0, currency }),
      ...givenDetails(input),
    };
    const at = this.clock.now().toISOString();
    return this.orders.start(this.ids.next(), (order) => decide({ type: 'place', placement, actor: userId, at }, order));
  }
}
