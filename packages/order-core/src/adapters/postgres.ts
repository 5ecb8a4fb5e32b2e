import { catalog, type HistoryEntry, longestHistory, type OrderListQuery, type Page, toHistoryEntry } from '@ordermill/contracts';
import {
  type CloudEvent,
  type Database,
  EventSourcedRepository,
  type PostgresUnitOfWork,
  readEvents,
  readPage,
  type TimerChange,
} from '@ordermill/eventing/event-sourcing';
import { OrderQueries, OrderRepository, Timeline } from '../application/ports.js';
import {
  type FulfilmentDelays,
  type Order,
  type OrderEvent,
  orderNotFound,
  type OrderState,
  type ShopRules,
} from '../domain/order.js';
import { candidatesOf, needsKeys } from './keys/candidates.js';
import type { OrderKeys } from './keys/order-keys.js';
import { fromRow, type OrderRow, orderStreams, orderView } from './order-view.js';
import { recordedCategories, recordedStreamOf } from './recorded-streams.js';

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
    case 'order.address-changed':
    case 'order.shipment-changed':
      return [];
  }
};

export class PostgresOrderQueries extends OrderQueries {
  constructor(
    private readonly database: Database,
    private readonly keys: OrderKeys,
  ) {
    super();
  }

  override async find(orderId: string): Promise<Order | undefined> {
    const row = await this.database.findRow(orderView, { id: orderId });
    return row ? fromRow(row) : undefined;
  }

  override async list(userId: string | undefined, query: OrderListQuery): Promise<Page<Order>> {
    const usesKeys = needsKeys(query);
    if (usesKeys) await this.keys.catchUp();
    const where = [
      ['user_id =', userId],
      ['status =', query.status],
      ['right(id::text, 8) =', query.number],
    ] as const;
    const { rows, nextCursor } = await (usesKeys
      ? readPage(this.database, orderView, 'id', [], query, candidatesOf({ ...query, userId }))
      : readPage(this.database, orderView, 'id', where, query));
    return { data: rows.map(fromRow), nextCursor };
  }
}

const orderStream = (orderId: string): string => `order-${orderId}`;

/** The history of an order: its own stream, and streams of the events that other services published about it. */
export class PostgresTimeline extends Timeline {
  constructor(private readonly unitOfWork: PostgresUnitOfWork) {
    super();
  }

  /** Stores the event in the transaction of its message. The order may not exist yet. */
  record(event: CloudEvent): Promise<void> {
    return this.unitOfWork.run(async (transaction) => this.unitOfWork.record(transaction, recordedStreamOf(event), event));
  }

  override async read(orderId: string): Promise<readonly HistoryEntry[]> {
    const events = await readEvents(
      this.unitOfWork.database,
      catalog,
      [orderStream(orderId), ...recordedCategories.map((category) => `${category}-${orderId}`)],
      longestHistory,
    );
    return events.map(toHistoryEntry);
  }
}
