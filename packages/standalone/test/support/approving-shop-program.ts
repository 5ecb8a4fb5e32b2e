// The shop with the services inventory and fraud. The inventory rejects orders for a unicorn, and no other order gets an answer.
import { defineTypeOrmService } from '@ordermill/service-kit';
import { runStandalone } from '../../src/index.js';

const approvers = ['inventory', 'fraud'].map((name) =>
  defineTypeOrmService({
    name,
    adapters: (_get, eventing) => {
      eventing.consumer('orders', { ordered: true }).on('order.created', async ({ subject, data }, tx) => {
        if (name !== 'inventory' || !data.description.includes('unicorn')) return;
        await eventing.publish(tx, {
          type: 'inventory.order-rejected',
          subject,
          data: { reason: '<b>UNI_CORN-1</b> is sold out' },
        });
      });
    },
  }),
);

await runStandalone({ services: approvers });
