import type { ConsumeMessage, Options } from 'amqplib';
import { type CloudEvent, isUuid, newId } from '../../core/event.js';
import {
  type EarlierFailures,
  type Envelope,
  type Failed,
  type Failure,
  forcedHeader,
  type Message,
  type MessageProperties,
} from '../../core/ports.js';
import { shortenStack, shortenToBytes, truncate } from '../../core/shorten.js';
import { attemptsAfter } from '../../engine/attempt-counts.js';
import { isSeconds, isShortText, shortString, sizeOfHeader, textProperties } from './fields.js';
import type { Publication } from './publisher.js';

const contentType = 'application/cloudevents+json';

/** The AMQP properties of an event. A value that is too long for AMQP is left out, because the body has it too. */
export const propertiesOf = ({ id, type, correlationid, time }: CloudEvent): Options.Publish =>
  propertiesOfCopy({
    contentType,
    messageId: id,
    type,
    correlationId: correlationid,
    timestamp: Math.floor(Date.parse(time) / 1000),
  });

/**
 * Adds a header with the database queues that also have the event, so that their consumers do not handle both copies at once. The
 * event is then not unrouted even if no queue on the broker receives it.
 */
export const markAsCopied = (options: Options.Publish, queues: readonly string[]): void => {
  options.headers = { ...(options.headers as Headers | undefined), 'x-ordermill-copied-to': queues.slice(0, 200).join() };
  options.mandatory = false;
};

export const isCopiedTo = ({ envelope }: Message, queue: string | undefined): boolean => {
  const queues = envelope?.properties.headers?.['x-ordermill-copied-to'];
  return queue !== undefined && typeof queues === 'string' && queues.includes(queue);
};

type Copied = Readonly<Partial<Record<keyof MessageProperties, unknown>>>;

/** The AMQP properties of a copy. Any publisher may have sent the original. */
export const propertiesOfCopy = (original: Copied): Options.Publish => {
  const properties: Options.Publish = { persistent: true };
  for (const name of textProperties) {
    const value = original[name];
    if (isShortText(value)) properties[name] = value;
  }
  if (isSeconds(original.timestamp)) properties.timestamp = original.timestamp;
  if (typeof original.priority === 'number') properties.priority = original.priority;
  return properties;
};

// CC and BCC would send a copy to more queues. With `x-death`, RabbitMQ would take a retry for a cycle and drop it.
const ownHeaders = /^(B?CC$|x-ordermill-|x-(first-|last-)?death|x-(delivery|acquired)-count$)/;

/** The headers that the sender or a replay has set, up to 32 KiB. Leaves out those that amqplib can read, but not write. */
export const senderHeaders = ({ headers = {} }: MessageProperties): Headers => {
  let room = maxBytes.sender;
  return Object.fromEntries(
    Object.entries(headers).filter(([name, value]) => {
      const size = ownHeaders.test(name) && name !== forcedHeader ? Infinity : sizeOfHeader(name, value, room);
      if (size > room) return false;
      room -= size;
      return true;
    }),
  );
};

/** A copy of a message for one queue, with the sender's properties and headers. `expiration` is in milliseconds. */
export const copyTo = (queue: string, message: Message, added: Headers, expiration?: number): Publication => {
  const properties = message.envelope?.properties ?? {};
  const headers = { ...senderHeaders(properties), ...added };
  const options: Options.Publish = { ...propertiesOfCopy(properties), mandatory: true, headers };
  if (expiration !== undefined) options.expiration = expiration;
  return { exchange: '', routingKey: queue, body: Buffer.from(message.body), options };
};

/** The AMQP properties of a message that goes straight to one queue. Its consumer sees the exchange and the routing key of the envelope. */
export const propertiesOfReplay = ({ exchange, routingKey, properties }: Envelope): Options.Publish => ({
  ...propertiesOfCopy(properties),
  headers: { ...senderHeaders(properties), 'x-ordermill-exchange': exchange, 'x-ordermill-routing-key': routingKey },
  mandatory: true,
});

