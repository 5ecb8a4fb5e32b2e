import { type OrderExportQuery, type OrderHistory, type OrderListQuery, type Page, withNotes } from '@ordermill/contracts';
import { causalOrder } from '@ordermill/kernel';
import { type Order, orderNotFound } from '../domain/order.js';
import type { Notes, OrderQueries, Timeline } from './ports.js';

export interface RequestedOrder {
  readonly orderId: string;
  readonly userId: string;
  readonly mayReadAny?: boolean;
}

export class ReadOrders {
  constructor(
    private readonly orders: OrderQueries,
    private readonly timeline: Timeline,
    private readonly notes: Notes,
  ) {}

  async find({ orderId, userId, mayReadAny = false }: RequestedOrder): Promise<Order> {
    const order = await this.orders.find(orderId);
    if (!order || (order.userId !== userId && !mayReadAny)) throw orderNotFound();
    return order;
  }

  /** The orders of one customer, or of all customers if `userId` is undefined. */
  list(userId: string | undefined, query: OrderListQuery): Promise<Page<Order>> {
    return this.orders.list(userId, query);
  }

  /** All orders that the query finds, a page at a time. The first page may be empty. */
  async *pages(query: OrderExportQuery): AsyncGenerator<readonly Order[]> {
    for (let cursor: string | null | undefined; cursor !== null;) {
      const page: Page<Order> = await this.orders.list(query.userId, { ...query, limit: 250, cursor });
      yield page.data;
      cursor = page.nextCursor;
    }
  }

  /** Only admins get the notes. */
  async history(requested: RequestedOrder, isAdmin = false): Promise<OrderHistory> {
    const { id } = await this.find(requested);
    return { data: withNotes(causalOrder(await this.timeline.read(id)), isAdmin ? await this.notes.read(id) : []) };
  }
}
