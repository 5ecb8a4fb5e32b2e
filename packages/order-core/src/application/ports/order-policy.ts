import type { ShippingAddress } from '@ordermill/contracts';
import type { Placement } from '../../domain/placement.js';

/**
 * A new order, validated and priced, before it is stored. The details that the request did not have are absent. It has the fields
 * of `order.created` except `discount`. Amounts are strings with the decimals of their currency, such as `'30.00'`.
 */
export interface OrderToCheck extends Omit<Placement, 'discount'> {
  /** The id that the order gets if it is accepted. */
  readonly id: string;
  /** Who places the order. It differs from `userId` if staff or the storefront order for a customer. */
  readonly placedBy: string;
  /** True for the storefront and admins, and for a call of `PlaceOrder` with `mayDiscount`. */
  readonly isTrusted: boolean;
}

/**
 * The order as it would be with the address that is checked. `items` has only the pieces that would go there, so it lacks those that were
 * cancelled or have left. `amount` is always the total of the order as it was placed.
 */
export type OrderToShip = Omit<OrderToCheck, 'placedBy' | 'isTrusted'>;

/**
 * A shop's own rules for new orders and for shipping addresses. Both checks accept everything, so override only the one that you need. To
 * refuse, throw a DomainError. Any other error, or ten seconds without an answer, is reported as `service_unavailable`.
 *
 * Returning `false` or changing the order is a mistake that is reported in the same way: nothing is stored, and the cause is
 * logged. A slow policy delays only its own request. A refusal with the status 402, 409 or 422 is stored for its
 * `Idempotency-Key` like any other response.
 *
 * @example
 * class OnlyGermany extends OrderPolicy {
 *   override checkAddress({ country }: ShippingAddress): void {
 *     if (country !== 'DE') throw new DomainError('unprocessable', 'country_not_served', 'We ship only to Germany.');
 *   }
 * }
 * const orders = extendService(orderModule, { wire: ({ provide }) => provide(OrderPolicy, OnlyGermany) });
 */
export class OrderPolicy {
  /** Any other service that binds this class refuses to start. */
  static readonly usedBy: string = 'order';

  /** Gets every new order, however it is placed, but not the repeat of an accepted one. It may be called again after a conflict. */
  checkOrder(_order: OrderToCheck): void | Promise<void> {
    return undefined;
  }

  /**
   * Gets the shipping address of a new order, and each address that replaces it. It is not called for the billing address. The shop always
   * passes the order, which is optional only for your own calls.
   */
  checkAddress(_address: ShippingAddress, _order?: OrderToShip): void | Promise<void> {
    return undefined;
  }

  /** Plain text that tells customers what they can order, such as a price list. The portal shows it in the form for a new order. */
  describeForCustomers?(): string;
}

/** How the use cases ask the bound `OrderPolicy`. Each call either accepts, or rejects with a DomainError. */
export interface PolicyCaller {
  askAboutOrder(order: OrderToCheck): Promise<void>;
  askAboutAddress(address: ShippingAddress, order: OrderToShip): Promise<void>;
}
