import { setTimeout as sleep } from 'node:timers/promises';
import type { EventType } from '@ordermill/contracts';
import { until } from '@ordermill/testbed';
import { connect } from 'amqplib';
import type { Random } from './random.js';

export interface PoisonMessage {
  /** Milliseconds after the start of the load. */
  readonly at: number;
  readonly routingKey: EventType;
  /** Unique. */
  readonly body: string;
}

const exchange = 'ordermill.events';
const pauseMs = 500;
const maxOutageMs = 600_000;

/** Plans messages that no service can handle. */
export const planPoisonMessages = (random: Random, count: number, durationMs: number): readonly PoisonMessage[] =>
  Array.from({ length: count }, (_, index) => ({
    at: ((index + random.fraction()) / count) * durationMs,
    routingKey: random.pick(['order.created', 'payment.confirmed', 'order.sent']),
    body: random.pick([`poison ${index + 1}`, `{"specversion":"1.0","poison":${index + 1}}`]),
  }));

/** Publishes each message at its time, and again until the broker has confirmed it. */
export const publishPoisonMessages = async (plan: readonly PoisonMessage[], url: string, signal: AbortSignal): Promise<void> => {
  const began = performance.now();
  for (const message of plan) {
    await sleep(Math.max(0, message.at - (performance.now() - began)), undefined, { signal });
    const publish = (): Promise<boolean> => {
      signal.throwIfAborted();
      return isConfirmed(url, message);
    };
    await until(publish, { goal: `RabbitMQ confirms "${message.body}"`, pauseMs, timeoutMs: maxOutageMs });
  }
};

const isConfirmed = async (url: string, { routingKey, body }: PoisonMessage): Promise<boolean> => {
  try {
    const connection = await connect(url, { timeout: 5_000 });
    connection.on('error', () => undefined);
    const channel = await connection.createConfirmChannel();
    channel.publish(exchange, routingKey, Buffer.from(body), { persistent: true });
    const outcome = await Promise.race([channel.waitForConfirms().then(() => true), sleep(5_000, false, { ref: false })]);
    await Promise.race([connection.close(), sleep(1_000, undefined, { ref: false })]);
    return outcome;
  } catch {
    return false;
  }
};
