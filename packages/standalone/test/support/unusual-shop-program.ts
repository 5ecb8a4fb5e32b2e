// A shop in one process, with healthy services of the shapes that `ordermill status` could mistake for a fault.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineTypeOrmService } from '@ordermill/service-kit';
import { runStandalone } from '../../src/index.js';

const withoutHandlers = defineTypeOrmService({ name: 'quiet', adapters: () => undefined });

const withNamedConsumers = defineTypeOrmService({
  name: 'mail',
  adapters: (_get, eventing) => {
    eventing.consumer('limited', { rateLimit: { max: 1, perMs: 60_000 } }).on('order.created', () => undefined);
    eventing.consumer('ordered', { ordered: true }).on('order.sent', () => undefined);
    eventing.consumer('busy', { concurrency: 1 }).on('order.created', () => sleep(500));
  },
});

await runStandalone({ services: [withoutHandlers, withNamedConsumers] });