/** The failures of a message as its headers state them. Any publisher may have written the headers. */
export interface History {
  readonly failedDeliveries: number;
  /** The number of attempts before an operator redrove the message. */
  readonly earlierAttempts: number;
  readonly firstFailedAt: Date;
  /** The first failure before an operator redrove the message. */
  readonly earlierFailedAt?: Date;
  /** The exchange and routing key under which it was first published. */
  readonly exchange: string;
  readonly routingKey: string;
}

type Headers = Readonly<Record<string, unknown>>;

/** The attempts that have failed since the message was published or last redriven. */
const attemptsHeader = 'x-ordermill-attempts';

/** Any publisher can write the headers, so their counts are capped. */
const highestCount = 1_000;
/** Each failed delivery can have many attempts. */
const highestAttempts = highestCount ** 2;
// Far below a frame's 128 KiB and the 64 KiB that amqplib can encode.
const maxBytes = { error: 2_048, stack: 8_192, name: shortString, sender: 32_768 };

const textOf = (value: unknown, otherwise: string): string =>
  truncate(typeof value === 'string' ? value : otherwise, maxBytes.name);

const countOf = (value: unknown, highest = highestCount): number =>
  typeof value === 'number' && Number.isInteger(value) && value > 0 ? Math.min(value, highest) : 0;

/** Returns `now` for a time that is invalid or in the future. */
const pastTimeOf = (value: unknown, now: Date): Date => {
  const time = typeof value === 'string' ? Date.parse(value) : NaN;
  return time < now.getTime() ? new Date(time) : now;
};

export const historyOf = ({ fields, properties }: ConsumeMessage, now: Date): History => {
  const headers: Headers = properties.headers ?? {};
  const earlier = headers['x-ordermill-earlier-failed-at'];
  const route = {
    exchange: textOf(headers['x-ordermill-exchange'], fields.exchange),
    routingKey: textOf(headers['x-ordermill-routing-key'], fields.routingKey),
  };
  // Only a dead letter has both headers, so somebody has moved one back, for example with a shovel. It starts over, as after a
  // redrive.
  if (headers['x-ordermill-reason'] !== undefined && headers['x-ordermill-failed-at'] !== undefined)
    return {
      failedDeliveries: 0,
      earlierAttempts: countOf(headers['x-ordermill-tries']),
      firstFailedAt: now,
      earlierFailedAt: pastTimeOf(earlier ?? headers['x-ordermill-first-failed-at'], now),
      ...route,
    };
  return {
    failedDeliveries: countOf(headers['x-ordermill-rounds']),
    earlierAttempts: countOf(headers['x-ordermill-earlier-tries']),
    firstFailedAt: pastTimeOf(headers['x-ordermill-first-failed-at'], now),
    ...(earlier === undefined ? {} : { earlierFailedAt: pastTimeOf(earlier, now) }),
    ...route,
  };
};

/** By default, RabbitMQ closes a channel whose message is not acknowledged within 30 minutes. */
const longestInFlightMs = 20 * 60_000;
export const toMessage = (message: ConsumeMessage): Message => {
  const { content: body, fields, properties } = message;
  const {
    failedDeliveries,
    firstFailedAt,
    earlierAttempts: tries,
    earlierFailedAt,
    exchange,
    routingKey,
  } = historyOf(message, new Date());
  // A dead letter that a shovel has moved back has its own id.
  const letterId: unknown = properties.headers?.['x-ordermill-redriven'] ?? properties.headers?.['x-ordermill-letter-id'];
  const letter = typeof letterId === 'string' && isUuid(letterId) ? { letterId: letterId.toLowerCase() } : undefined;
  // Only a message that was a dead letter before has earlier failures.
  const earlier = (earlierFailedAt ?? letter) && { tries, firstFailedAt: earlierFailedAt ?? firstFailedAt, ...letter };
  const envelope = { exchange, routingKey, properties };
  const attempts = countOf(properties.headers?.[attemptsHeader], highestAttempts);
  return {
    body,
    failedDeliveries,
    ...(attempts > 0 && { attempts }),
    firstFailedAt,
    redelivered: fields.redelivered,
    releaseAt: performance.now() + longestInFlightMs,
    envelope,
    earlier,
  };
};

