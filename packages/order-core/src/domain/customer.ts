import { basicsOf, expectNotErased, type Order, type OrderEvent, type Origin } from './order.js';

/** A field that is undefined keeps its value, and null removes the value. */
export interface CustomerCorrection {
  readonly email?: string | null | undefined;
  readonly name?: string | null | undefined;
}

/** Possible in any status, because a customer gets messages about returns and refunds after the delivery too. */
export const changeCustomer = (command: Origin & CustomerCorrection, order: Order): readonly OrderEvent[] => {
  expectNotErased(order);
  const before = order.customer ?? { email: null, name: null };
  const { at: time, actor, email = before.email, name = before.name } = command;
  if (email === before.email && name === before.name) return [];
  const customer = { id: order.userId, email, name };
  return [{ type: 'order.customer-changed', time, actor, data: { ...basicsOf(order), customer } }];
};
