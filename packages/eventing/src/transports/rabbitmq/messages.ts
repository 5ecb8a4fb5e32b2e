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

/** With `routingKeyOf`, the route under which a message was first published. */
const exchangeOf = ({ fields, properties }: ConsumeMessage): string =>
  textOf(properties.headers?.['x-ordermill-exchange'], fields.exchange);

const routingKeyOf = ({ fields, properties }: ConsumeMessage): string =>
  textOf(properties.headers?.['x-ordermill-routing-key'], fields.routingKey);

/** By default, RabbitMQ closes a channel whose message is not acknowledged within 30 minutes. */
const longestInFlightMs = 20 * 60_000;
/** Reads a message with the failures that its headers state. Any publisher may have written the headers. */
export const toMessage = (message: ConsumeMessage, now = new Date()): Message => {
  const { content: body, fields, properties } = message;
  const headers: Headers = properties.headers ?? {};
  // Only a dead letter has both headers, so somebody has moved one back, for example with a shovel. It starts over, as after a
  // redrive.
  const isMovedBack = headers['x-ordermill-reason'] !== undefined && headers['x-ordermill-failed-at'] !== undefined;
  const attempts = countOf(headers[attemptsHeader], highestAttempts);
  return {
    body,
    failedDeliveries: isMovedBack ? 0 : countOf(headers['x-ordermill-rounds']),
    ...(attempts > 0 && { attempts }),
    firstFailedAt: isMovedBack ? now : pastTimeOf(headers['x-ordermill-first-failed-at'], now),
    redelivered: fields.redelivered,
    releaseAt: performance.now() + longestInFlightMs,
    envelope: { exchange: exchangeOf(message), routingKey: routingKeyOf(message), properties },
    earlier: readEarlierFailures(headers, isMovedBack, now),
  };
};

/** Only a message that was a dead letter before has earlier failures. */
const readEarlierFailures = (headers: Headers, isMovedBack: boolean, now: Date): EarlierFailures | undefined => {
  // A dead letter that a shovel has moved back has its own id.
  const letterId = headers['x-ordermill-redriven'] ?? headers['x-ordermill-letter-id'];
  const letter = typeof letterId === 'string' && isUuid(letterId) ? { letterId: letterId.toLowerCase() } : undefined;
  const failedAt = headers['x-ordermill-earlier-failed-at'];
  if (!isMovedBack && !letter && failedAt === undefined) return undefined;
  return {
    tries: countOf(isMovedBack ? headers['x-ordermill-tries'] : headers['x-ordermill-earlier-tries']),
    firstFailedAt: pastTimeOf(failedAt ?? headers['x-ordermill-first-failed-at'], now),
    ...letter,
  };
};

/** Whether the message is a retry, or a dead letter that was redriven. */
export const isCopy = ({ properties: { headers } }: ConsumeMessage): boolean =>
  headers !== undefined && ('x-ordermill-first-failed-at' in headers || 'x-ordermill-earlier-failed-at' in headers);

/** The headers of a message that is waiting for a retry. */
export const retryHeaders = (
  { failedDeliveries, firstFailedAt = new Date(), earlier, envelope }: Message,
  { error }: Failure,
  uncounted = false,
): Headers => ({
  'x-ordermill-rounds': uncounted ? failedDeliveries : failedDeliveries + 1,
  'x-ordermill-earlier-tries': earlier?.tries ?? 0,
  'x-ordermill-error': shortenToBytes(error, maxBytes.error),
  'x-ordermill-first-failed-at': firstFailedAt.toISOString(),
  ...(earlier && { 'x-ordermill-earlier-failed-at': earlier.firstFailedAt.toISOString() }),
  'x-ordermill-exchange': envelope?.exchange ?? '',
  'x-ordermill-routing-key': envelope?.routingKey ?? '',
});

/** The headers of `retryHeaders`, and the number of attempts if any have failed. */
export const buildRetryHeaders = (message: Message, retry: Extract<Failed, { type: 'retry' }>): Headers => {
  const attempts = attemptsAfter(message, retry);
  return { ...retryHeaders(message, retry.failure, retry.uncounted), ...(attempts && { [attemptsHeader]: attempts }) };
};

/** Headers of a dead letter. `origin` is the queue to which a redrive returns it. */
export const deadLetterHeaders = (message: Message, failure: Failure, origin: string, now: Date): Headers => ({
  ...retryHeaders(message, failure),
  ...(message.earlier && { 'x-ordermill-first-failed-at': message.earlier.firstFailedAt.toISOString() }),
  'x-ordermill-letter-id': failure.letterId ?? newId(),
  ...(failure.event && {
    'x-ordermill-event-id': truncate(failure.event.id, maxBytes.error),
    'x-ordermill-event-type': truncate(failure.event.type, maxBytes.name),
    'x-ordermill-subject': truncate(failure.event.subject, maxBytes.error),
  }),
  ...(failure.event?.source && { 'x-ordermill-event-source': truncate(failure.event.source, maxBytes.error) }),
  'x-ordermill-reason': failure.reason,
  'x-ordermill-stack': shortenStack(failure.stack, failure.error, maxBytes.stack),
  'x-ordermill-tries': (message.earlier?.tries ?? 0) + failure.tries,
  'x-ordermill-origin': origin,
  'x-ordermill-failed-at': now.toISOString(),
});

/** Headers of a redriven message: the retry policy starts over, but the earlier tries, the first failure and the sender's headers are kept. */
export const redriveHeaders = (message: ConsumeMessage, { tries, firstFailedAt, letterId }: EarlierFailures): Headers => ({
  ...senderHeaders(message.properties),
  ...(letterId !== undefined && { 'x-ordermill-redriven': letterId }),
  'x-ordermill-earlier-tries': tries,
  'x-ordermill-earlier-failed-at': firstFailedAt.toISOString(),
  'x-ordermill-exchange': exchangeOf(message),
  'x-ordermill-routing-key': routingKeyOf(message),
});
