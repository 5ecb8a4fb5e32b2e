export {
  type Broker,
  type DeadLetter,
  DeadLetters,
  type DeadLetterSummary,
  InProcessBroker,
  type QueueStatus,
  RabbitMqBroker,
} from '@ordermill/console';
export { applyTopology, planTopology, type TopologyItem } from '@ordermill/console/internal';
export { openShopConsole, runConsole } from './shop/program.js';
export { checkVirtualHost, databasesOn, operationsOptions, shopTopology } from './shop/service.js';
export { Operations, type OperationsOptions } from './shop/shop-console.js';
