import { type OrderHistory, type OrderListQuery, orderListQuery, type OrderResponse, type Page } from '@ordermill/contracts';
import { orderCalls, withNotes } from '@ordermill/contracts/internal';
import { causalOrder, parseCall, requireCustomer } from '@ordermill/kernel';
import { type Order, orderNotFound } from '../domain/order.js';
import type { Notes, PaymentSummaries, Timeline } from './ports/history.js';
import type { OrderQueries } from './ports/repositories.js';
import { toResponse } from './response.js';

export interface ReadOrderInput {
  readonly orderId: string;
  /** Finds only this customer's order. Leave the field out to find any order. An explicit `undefined` rejects with `unauthenticated`. */
  readonly userId?: string | undefined;
}

/** The query of `GET /api/orders`. Without the field `userId`, it lists the orders of all customers. */
export type ListOrdersInput = Readonly<Partial<Omit<OrderListQuery, 'all'>>>;

/** The methods of `ReadOrders` for one customer. Another customer's order rejects with `order_not_found`. */
export interface ReadCustomerOrders {
  find(input: Omit<ReadOrderInput, 'userId'>): Promise<Order>;
  describe(order: Order): Promise<OrderResponse>;
  list(input?: Omit<ListOrdersInput, 'userId'>): Promise<Page<Order>>;
  /** Without the notes of admins. */
  history(input: Omit<ReadOrderInput, 'userId'>): Promise<OrderHistory>;
}

/**
 * Reads orders. Each method validates its input as its route does, and rejects with a DomainError.
 *
 * @example
 * const order = await shop.get(orderModule, ReadOrders).forCustomer(user?.id).find({ orderId });
 */
export class ReadOrders {
  constructor(
    private readonly orders: OrderQueries,
    private readonly timeline: Timeline,
    private readonly notes: Notes,
    private readonly payments: PaymentSummaries,
  ) {}

  /** Reads only this customer's orders, whatever `userId` an input has. Throws `unauthenticated` if there is no user. */
  forCustomer(customerId: string | null | undefined): ReadCustomerOrders {
    const userId = requireCustomer(customerId);
    return {
      find: (input) => this.find({ ...input, userId }),
      describe: (order) => (order.userId === userId ? this.describe(order) : Promise.reject(orderNotFound())),
      list: (input) => this.list({ ...input, userId }),
      history: (input) => this.history({ ...input, userId }),
    };
  }

  /** Rejects with `order_not_found`. */
  async find(input: ReadOrderInput): Promise<Order> {
    const { orderId, userId } = parseCall(orderCalls.read, input);
    const order = await this.orders.find(orderId);
    if (!order || (userId !== undefined && order.userId !== userId)) throw orderNotFound();
    return order;
  }

  /** The order as the API shows it, with `onHold`, `pendingApprovals`, `payment` and the progress of each item. */
  async describe(order: Order): Promise<OrderResponse> {
    return toResponse(order, (await this.payments.of([order])).get(order.id));
  }

  /** One page, by default of the 20 newest orders. */
  async list(input: ListOrdersInput = {}): Promise<Page<Order>> {
    const query = parseCall(orderListQuery, asQueryTexts(input));
    return this.orders.list(query.userId, query);
  }

  /** The events of all services about the order. Pass `withAdminNotes` only for admins. */
  async history(input: ReadOrderInput, withAdminNotes = false): Promise<OrderHistory> {
    const { id } = await this.find(input);
    return { data: withNotes(causalOrder(await this.timeline.read(id)), withAdminNotes ? await this.notes.read(id) : []) };
  }
}

/** The schema of the route reads numbers and flags from the text of a URL. */
const asQueryTexts = (input: ListOrdersInput): object =>
  Object.fromEntries(
    Object.entries(input).map(([name, value]) => [
      name,
      typeof value === 'number' || typeof value === 'boolean' ? String(value) : value,
    ]),
  );
