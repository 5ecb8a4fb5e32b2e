export { LiveUpdates } from './adapters/live/live-updates.js';
export { PostgresTimeline, timersAfter } from './adapters/postgres.js';
export { CancelOrder } from './application/cancel-order.js';
export { PlaceOrder } from './application/place-order.js';
export { OrderQueries, OrderRepository, PaymentSummaries } from './application/ports.js';
export { decide, evolve, type Order, type OrderCommand, type OrderEvent, type OrderState } from './domain/order.js';
export { orderModule } from './order.module.js';
