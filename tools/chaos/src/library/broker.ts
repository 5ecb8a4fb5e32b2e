import { withChannel } from '@ordermill/testbed/eventing';
import type { PrivateRabbitmq } from '@ordermill/testbed';
import type pg from 'pg';
import { consumerService, type PlannedFault } from './faults.js';
import { defaultConsumer, type EventData, keyOfRun } from './instance/settings.js';

export const namespace = 'chaos';

export interface DeadLetter {
  readonly consumer: string;
  readonly key: string;
  readonly reason: string;
  readonly error: string;
  readonly at: number;
}

/** What a run needs from the transport. */
export interface Broker {
  readonly fill: (queues: PlannedFault['queues']) => Promise<unknown>;
  readonly free: () => Promise<unknown>;
  /** Leaves them where they are. */
  readonly deadLetters: (consumers: readonly string[]) => Promise<readonly DeadLetter[]>;
}

/** The name of a consumer in queues, tables and `status()`. */
export const fullNameOf = (consumer: string): string =>
  consumer === defaultConsumer ? consumerService : `${consumerService}.${consumer}`;

/** A service on RabbitMQ can have dead letters in both places. */
export const brokerOf = (database: pg.Pool, rabbitmq: PrivateRabbitmq | undefined): Broker => {
  const brokers = [postgresBroker(database), ...(rabbitmq ? [rabbitmqBroker(rabbitmq)] : [])];
  return {
    fill: (queues) => Promise.all(brokers.map(({ fill }) => fill(queues))),
    free: () => Promise.all(brokers.map(({ free }) => free())),
    deadLetters: async (consumers) => (await Promise.all(brokers.map(({ deadLetters }) => deadLetters(consumers)))).flat(),
  };
};

/** The run of a schedule has no data. */
const keyOf = (body: Buffer): string => {
  const { data, time } = JSON.parse(body.toString()) as { data: Partial<EventData>; time: string };
  return data.key ?? keyOfRun(Date.parse(time));
};

const postgresBroker = (database: pg.Pool): Broker => ({
  fill: () => database.query('alter table eventing.dead_letters add constraint is_full check (false) not valid'),
  free: () => database.query('alter table eventing.dead_letters drop constraint is_full'),
  deadLetters: async (consumers) => {
    const { rows } = await database.query<{ service: string; body: Buffer; reason: string; error: string; parked_at: Date }>(
      'select service, body, reason, error, parked_at from eventing.dead_letters order by id',
    );
    return rows.map(({ service, body, reason, error, parked_at: at }) => {
      const consumer = consumers.find((name) => fullNameOf(name) === service) ?? service;
      return { consumer, key: keyOf(body), reason, error, at: at.getTime() };
    });
  },
});

/** Matches the names of dead-letter queues and retry queues. */
const ofCopies = '\\.(dlq|retry\\.\\d+)$';

const rabbitmqBroker = ({ url, rabbitmqctl }: PrivateRabbitmq): Broker => ({
  fill: (queues) => {
    const pattern = queues === 'all' ? `^${namespace}\\.` : ofCopies;
    const policy = JSON.stringify({ 'max-length': 0, overflow: 'reject-publish' });
    return rabbitmqctl('set_policy', '--apply-to', 'queues', 'full', pattern, policy);
  },
  free: async () => {
    // If a limit is only removed, RabbitMQ 3.10 never again returns retries to a queue that has refused one.
    const raised = JSON.stringify({ 'max-length': 1_000_000, overflow: 'reject-publish' });
    await rabbitmqctl('set_policy', '--apply-to', 'queues', 'full', `^${namespace}\\.(?!.*${ofCopies})`, raised);
    return rabbitmqctl('clear_policy', 'full');
  },
  deadLetters: async (consumers) => (await Promise.all(consumers.map((consumer) => readDeadLetters(url, consumer)))).flat(),
});

const notFound = 404;

const readDeadLetters = (url: string, consumer: string): Promise<readonly DeadLetter[]> =>
  withChannel(url, async (channel) => {
    channel.on('error', () => undefined); // `get` rejects
    const queue = `${namespace}.${fullNameOf(consumer)}.dlq`;
    const letters: DeadLetter[] = [];
    for (let message = await channel.get(queue); message; message = await channel.get(queue)) {
      const headers: Readonly<Record<string, unknown>> = message.properties.headers ?? {};
      // Without these headers, RabbitMQ itself has moved the message.
      const { 'x-ordermill-reason': reason = 'delivery limit', 'x-ordermill-error': error = 'none' } = headers;
      const key = keyOf(message.content);
      const at = Date.parse(String(headers['x-ordermill-failed-at']));
      letters.push({ consumer, key, reason: String(reason), error: String(error), at: Number.isNaN(at) ? Date.now() : at });
    }
    return letters;
  }).catch((error: unknown) => {
    // A consumer that never reached the broker has no queues.
    if ((error as { code?: unknown }).code === notFound) return [];
    throw error;
  });
