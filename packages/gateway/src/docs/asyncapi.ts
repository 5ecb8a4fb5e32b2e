import { catalog } from '@ordermill/contracts';
import { dataSchemaOf, namesOf, servicesOf } from '@ordermill/eventing/event-sourcing';
import type { DescribedEvent, ServiceDescription } from '@ordermill/service-kit/internal';
import { z } from 'zod';
import { type JsonSchema, sampleOf, schemasOf, toJsonSchemas, version } from './schemas.js';

const namespace = 'ordermill';
const { exchange } = namesOf(namespace, '');

const description = `Events about orders, payments and vouchers. They are CloudEvents 1.0 in structured JSON on the topic exchange \`${exchange}\`.
The routing key is the type of the event.

To receive events, bind a queue of your own. You can also publish events of your own types.

Every event arrives at least once, and events of one subject arrive in order. If \`source\` and \`id\` are the same as before, the event is a repeat:
ignore it. Messages are persistent. Their AMQP properties \`messageId\`, \`type\` and \`correlationId\` are the id, the type and the correlationid of the
event. Messages that a service cannot handle wait in \`${namespace}.SERVICE.dlq\` for an operator.`;

/** The events as AsyncAPI 3.0, generated from the schemas that validate them. */
export const asyncApi = (added: readonly ServiceDescription[] = []): object => {
  const events = listEvents(added);
  const channels: Record<string, object> = {};
  const operations: Record<string, object> = {};
  for (const { type, source } of events) {
    channels[type] = eventChannel(type);
    if (source === undefined) continue;
    operations[`send.${type}`] = {
      action: 'send',
      channel: { $ref: `#/channels/${type}` },
      summary: `The service ${source.slice(1)} publishes ${type}.`,
      messages: [{ $ref: `#/channels/${type}/messages/${type}` }],
      bindings: { amqp: { deliveryMode: 2, bindingVersion: '0.3.0' } },
    };
  }
  for (const [service, types] of Object.entries(servicesOf(catalog))) {
    const { queue } = namesOf(namespace, service);
    channels[queue] = queueChannel(service, queue, types);
    operations[`receive.${service}`] = {
      action: 'receive',
      channel: { $ref: `#/channels/${queue}` },
      summary: `The service ${service} handles the messages in its queue.`,
      messages: types.map((type) => ({ $ref: `#/channels/${queue}/messages/${type}` })),
      bindings: { amqp: { ack: true, bindingVersion: '0.3.0' } },
    };
  }
  return {
    asyncapi: '3.0.0',
    info: { title: 'Ordermill events', version, description, license: { name: 'MIT' }, tags: [{ name: 'CloudEvents' }] },
    defaultContentType: 'application/cloudevents+json',
    servers: { broker: { host: 'localhost:5672', protocol: 'amqp', description: 'RabbitMQ 3.10 or later, at AMQP_URL.' } },
    channels,
    operations,
    components: {
      schemas: { ...Object.fromEntries(events.map(({ type, payload }) => [type, payload])), ...schemasOf(added) },
      messages: Object.fromEntries(events.map((event) => [event.type, messageOf(event)])),
    },
  };
};

const messagesOf = (types: readonly string[]) =>
  Object.fromEntries(types.map((type) => [type, { $ref: `#/components/messages/${type}` }]));

const eventChannel = (type: string) => ({
  address: type,
  title: type,
  description: `All events of the type \`${type}\`.`,
  messages: messagesOf([type]),
  bindings: {
    amqp: {
      is: 'routingKey',
      exchange: { name: exchange, type: 'topic', durable: true, autoDelete: false },
      bindingVersion: '0.3.0',
    },
  },
});

const queueChannel = (service: string, queue: string, types: readonly string[]) => ({
  address: queue,
  title: queue,
  description: `The queue of the service ${service}. It is bound to \`${exchange}\` with each of these types.`,
  messages: messagesOf(types),
  bindings: {
    amqp: { is: 'queue', queue: { name: queue, durable: true, exclusive: false, autoDelete: false }, bindingVersion: '0.3.0' },
  },
});

interface DocumentedEvent extends Omit<DescribedEvent, 'data'> {
  /** The schema of the whole event. */
  readonly payload: JsonSchema;
}

/** The shop's events, and those of added services. If several services list a type, its publisher describes it. */
export const listEvents = (added: readonly ServiceDescription[]): readonly DocumentedEvent[] => {
  const ofShop = Object.values(catalog).map(({ data, subject, ...event }) => {
    const fields = { subject: subject.meta({ ...subject.meta(), description: 'The id of the order.' }), data };
    return { ...event, payload: payloadOf(event, fields) };
  });
  const listed = added.flatMap(({ events }) => events).toSorted((a, b) => Number(Boolean(a.source)) - Number(Boolean(b.source)));
  const ofServices = [...new Map(listed.map((event) => [event.type, event])).values()].map(({ data, ...event }) => {
    const envelope = payloadOf(event, {});
    return { ...event, payload: { ...envelope, properties: { ...envelope.properties, data } } };
  });
  return [...ofShop, ...ofServices];
};

const payloadOf = (event: Omit<DescribedEvent, 'data'>, fields: z.ZodRawShape): JsonSchema => {
  const payload = z.object({
    ...attributes,
    type: z.literal(event.type),
    source: event.source === undefined ? attributes.source : z.literal(event.source),
    dataschema: z.literal(dataSchemaOf(event.type, event.version)),
    ...fields,
  });
  return toJsonSchemas({}, [payload], { io: 'output', target: 'draft-07' }).schemaOf(payload);
};

const exampleId = '01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e';

// The attributes that Ordermill's services set. Other publishers may omit some of them.
const attributes = {
  specversion: z.literal('1.0'),
  source: z.string(),
  type: z.string(),
  subject: z.string(),
  dataschema: z.string(),
  data: z.unknown(),
  id: z
    .string()
    .min(1)
    .max(255)
    .meta({ description: 'Unique for each source. The same id means the same event.', examples: [exampleId] }),
  time: z.iso.datetime().meta({ examples: ['2026-11-21T05:53:17.650Z'] }),
  datacontenttype: z.literal('application/json'),
  correlationid: z.string().meta({
    description: 'The same for all events that one request has caused.',
    examples: ['01a1fcaa-8b52-7417-a60b-52b7150fb667'],
  }),
  causationid: z
    .string()
    .optional()
    .meta({ description: 'The id of the event that caused this one.', examples: [exampleId] }),
  sequence: z
    .string()
    .regex(/^\d+$/)
    .meta({ description: 'Digits. It grows with each event of one source about one subject.', examples: ['1'] }),
  actor: z.string().meta({ description: 'The user or the service that caused the event.', examples: ['demo'] }),
  traceparent: z
    .string()
    .optional()
    .meta({ examples: ['00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01'] }),
};

export const describeOrigin = (event: DocumentedEvent): string =>
  `Version ${event.version}. Published by ${event.source === undefined ? 'another program' : `the service ${event.source.slice(1)}`}.`;

const messageOf = (event: DocumentedEvent) => ({
  name: event.type,
  title: event.type,
  summary: event.description,
  description: describeOrigin(event),
  contentType: 'application/cloudevents+json',
  correlationId: { location: '$message.payload#/correlationid' },
  payload: { $ref: `#/components/schemas/${event.type}` },
  bindings: { amqp: { messageType: event.type } },
  examples: [{ name: 'example', payload: sampleOf(event.payload, {}) }],
});
