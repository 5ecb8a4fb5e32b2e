import {
  catalog,
  type HistoryEntry,
  longestHistory,
  orderIdParam,
  type OrderListQuery,
  type Page,
  toHistoryEntry,
} from '@ordermill/contracts';
import {
  type CloudEvent,
  type Database,
  EventSourcedRepository,
  type PostgresUnitOfWork,
  readEvents,
  readPage,
  type TimerChange,
} from '@ordermill/eventing/event-sourcing';
import type { OrderPolicy } from '../../application/ports/order-policy.js';
import {
  OrderQueries,
  OrderRepository,
  type PaymentSummaries,
  type Safeguards,
  Timeline,
} from '../../application/ports/orders.js';
import { withApprovals } from '../../domain/approvals.js';
import { type Order, type OrderEvent, orderNotFound, type OrderState } from '../../domain/order.js';
import type { Approvers, FulfilmentDelays, ShopRules } from '../../domain/rules.js';
import { PostgresApprovalAnswers } from './approval-answers.js';
import { candidatesOf, needsKeys } from './search/candidates.js';
import type { OrderKeys } from './search/order-keys.js';
import { withMilestones } from './milestones.js';
import { candidatesWithOpenReturn } from './search/open-returns.js';
import { fromRow, hasFulfilment, type OrderRow, orderStreams, orderView, selectOrder } from './order-view.js';
import { recordedCategories, recordedStreamOf } from '../legacy/stored-shapes.js';

type Decision = (order: OrderState) => readonly OrderEvent[];

export class PostgresOrderRepository extends OrderRepository {
  override readonly safeguards: Safeguards;
  private readonly streams: EventSourcedRepository<OrderState, OrderEvent, OrderRow>;

  constructor(
    private readonly unitOfWork: PostgresUnitOfWork,
    delays: FulfilmentDelays,
    rules?: ShopRules,
    approvers?: Approvers,
    payments?: PaymentSummaries,
    policy?: OrderPolicy,
  ) {
    super();
    this.safeguards = { approvers, rules, payments, policy };
    this.streams = new EventSourcedRepository(unitOfWork, {
      ...orderStreams,
      timers: (event, orderId) =>
        timersAfter(event, orderId, delays).filter((change) => rules?.fulfilment !== 'manual' || 'cancel' in change),
    });
  }

  /** A finished order is never taken from the cache. An erasure rewrites its events without a new version, so the commit would not notice. */
  override change(orderId: string, decide: Decision): Promise<Order> {
    return this.unitOfWork.run(async (transaction) => {
      const stream = await this.unitOfWork.stream(transaction, `${orderStreams.category}-${orderId}`);
      const isFinished = stream.events.some(({ type }) => type === 'order.delivered' || type === 'order.cancelled');
      if (isFinished) await this.unitOfWork.refresh(stream);
      return expectOrder(await this.streams.change(orderId, this.requireApprovals(decide)));
    });
  }

  override async start(orderId: string, decide: Decision): Promise<Order> {
    if (!orderIdParam.safeParse(orderId).success)
      throw new TypeError(`The id of a new order must be a UUID, but is "${orderId}". Check the IdGenerator that is bound`);
    return expectOrder(await this.streams.start(orderId, this.requireApprovals(decide)));
  }

  private requireApprovals(decide: Decision): Decision {
    const approvers = this.safeguards.approvers?.names ?? [];
    return approvers.length === 0 ? decide : (order) => withApprovals(decide(order), approvers);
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
    case 'order.found-unpaid':
    case 'order.address-changed':
    case 'order.customer-changed':
    case 'order.shipment-changed':
    case 'order.items-cancelled':
    case 'order.parcel-sent':
    case 'order.parcel-tracking-changed':
    case 'order.parcel-delivered':
    case 'order.return-opened':
    case 'order.return-received':
    case 'order.return-cancelled':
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
    const [row] = await this.database.query<OrderRow>({ name: 'find-order', text: selectOrder, values: [orderId] });
    return row ? (await withMilestones(this.database, [fromRow(row)]))[0] : undefined;
  }

  override async list(userId: string | undefined, query: OrderListQuery): Promise<Page<Order>> {
    if (needsKeys(query)) await this.keys.catchUp();
    const { rows, nextCursor } = await this.readRows({ ...query, userId });
    return { data: await withMilestones(this.database, rows.map(fromRow)), nextCursor };
  }

  private readRows(query: OrderListQuery): Promise<{ readonly rows: readonly OrderRow[]; readonly nextCursor: string | null }> {
    if (query.returns === 'open') return readPage(this.database, orderView, 'id', [], query, candidatesWithOpenReturn(query));
    if (needsKeys(query)) return readPage(this.database, orderView, 'id', [], query, candidatesOf(query));
    const { userId, fulfilment } = query;
    const where = [
      ['user_id =', userId],
      ['status =', query.status],
      ['right(id::text, 8) =', query.number],
      ...(fulfilment ? [(): string => hasFulfilment[fulfilment]] : []),
    ] as const;
    return readPage(this.database, orderView, 'id', where, query);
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
    // Read after the events, so that the history never shows the effect of an answer without the answer.
    const answers = await new PostgresApprovalAnswers(this.unitOfWork).read(orderId);
    return [...events.map(toHistoryEntry), ...answers];
  }
}
