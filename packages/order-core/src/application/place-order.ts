import { isPseudonym, orderCalls, type OrderDetails, type PaymentMode } from '@ordermill/contracts';
import { type Clock, DomainError, formatMoney, type IdGenerator, invalidField, parseInput } from '@ordermill/kernel';
import { decide, type Order } from '../domain/order.js';
import { givenDetails, type Placement } from '../domain/placement.js';
import { priceOrder } from '../domain/pricing.js';
import type { Approvers } from '../domain/rules.js';
import type { OrderPolicy, OrderToCheck } from './ports/order-policy.js';
import type { OrderRepository } from './ports/orders.js';
import type { AddressInput, OptionalText } from './requests.js';

/** The body of `POST /api/orders`, and who places the order. Give `amount`, `items` or both. */
export interface PlaceOrderInput {
  /** Who places the order. The order belongs to `customer`, or without one to this user. */
  readonly userId: string;
  /** The name and email of `userId`, as the sign-in gives them. Without `customer`, they become the customer. */
  readonly userProfile?: UserProfile | undefined;
  /** A UUID for the new order. If that order exists already, the call returns it, so the call is safe to repeat. */
  readonly orderId?: string | undefined;
  /** Allows negative prices and a total of zero, as the route does for the storefront and admins. */
  readonly mayDiscount?: boolean | undefined;
  readonly amount?: string | number | undefined;
  readonly items?: readonly ItemInput[] | undefined;
  /** Default `EUR`. */
  readonly currency?: string | undefined;
  readonly description?: string | undefined;
  /** Default `auto`. */
  readonly paymentMode?: PaymentMode | undefined;
  readonly voucherCode?: OptionalText;
  readonly customer?: { readonly id: string; readonly email?: OptionalText; readonly name?: OptionalText } | null | undefined;
  readonly shippingAddress?: AddressInput | null | undefined;
  readonly billingAddress?: AddressInput | null | undefined;
  readonly reference?: OptionalText;
  readonly metadata?: Readonly<Record<string, string>> | null | undefined;
}

interface UserProfile {
  readonly name?: string | undefined;
  readonly email?: string | undefined;
}

interface ItemInput {
  readonly name: string;
  readonly price: string | number;
  /** Default 1. */
  readonly quantity?: number | undefined;
  readonly sku?: OptionalText;
  /** Default `goods`. */
  readonly kind?: 'goods' | 'shipping' | 'fee' | null | undefined;
  readonly metadata?: Readonly<Record<string, string>> | null | undefined;
}

/**
 * Places an order, with the defaults and the validation of `POST /api/orders`. Rejects with a DomainError.
 *
 * @example
 * const order = await shop.get(orderModule, PlaceOrder).execute({ userId: 'ada', amount: '20.00' });
 */
export class PlaceOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly ids: IdGenerator,
    private readonly clock: Clock,
    private readonly approvers?: Approvers,
    private readonly policy?: OrderPolicy,
  ) {}

  /** Whether the orders that this instance places wait for `ORDER_APPROVALS`. */
  static keepsSafeguards({ approvers, orders }: PlaceOrder): boolean {
    return (approvers ?? orders.safeguards?.approvers) !== undefined;
  }

  /** The policy that this instance asks. */
  static policyOf({ policy, orders }: PlaceOrder): OrderPolicy | undefined {
    return orders.safeguards?.policy ?? policy;
  }

  async execute(input: PlaceOrderInput): Promise<Order> {
    const valid = parseInput(orderCalls.place, input);
    const { userId, currency, description, paymentMode, voucherCode, shippingAddress, billingAddress, reference, metadata } =
      valid;
    const customer = valid.customer ?? asCustomer(userId, valid.userProfile);
    if (customer && isPseudonym(customer.id)) throw invalidField('customer.id', 'must not be the id of an erased customer');
    const price = priceOrder(valid);
    if (voucherCode !== null && Number(price.amount) === 0) throw invalidField('voucherCode', 'cannot be used for a free order');
    const placement = {
      userId: customer?.id ?? userId,
      currency,
      description,
      paymentMode,
      voucherCode,
      ...price,
      discount: formatMoney({ minor: 0, currency }),
      ...givenDetails({ customer, shippingAddress, billingAddress, reference, metadata }),
    };
    const id = valid.orderId ?? this.ids.next();
    const isRepeat = valid.orderId !== undefined && (await exists(this.orders, id));
    if (!isRepeat) await askPolicy(PlaceOrder.policyOf(this), placement, { id, placedBy: userId, isTrusted: valid.mayDiscount });

    const at = this.clock.now().toISOString();
    const approvers = this.approvers?.names;
    return this.orders.start(id, (order) => {
      if (order && (order.userId !== placement.userId || order.amount !== price.amount || order.currency !== currency))
        throw invalidField('orderId', 'is the id of an order with another customer or amount');
      return decide({ type: 'place', placement, approvers, actor: userId, at }, order);
    });
  }
}

const askPolicy = async (
  policy: OrderPolicy | undefined,
  { discount: _discount, ...order }: Placement,
  request: Pick<OrderToCheck, 'id' | 'placedBy' | 'isTrusted'>,
): Promise<void> => {
  await policy?.checkOrder({ ...order, ...request });
  if (order.shippingAddress) await policy?.checkAddress(order.shippingAddress);
};

/** A repository rejects for an order that does not exist, with an error of its own choice, so the answer comes from the decision. */
const exists = async (orders: OrderRepository, orderId: string): Promise<boolean> => {
  const seen = { isMissing: false };
  try {
    await orders.change(orderId, (order) => {
      seen.isMissing = order === undefined;
      return [];
    });
    return !seen.isMissing;
  } catch (error) {
    if (seen.isMissing || (error instanceof DomainError && error.kind === 'not-found')) return false;
    throw error;
  }
};

/** So that admins see who ordered. */
const asCustomer = (id: string, { name, email }: UserProfile = {}): OrderDetails['customer'] =>
  name || email ? { id, email: email ?? null, name: name ?? null } : undefined;
