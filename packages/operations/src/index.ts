export {
  type Broker,
  type DeadLetter,
  DeadLetters,
  type DeadLetterSummary,
  type QueueStatus,
  RabbitMqBroker,
} from '@ordermill/console';
export { databasesOn } from './shop/service.js';
export { Operations, type OperationsOptions } from './shop/shop-console.js';
