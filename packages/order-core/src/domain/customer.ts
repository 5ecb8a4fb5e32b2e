import type { ShippingAddress } from '@ordermill/contracts';
import { givenAddress, isSameAddress } from './address.js';
import { basicsOf, expectNotErased, type Order, type OrderEvent, type Origin } from './order.js';

/** A field that is undefined keeps its value, and null removes the value. */
export interface CustomerCorrection {
  readonly email?: string | null | undefined;
  readonly name?: string | null | undefined;
  readonly billingAddress?: ShippingAddress | null | undefined;
}

/** Possible in any status, because a customer gets messages about returns and refunds after the delivery too. */
export const changeCustomer = (command: Origin & CustomerCorrection, order: Order): readonly OrderEvent[] => {
  expectNotErased(order);
  const before = order.customer ?? { email: null, name: null };
  const { at: time, actor, email = before.email, name = before.name, billingAddress } = command;
  const hasNewContact = email !== before.email || name !== before.name;
  const hasNewAddress = billingAddress !== undefined && !isSameAddress(billingAddress, order.billingAddress);
  if (!hasNewContact && !hasNewAddress) return [];
  const data = {
    ...basicsOf(order),
    // Consumers replace their copy of the customer, so the event has it even if only the address changed.
    customer: { id: order.userId, email, name },
    ...(hasNewAddress && { billingAddress: billingAddress && givenAddress(billingAddress) }),
  };
  return [{ type: 'order.customer-changed', time, actor, data }];
};