/** Whether the message is a retry, or a dead letter that was redriven. */
export const isCopy = ({ properties: { headers } }: ConsumeMessage): boolean =>
  headers !== undefined && ('x-ordermill-first-failed-at' in headers || 'x-ordermill-earlier-failed-at' in headers);

/** The reverse of `toMessage`. */
export const toHistory = ({ failedDeliveries, firstFailedAt = new Date(), earlier, envelope }: Message): History => ({
  failedDeliveries,
  firstFailedAt,
  earlierAttempts: earlier?.tries ?? 0,
  ...(earlier && { earlierFailedAt: earlier.firstFailedAt }),
  exchange: envelope?.exchange ?? '',
  routingKey: envelope?.routingKey ?? '',
});

/** The headers of a message that is waiting for a retry. */
export const retryHeaders = (
  { failedDeliveries, earlierAttempts, firstFailedAt, earlierFailedAt, exchange, routingKey }: History,
  { error }: Failure,
  uncounted = false,
): Headers => ({
  'x-ordermill-rounds': uncounted ? failedDeliveries : failedDeliveries + 1,
  'x-ordermill-earlier-tries': earlierAttempts,
  'x-ordermill-error': shortenToBytes(error, maxBytes.error),
  'x-ordermill-first-failed-at': firstFailedAt.toISOString(),
  ...(earlierFailedAt === undefined ? {} : { 'x-ordermill-earlier-failed-at': earlierFailedAt.toISOString() }),
  'x-ordermill-exchange': exchange,
  'x-ordermill-routing-key': routingKey,
});

/** The headers of `retryHeaders`, and the number of attempts if any have failed. */
export const buildRetryHeaders = (message: Message, retry: Extract<Failed, { type: 'retry' }>): Headers => {
  const attempts = attemptsAfter(message, retry);
  return { ...retryHeaders(toHistory(message), retry.failure, retry.uncounted), ...(attempts && { [attemptsHeader]: attempts }) };
};

/** Headers of a dead letter. `origin` is the queue to which a redrive returns it. */
export const deadLetterHeaders = (history: History, failure: Failure, origin: string, now: Date): Headers => ({
  ...retryHeaders(history, failure),
  'x-ordermill-first-failed-at': (history.earlierFailedAt ?? history.firstFailedAt).toISOString(),
  'x-ordermill-letter-id': failure.letterId ?? newId(),
  ...(failure.event && {
    'x-ordermill-event-id': truncate(failure.event.id, maxBytes.error),
    'x-ordermill-event-type': truncate(failure.event.type, maxBytes.name),
    'x-ordermill-subject': truncate(failure.event.subject, maxBytes.error),
  }),
  ...(failure.event?.source && { 'x-ordermill-event-source': truncate(failure.event.source, maxBytes.error) }),
  'x-ordermill-reason': failure.reason,
  'x-ordermill-stack': shortenStack(failure.stack, failure.error, maxBytes.stack),
  'x-ordermill-tries': history.earlierAttempts + failure.tries,
  'x-ordermill-origin': origin,
  'x-ordermill-failed-at': now.toISOString(),
});

/** Headers of a redriven message: the retry policy starts over, but the earlier tries, the first failure and the sender's headers are kept. */
export const redriveHeaders = (message: ConsumeMessage, { tries, firstFailedAt, letterId }: EarlierFailures): Headers => {
  const { exchange, routingKey } = historyOf(message, new Date());
  return {
    ...senderHeaders(message.properties),
    ...(letterId !== undefined && { 'x-ordermill-redriven': letterId }),
    'x-ordermill-earlier-tries': tries,
    'x-ordermill-earlier-failed-at': firstFailedAt.toISOString(),
    'x-ordermill-exchange': exchange,
    'x-ordermill-routing-key': routingKey,
  };
};
