import { encodeEvent } from '../core/codec.js';
import type { CloudEvent } from '../core/event.js';
import { type Envelope, forcedHeader, RefusedEvent } from '../core/ports.js';
import { toText } from '../core/thrown.js';
import { encodeWith } from './rabbitmq/encode.js';
import { propertiesOf } from './rabbitmq/messages.js';

export interface RoutedMessage {
  readonly body: Uint8Array;
  readonly envelope: Envelope;
}

/** The message of an event as RabbitMQ would deliver it, for the buses without RabbitMQ. */
export const routedMessageOf = (
  event: CloudEvent,
  exchange: string,
  encode?: Parameters<typeof encodeWith>[0],
): RoutedMessage | RefusedEvent => {
  try {
    const encoded = encodeWith(encode, event);
    const properties = propertiesOf(event);
    if (encoded) delete properties.contentType;
    return {
      body: encoded?.body ?? encodeEvent(event),
      envelope: {
        exchange: encoded?.exchange ?? exchange,
        routingKey: encoded?.routingKey ?? event.type,
        properties: Object.assign(properties, encoded?.properties),
      },
    };
  } catch (error) {
    return new RefusedEvent(`encode failed: ${toText(error)}`, { cause: error });
  }
};

/** Marks a message of a replay with `force`. */
export const markAsForced = ({ body, envelope }: RoutedMessage): RoutedMessage => {
  const headers = { ...envelope.properties.headers, [forcedHeader]: true };
  return { body, envelope: { ...envelope, properties: { ...envelope.properties, headers } } };
};
