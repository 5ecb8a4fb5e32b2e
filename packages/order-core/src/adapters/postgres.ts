import { catalog, type HistoryEntry, longestHistory, type OrderListQuery, type Page, toHistoryEntry } from '@ordermill/contracts';
import {
  type CloudEvent,
  type Database,
  EventSourcedRepository,
  type PostgresUnitOfWork,
  type Projected,
  readEvents,
  readPage,
  type TimerChange,
  toViewRow,
  type ViewRow,
  viewTimes,
} from '@ordermill/eventing/event-sourcing';
import { EntitySchema } from 'typeorm';
import { OrderQueries, OrderRepository, Timeline } from '../application/ports.js';
import {
  evolve,
  type FulfilmentDelays,
  givenDetails,
  type Order,
  type OrderEvent,
  orderNotFound,
  type OrderState,
  type ShopRules,
} from '../domain/order.js';
import { type SearchColumns, searchColumnsOf, searchCondition } from './search.js';

type OrderRow = ViewRow<Order> & SearchColumns;

const orderView = new EntitySchema<OrderRow>({
  name: 'order',
  tableName: 'orders',
  columns: {
    id: { type: 'uuid', primary: true },
    userId: { type: 'text', name: 'user_id' },
    amount: { type: 'numeric' },
    currency: { type: 'text' },
    description: { type: 'text' },
    items: { type: 'jsonb' },
    status: { type: 'text' },
    cancelReason: { type: 'text', name: 'cancel_reason', nullable: true },
    paymentMode: { type: 'text', name: 'payment_mode' },
    voucherCode: { type: 'text', name: 'voucher_code', nullable: true },
    discount: { type: 'numeric' },
    createdAt: { type: 'timestamptz', name: 'created_at' },
    updatedAt: { type: 'timestamptz', name: 'updated_at' },
    version: { type: 'integer' },
    customer: { type: 'jsonb', nullable: true },
    shippingAddress: { type: 'jsonb', name: 'shipping_address', nullable: true },
    reference: { type: 'text', nullable: true },
    metadata: { type: 'jsonb', nullable: true },
    shipment: { type: 'jsonb', nullable: true },
    disputes: { type: 'jsonb', nullable: true },
    searchReference: { type: 'text', name: 'search_reference', nullable: true },
    searchEmail: { type: 'text', name: 'search_email', nullable: true },
    searchName: { type: 'text', name: 'search_name', nullable: true },
  },
});

export const orderStreams: Projected<OrderState, OrderEvent, OrderRow> = {
  category: 'order',
  initial: undefined,
  evolve,
  view: orderView,
  toRow: (order) => order && Object.assign(searchColumnsOf(order), toViewRow(order)),
};

const fromRow = (row: OrderRow): Order => ({
  id: row.id,
  userId: row.userId,
  amount: row.amount,
  currency: row.currency,
  description: row.description,
  items: row.items,
  status: row.status,
  cancelReason: row.cancelReason,
  paymentMode: row.paymentMode,
  voucherCode: row.voucherCode,
  discount: row.discount,
  version: row.version,
  ...viewTimes(row),
  ...givenDetails(row),
  ...(row.shipment && { shipment: row.shipment }),
  ...(row.disputes && { disputes: row.disputes }),
});

export class PostgresOrderRepository extends OrderRepository {
  private readonly streams: EventSourcedRepository<OrderState, OrderEvent, OrderRow>;

  constructor(unitOfWork: PostgresUnitOfWork, delays: FulfilmentDelays, rules?: ShopRules) {
    super();
    this.streams = new EventSourcedRepository(unitOfWork, {
      ...orderStreams,
      timers: (event, orderId) =>
        timersAfter(event, orderId, delays).filter((change) => rules?.fulfilment !== 'manual' || 'cancel' in change),
    });
  }

  override async change(orderId: string, decide: (order: OrderState) => readonly OrderEvent[]): Promise<Order> {
    return expectOrder(await this.streams.change(orderId, decide));
  }

  override async start(orderId: string, decide: (order: OrderState) => readonly OrderEvent[]): Promise<Order> {
    return expectOrder(await this.streams.start(orderId, decide));
  }
}

const expectOrder = (order: OrderState): Order => {
  if (!order) throw orderNotFound();
  return order;
};

/** The timers that send and deliver an order. */
export const timersAfter = (event: OrderEvent, orderId: string, delays: FulfilmentDelays): readonly TimerChange[] => {
  const set = (step: keyof FulfilmentDelays): TimerChange => {
    const due = new Date(Date.parse(event.time) + delays[step]);
    return { set: { key: `${step}-${orderId}`, type: `order.${step}-due`, subject: orderId, due } };
  };
  const cancel = (step: keyof FulfilmentDelays): TimerChange => ({ cancel: `${step}-${orderId}` });
  switch (event.type) {
    case 'order.confirmed':
    case 'order.released':
      return [set('dispatch')];
    case 'order.sent':
      return [cancel('dispatch'), set('delivery')];
    case 'order.cancelled':
      return [cancel('dispatch'), cancel('delivery')];
    case 'order.delivered':
      // A timer that has delivered the order is gone already.
      return event.actor === 'order' ? [] : [cancel('delivery')];
    case 'order.created':
    case 'order.discounted':
    case 'order.held':
    case 'order.shipment-changed':
      return [];
  }
};

export class PostgresOrderQueries extends OrderQueries {
  constructor(private readonly database: Database) {
    super();
  }

  override async find(orderId: string): Promise<Order | undefined> {
    const row = await this.database.findRow(orderView, { id: orderId });
    return row ? fromRow(row) : undefined;
  }

  override async list(userId: string | undefined, { status, number, search, ...query }: OrderListQuery): Promise<Page<Order>> {
    const where = [
      ['user_id =', userId],
      ['status =', status],
      ['right(id::text, 8) =', number],
      ...(search ? [searchCondition(search)] : []),
    ] as const;
    const { rows, nextCursor } = await readPage(this.database, orderView, 'id', where, query);
    return { data: rows.map(fromRow), nextCursor };
  }
}

const orderStream = (orderId: string): string => `order-${orderId}`;
const timelineStream = (orderId: string): string => `timeline-${orderId}`;

/** The history of an order: its own stream, and a stream of the events that other services published about it. */
export class PostgresTimeline extends Timeline {
  constructor(private readonly unitOfWork: PostgresUnitOfWork) {
    super();
  }

  /** Stores the event in the transaction of its message. The order may not exist yet. */
  record(event: CloudEvent): Promise<void> {
    return this.unitOfWork.run(async (transaction) => this.unitOfWork.record(transaction, timelineStream(event.subject), event));
  }

  override async read(orderId: string): Promise<readonly HistoryEntry[]> {
    const events = await readEvents(
      this.unitOfWork.database,
      catalog,
      [orderStream(orderId), timelineStream(orderId)],
      longestHistory,
    );
    return events.map(toHistoryEntry);
  }
}
