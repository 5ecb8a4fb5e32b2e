import { Eventing } from '@ordermill/eventing';
import { defineTypeOrmService, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { Reservation, Stock, StoredAdjustment } from './adapters/entities.js';
import { EventingTimers, timerEvents } from './adapters/eventing-timers.js';
import { CreateStock1770000000000 } from './adapters/migrations/1770000000000-create-stock.js';
import { AddSampleStock1770000000001 } from './adapters/migrations/1770000000001-add-sample-stock.js';
import { AddReservationChanges1770000000002 } from './adapters/migrations/1770000000002-add-reservation-changes.js';
import { PublishedOrderVerdicts } from './adapters/published-order-verdicts.js';
import { stockRoutes } from './adapters/routes.js';
import { TypeOrmStockRepository } from './adapters/typeorm-stock-repository.js';
import { AdjustStock } from './application/adjust-stock.js';
import { OrderVerdicts, StockRepository, Timers } from './application/ports.js';
import { Reservations } from './application/reservations.js';

export const inventory = defineTypeOrmService({
  name: 'inventory',
  entities: [Stock, Reservation, StoredAdjustment],
  migrations: [CreateStock1770000000000, AddSampleStock1770000000001, AddReservationChanges1770000000002],
  events: timerEvents,

  wire: ({ use, provide }) => {
    provide(StockRepository, TypeOrmStockRepository, TypeOrmUnitOfWork);
    provide(OrderVerdicts, PublishedOrderVerdicts, TypeOrmUnitOfWork);
    provide(Timers, EventingTimers, Eventing, TypeOrmUnitOfWork);
    use(Reservations, StockRepository, OrderVerdicts);
    use(AdjustStock, StockRepository, Timers);
  },

  adapters: (get, eventing) => {
    const reservations = get(Reservations);
    // The consumer is ordered, so it handles one event of an order at a time. A resent event can still arrive after newer ones.
    eventing
      .consumer('orders', { ordered: true })
      .on('order.created', ({ subject, data }) => reservations.reserve(subject, data.items))
      .on('order.sent', ({ subject, data }) => reservations.markOrderSent(subject, data))
      .on('order.parcel-sent', ({ subject, data }) => reservations.markSent(subject, data.lines))
      .on('order.cancelled', ({ subject }) => reservations.release(subject))
      .on('order.items-cancelled', ({ subject, data }) => reservations.release(subject, data.lines))
      .on('order.return-received', ({ subject, data }) => reservations.receiveReturn(subject, data.lines));
    const stock = get(StockRepository);
    eventing.on('inventory.adjustment-expired', ({ subject }) => stock.deleteAdjustment(subject));
    // Its tables have no personal data.
    return { router: stockRoutes(get), personalData: { export: () => null, erase: () => undefined } };
  },
});
