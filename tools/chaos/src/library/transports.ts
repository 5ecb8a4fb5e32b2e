import type { Random } from '../random.js';
import { consumerInstances, consumerService, publisher } from './faults.js';

export const brokerPlans = {
  rabbitmq: 'all services use RabbitMQ',
  postgres: 'the queues are tables, and RabbitMQ is not needed',
  change: 'the services begin on PostgreSQL, and change to RabbitMQ one after the other',
} as const;

export type BrokerPlan = keyof typeof brokerPlans;
export type Transport = Exclude<BrokerPlan, 'change'>;

/** A deploy that gives a service the URL of RabbitMQ. It runs beside the episodes, whatever their faults. */
export interface Move {
  /** Milliseconds after the start of the load. */
  readonly at: number;
  readonly service: string;
  readonly instances: readonly string[];
  /** Otherwise all old instances stop before the first new one starts. */
  readonly isRolling: boolean;
}

export const drawBrokerPlan = (random: Random): BrokerPlan => random.pick(['rabbitmq', 'postgres', 'change']);

/** The load meets three states: no service has changed, one has, and both have. */
export const planMoves = (random: Random, durationMs: number): readonly Move[] =>
  random
    .shuffle([
      { service: publisher, instances: [publisher], isRolling: false },
      { service: consumerService, instances: consumerInstances, isRolling: random.chance(0.5) },
    ])
    .map((move, index) => ({ ...move, at: Math.round(durationMs * (0.4 * index + random.between(0.15, 0.3))) }));
