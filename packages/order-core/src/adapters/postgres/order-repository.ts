import { orderIdParam } from '@ordermill/contracts/internal';
import { EventSourcedRepository, type PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { OrderRepository } from '../../application/ports/repositories.js';
import { followUpsOf } from '../../domain/follow-ups.js';
import { type Decision, type Order, type OrderEvent, orderNotFound, type OrderState } from '../../domain/order.js';
import type { FulfilmentDelays, ShopRules } from '../../domain/rules.js';
import { toTimerChange } from './follow-up-timers.js';
import { type OrderRow, orderStreams } from './order-view.js';

export class PostgresOrderRepository extends OrderRepository {
  private readonly streams: EventSourcedRepository<OrderState, OrderEvent, OrderRow>;

  constructor(
    private readonly unitOfWork: PostgresUnitOfWork,
    delays: FulfilmentDelays,
    rules: ShopRules,
  ) {
    super();
    this.streams = new EventSourcedRepository(unitOfWork, {
      ...orderStreams,
      timers: (event, orderId) =>
        followUpsOf(event, rules.fulfilment, delays).map((followUp) => toTimerChange(followUp, orderId)),
    });
  }

  override read(orderId: string): Promise<OrderState> {
    return this.streams.read(orderId);
  }

  /** A finished order is never taken from the cache. An erasure rewrites its events without a new version, so the commit would not notice. */
  override change(orderId: string, decide: Decision): Promise<Order> {
    return this.unitOfWork.run(async (transaction) => {
      const stream = await this.unitOfWork.stream(transaction, `${orderStreams.category}-${orderId}`);
      const isFinished = stream.events.some(({ type }) => type === 'order.delivered' || type === 'order.cancelled');
      if (isFinished) await this.unitOfWork.refresh(stream);
      return expectOrder(await this.streams.change(orderId, decide));
    });
  }

  override async start(orderId: string, decide: Decision): Promise<Order> {
    if (!orderIdParam.safeParse(orderId).success)
      throw new TypeError(`The id of a new order must be a UUID, but is "${orderId}". Check the IdGenerator that is bound`);
    return expectOrder(await this.streams.start(orderId, decide));
  }
}

const expectOrder = (order: OrderState): Order => {
  if (!order) throw orderNotFound();
  return order;
};
