import { archiveService } from '@ordermill/contracts/internal';
import type { Subscribers } from '@ordermill/eventing';
import {
  type Catalog,
  type Database,
  defaultRetryPolicy,
  formerServicesOf,
  InProcessEventBus,
  PostgresDeadLetterStore,
  RabbitMqEventBus,
  servicesOf,
  type Topology,
} from '@ordermill/eventing/event-sourcing';
import { withSubscribers } from '@ordermill/eventing/internal';
import type { Logger } from 'pino';
import { OtherShop } from './database-origin.js';
import type { VirtualHostGuard } from './virtual-host.js';

const shopNamespace = 'ordermill';

/** The queues of Ordermill's services: each receives the events that it consumes, the archive receives all. */
export const topologyOf = (catalog: Catalog): Topology => ({
  namespace: shopNamespace,
  services: { ...servicesOf(catalog), [archiveService]: ['#'] },
  formerServices: formerServicesOf(catalog),
  retryDelays: defaultRetryPolicy.delays,
});

/** Connects in the background, also after a lost connection. */
export const rabbitMqBus = (
  name: string,
  catalog: Catalog,
  urls: readonly string[],
  log: Logger,
  subscribers?: Subscribers,
  guard?: VirtualHostGuard,
): RabbitMqEventBus =>
  new RabbitMqEventBus({
    urls,
    name: `ordermill ${name}`,
    topology: withSubscribers(topologyOf(catalog), subscribers),
    connectAfter: guard?.databasesAccepted,
    onConnect: guard?.check,
    onError: (err) => {
      if (err instanceof OtherShop) log.error(err.message);
      else log.warn({ setting: 'AMQP_URL', err }, 'the connection to RabbitMQ failed and will be restored');
    },
  });

/** A bus without a broker, which services of `createEventing` in this process hear too. It stores dead letters in the databases of the services. */
export const inProcessBus = (
  databaseOf: (service: string) => Database,
  log: Logger,
  namespace = shopNamespace,
): InProcessEventBus =>
  new InProcessEventBus(new PostgresDeadLetterStore(databaseOf), {
    namespace,
    onError: (err) => log.warn({ err }, 'a message was neither handled nor stored as a dead letter, retrying'),
  });
