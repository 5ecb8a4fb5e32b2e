import { createHash } from 'node:crypto';
import { uuidRegex } from '@ordermill/contracts/library';
import type { CloudEvent } from '@ordermill/eventing/event-sourcing';
import { identityOf, propertiesOf, propertiesOfCopy, redriveHeaders, senderHeaders } from '@ordermill/eventing/internal';
import type { ConsumeMessage, Message } from 'amqplib';
import { type DeadLetter, uuidOf } from '../dead-letters/dead-letters.js';
import type { Copy } from './copies.js';

type Headers = Readonly<Record<string, unknown>>;

const unknownTime = new Date(0);

/** Reads any message of a dead-letter queue, also one that another program put there. */
export const letterOf = (service: string, { content, properties }: Message): DeadLetter => {
  const headers: Headers = properties.headers ?? {};
  const ownHeader = (name: string): unknown => headers[`x-ordermill-${name}`];
  const death = deathOf(headers);
  const id = textOf(ownHeader('letter-id'));
  const tries = ownHeader('tries');
  const failedAt = timeOf(ownHeader('failed-at')) ?? death.time ?? timeOf(properties.timestamp) ?? unknownTime;
  const routingKey = textOf(ownHeader('routing-key')) ?? death.routingKey;
  const identity = identityOf(content);
  // In a body that is not a CloudEvent, `id` and `type` can mean anything, so the message's properties count first. The routing key can stand
  // for the type, except on the default exchange, where it is the name of a queue.
  const typeFromRoute = ownHeader('exchange') === '' ? undefined : routingKey;
  const sent = isCloudEvent(content)
    ? undefined
    : { id: textOf(properties.messageId), type: textOf(properties.type) ?? typeFromRoute };
  return {
    id: `${service}.${id && uuidRegex.test(id) ? id : derivedId(content, properties.messageId, failedAt)}`,
    service,
    body: content,
    type: textOf(ownHeader('event-type')) ?? sent?.type ?? identity.type,
    subject: textOf(ownHeader('subject')) ?? identity.subject,
    eventId: textOf(ownHeader('event-id')) ?? sent?.id ?? identity.eventId,
    source: textOf(ownHeader('event-source')),
    ...(routingKey !== undefined && { routingKey }),
    headers: senderHeaders(properties),
    reason: textOf(ownHeader('reason')) ?? death.reason ?? 'unknown',
    error: textOf(ownHeader('error')) ?? '',
    stack: textOf(ownHeader('stack')) ?? '',
    tries: typeof tries === 'number' ? tries : 0,
    firstFailedAt: timeOf(ownHeader('earlier-failed-at')) ?? timeOf(ownHeader('first-failed-at')) ?? failedAt,
    failedAt,
  };
};

const isCloudEvent = (body: Buffer): boolean => body.includes('"specversion"');

/** The message that a redrive sends, with the properties and headers of the sender. */
export const redriveCopy = (message: ConsumeMessage, letter: DeadLetter, edited: Uint8Array | undefined): Copy => {
  const body = edited ? Buffer.from(edited) : message.content;
  const ofEvent = edited && isCloudEvent(body) ? propertiesOf(JSON.parse(body.toString()) as CloudEvent) : {};
  const headers = { ...redriveHeaders(message, { ...letter, letterId: uuidOf(letter) }), ...originOf(message) };
  return { body, options: { ...propertiesOfCopy(message.properties), ...ofEvent, headers } };
};

/** The same dead letter, with the same id, as a message that was never delivered. */
export const renewedCopy = (message: Message): Copy => {
  const letter = letterOf('', message);
  const own = Object.entries<unknown>(message.properties.headers ?? {}).filter(([name]) => name.startsWith('x-ordermill-'));
  const headers = {
    ...letter.headers,
    ...Object.fromEntries(own),
    ...originOf(message),
    'x-ordermill-letter-id': uuidOf(letter),
    'x-ordermill-reason': letter.reason,
    'x-ordermill-failed-at': letter.failedAt.toISOString(),
  };
  return { body: message.content, options: { ...propertiesOfCopy(message.properties), headers } };
};

/** If RabbitMQ dead-lettered a message itself, only `x-death` says where it was published. A copy loses that header, so it gets these instead. */
const originOf = ({ properties }: Message): Headers => {
  const { exchange, routingKey } = deathOf(properties.headers ?? {});
  return routingKey === undefined ? {} : { 'x-ordermill-exchange': exchange, 'x-ordermill-routing-key': routingKey };
};

/** The headers of messages that RabbitMQ dead-lettered itself: https://www.rabbitmq.com/docs/dlx#effects */
const deathOf = (headers: Headers) => {
  const deaths = headers['x-death'];
  const death: unknown = Array.isArray(deaths) ? deaths[0] : undefined;
  const exchange = valueIn(death, 'exchange');
  const routingKey = exchange ? textOf(valueIn(valueIn(death, 'routing-keys'), '0')) : undefined;
  return { exchange, routingKey, reason: textOf(valueIn(death, 'reason')), time: timeOf(valueIn(death, 'time')) };
};

const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

const valueIn = (object: unknown, name: string): unknown =>
  typeof object === 'object' && object !== null ? Object.entries(object).find(([key]) => key === name)?.[1] : undefined;

/** Reads ISO 8601, seconds, and timestamps as amqplib returns them in headers. */
const timeOf = (value: unknown): Date | undefined => {
  const seconds = typeof value === 'number' ? value : valueIn(value, 'value');
  const time = new Date(typeof seconds === 'number' ? seconds * 1000 : (textOf(value) ?? NaN));
  return Number.isNaN(time.getTime()) ? undefined : time;
};

/** A stable id for letters without one. Headers are left out, because RabbitMQ changes them with every delivery. */
const derivedId = (body: Buffer, ...marks: readonly unknown[]): string => {
  const hash = createHash('sha256').update(body).update(JSON.stringify(marks)).digest('hex');
  return [hash.slice(0, 8), hash.slice(8, 12), hash.slice(12, 16), hash.slice(16, 20), hash.slice(20, 32)].join('-');
};
