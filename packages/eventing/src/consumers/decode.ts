import { readAttributes } from '../core/attributes.js';
import { decodeEnvelope, UnreadableMessage } from '../core/codec.js';
import type { CloudEvent } from '../core/event.js';
import { addExtensions } from '../core/extensions.js';
import type { Message } from '../core/ports.js';
import { isDate, isPromise } from '../core/realms.js';
import { toMessage } from '../core/thrown.js';
import type { DecodedEvent, ReceivedMessage } from '../engine/consumer-types.js';
import { senderHeaders } from '../transports/rabbitmq/messages.js';

/** Decodes a message with the user's `decode`. Throws UnreadableMessage `invalid` if that throws or does not return an event. */
export const decodeWith = (
  decode: (message: ReceivedMessage) => DecodedEvent,
  { body, envelope }: Message,
  exchange: string,
): CloudEvent => {
  const { routingKey = '', properties = {} } = envelope ?? {};
  const headers = senderHeaders(properties);
  try {
    // A copy, because a retry needs the original.
    const decoded: unknown = decode({ body: Buffer.from(body), routingKey, properties: { ...properties, headers } });
    if (isPromise(decoded)) decoded.catch(() => undefined); // reported in the next line
    if (typeof decoded !== 'object' || decoded === null || isPromise(decoded))
      throw new TypeError('it must return { id, type, data }, and must not be async');
    const { id, type, data, subject, source = `/${encodeURIComponent(exchange)}`, time, extensions } = decoded as DecodedEvent;
    const { traceparent } = headers;
    const flow = {
      correlationid: properties.correlationId,
      ...(typeof traceparent === 'string' && traceparent.length <= 255 && { traceparent }),
    };
    const given = {
      id,
      type,
      subject,
      source,
      time: isDate(time) && !Number.isNaN(time.getTime()) ? time.toISOString() : time,
    };
    const attributes = {
      specversion: '1.0',
      ...Object.fromEntries(Object.entries<unknown>(given).filter(([, value]) => value !== null)),
    };
    const faults = readAttributes(attributes);
    if (faults.length > 0) throw new TypeError(`in its result, ${faults.join('; ')}`);
    return {
      ...decodeEnvelope({}, Buffer.from(JSON.stringify({ ...attributes, ...flow }))),
      ...addExtensions('extensions', extensions),
      data,
    };
  } catch (error) {
    throw new UnreadableMessage('invalid', `decode: ${toMessage(error)}`, { cause: error });
  }
};
