import type { OrderDetails, PaymentMode } from '@ordermill/contracts';
import { isPseudonym, orderCalls } from '@ordermill/contracts/internal';
import { type Clock, formatMoney, type IdGenerator, invalidField, parseCall } from '@ordermill/kernel';
import { decide } from '../domain/decide.js';
import type { Order } from '../domain/order.js';
import { givenDetails, type Placement } from '../domain/placement.js';
import { priceOrder } from '../domain/pricing.js';
import type { Approvers } from '../domain/rules.js';
import { checkArguments } from './constructor-arguments.js';
import type { OrderToCheck, PolicyCaller } from './ports/order-policy.js';
import type { OrderRepository } from './ports/repositories.js';
import type { AddressInput, OptionalText } from './requests.js';

/** The body of `POST /api/orders`, and who places the order. Give `amount`, `items` or both. */
export interface PlaceOrderInput {
  /** Who places the order. The order belongs to `customer`, or without one to this user. */
  readonly userId: string;
  /** The name and email of `userId`, as the sign-in gives them. Without `customer`, they become the customer. */
  readonly userProfile?: UserProfile | undefined;
  /** A UUID for the new order. If that order exists already, the call returns it, so the call is safe to repeat with the same customer, amount and currency. */
  readonly orderId?: string | undefined;
  /** Allows negative prices and a total of zero, as the route does for the storefront and admins. `OrderPolicy` gets it as `isTrusted`. */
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
    private readonly approvers: Approvers,
    private readonly policy: PolicyCaller,
  ) {
    checkArguments('PlaceOrder', {
      OrderRepository: orders,
      IdGenerator: ids,
      Clock: clock,
      Approvers: approvers,
      GuardedOrderPolicy: policy,
    });
  }

  async execute(input: PlaceOrderInput): Promise<Order> {
    const request = parseCall(orderCalls.place, input);
    const placement = pricePlacement(request);

    const id = request.orderId ?? this.ids.next();
    // A repeat must return the existing order, even if the policy would refuse it by now.
    const isRepeat = request.orderId !== undefined && (await this.orders.read(id)) !== undefined;
    if (!isRepeat) await askPolicy(this.policy, { ...placement, id, placedBy: request.userId, isTrusted: request.mayDiscount });

    const at = this.clock.now().toISOString();
    return this.orders.start(id, (order) => {
      if (order) expectSameOrder(order, placement);
      // `decide` adds a hold for each approver.
      return decide({ type: 'place', placement, approvers: this.approvers.names, actor: request.userId, at }, order);
    });
  }
}

const pricePlacement = (request: ReturnType<typeof orderCalls.place.parse>): Placement => {
  const { userId, currency, description, paymentMode, voucherCode } = request;
  const customer = request.customer ?? asCustomer(userId, request.userProfile);
  if (customer && isPseudonym(customer.id)) throw invalidField('customer.id', 'must not be the id of an erased customer');
  const price = priceOrder(request);
  if (voucherCode !== null && Number(price.amount) === 0) throw invalidField('voucherCode', 'cannot be used for a free order');
  const discount = formatMoney({ minor: 0, currency });
  const details = givenDetails({ ...request, customer });
  return { userId: customer?.id ?? userId, currency, description, paymentMode, voucherCode, ...price, discount, ...details };
};

/** So that admins see who ordered. */
const asCustomer = (id: string, { name, email }: UserProfile = {}): OrderDetails['customer'] =>
  name || email ? { id, email: email ?? null, name: name ?? null } : undefined;

/** The policy does not get the discount, which is zero until the voucher service has accepted the voucher. */
const askPolicy = async (policy: PolicyCaller, { discount: _discount, ...order }: Placement & OrderToCheck): Promise<void> => {
  await policy.askAboutOrder(order);
  if (order.shippingAddress) await policy.askAboutAddress(order.shippingAddress, order);
};

const expectSameOrder = (order: Order, { userId, amount, currency }: Placement): void => {
  if (order.userId !== userId || order.amount !== amount || order.currency !== currency)
    throw invalidField('orderId', 'is the id of an order with another customer or amount');
};
