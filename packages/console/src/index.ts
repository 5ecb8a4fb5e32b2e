export {
  type Broker,
  type DeadLetter,
  DeadLetters,
  type DeadLetterSummary,
  type QueueStatus,
} from './dead-letters/dead-letters.js';
export { InProcessBroker } from './queues/in-process.js';
export { type ConsoleOptions, OperationsConsole } from './operations-console.js';
export { RabbitMqBroker } from './rabbitmq/broker.js';
