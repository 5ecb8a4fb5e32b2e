import { defineTypeOrmService, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { Delivery } from './adapters/entities.js';
import { CreateDeliveries1770000000000 } from './adapters/migrations/1770000000000-create-deliveries.js';
import { routes } from './adapters/routes.js';
import { TypeOrmDeliveryRepository } from './adapters/typeorm-delivery-repository.js';
import { CountDeliveries } from './application/count-deliveries.js';
import { DeliveryRepository } from './application/ports.js';

/** Counts the delivered orders of each customer. Replace that with your own purpose. */
export const sampleService = defineTypeOrmService({
  name: 'sample',
  entities: [Delivery],
  migrations: [CreateDeliveries1770000000000],

  wire: ({ use, provide }) => {
    provide(DeliveryRepository, TypeOrmDeliveryRepository, TypeOrmUnitOfWork);
    use(CountDeliveries, DeliveryRepository);
  },

  adapters: (get, eventing) => {
    const counter = get(CountDeliveries);
    const deliveries = get(DeliveryRepository);
    eventing.on('order.delivered', ({ subject, data }) => counter.add(subject, data.userId));
    return {
      router: routes(counter),
      personalData: {
        export: async ({ userId }) => ({ deliveredOrders: await deliveries.listOrders(userId) }),
        erase: ({ userId }) => deliveries.deleteAll(userId),
      },
    };
  },
});
