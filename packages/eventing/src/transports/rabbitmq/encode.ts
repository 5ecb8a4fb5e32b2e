import type { Options } from 'amqplib';
import { messageOf } from '../../core/database-client.js';
import type { CloudEvent } from '../../core/event.js';
import { isPromise } from '../../core/realms.js';
import { checkProperties } from './fields.js';

/** What the option `encode` returns: an event as a message in your own format. */
export interface EncodedMessage {
  /** The body of the message. A string is sent as UTF-8. */
  readonly body: Uint8Array | string;
  /** An existing exchange to publish to. Default: the exchange of the namespace. */
  readonly exchange?: string | undefined;
  /** Default: the type of the event. */
  readonly routingKey?: string | undefined;
  /** AMQP properties. By default a message is persistent, and has `messageId`, `type`, `correlationId` and `timestamp`. */
  readonly properties?: Options.Publish | undefined;
}

/** Calls the user's `encode`, and throws unless the result is a valid message, so that a test without a broker fails where RabbitMQ would. */
export const encodeWith = (
  encode: ((event: CloudEvent) => EncodedMessage | undefined) | undefined,
  event: CloudEvent,
): (EncodedMessage & { readonly body: Buffer }) | undefined => {
  const encoded: unknown = encode?.(event);
  if (encoded === undefined) return undefined;
  // The rejection of an async function must not end the process.
  if (isPromise(encoded)) encoded.catch(() => undefined);
  const message = (encoded ?? {}) as EncodedMessage;
  const { body, exchange, routingKey } = message;
  if (typeof body !== 'string' && !ArrayBuffer.isView(body))
    throw new TypeError('it must return undefined, or { body } with text or bytes, and must not be async');
  for (const [name, value] of Object.entries<unknown>({ exchange: exchange ?? '', routingKey: routingKey ?? '' }))
    if (typeof value !== 'string' || Buffer.byteLength(value) > 255)
      throw new TypeError(`${name}: must be text of at most 255 bytes`);
  try {
    if (message.properties) checkProperties(message.properties);
  } catch (cause) {
    throw new TypeError(`AMQP cannot carry the message: ${messageOf(cause)}`, { cause });
  }
  return { ...message, body: Buffer.from(body) };
};

/** What a bus keeps of an event while its message waits. Parsed data can take 20 times the memory of the message. */
export const withoutData = (event: CloudEvent): CloudEvent => ({ ...event, data: undefined });
