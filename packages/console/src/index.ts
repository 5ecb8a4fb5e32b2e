export { type DeadLetter, DeadLetters, type DeadLetterSummary } from './dead-letters/dead-letters.js';
export { type ConsoleOptions, OperationsConsole } from './operations-console.js';
export type { Broker, QueueStatus } from './queues/broker.js';
export { RabbitMqBroker } from './rabbitmq/broker.js';
