import type { z } from 'zod';
import { orderId } from './fields.js';

/** The services and their API paths. The gateway forwards requests to a service by path. */
export const servicePaths = {
  order: '/api/orders',
  payment: '/api/payments',
  voucher: '/api/vouchers',
  'event-store': '/api/events',
} as const;

/** Each service has a queue of this name. */
export type ServiceName = keyof typeof servicePaths;

export const serviceNames = Object.keys(servicePaths) as [ServiceName, ...ServiceName[]];

/** A record with an entry for every service. */
export const forEveryService = <Entry>(entryOf: (service: ServiceName) => Entry): Record<ServiceName, Entry> =>
  Object.fromEntries(serviceNames.map((service) => [service, entryOf(service)])) as Record<ServiceName, Entry>;

/** Stores every event, also of unknown types. No event lists it as a consumer. */
export const archiveService = 'event-store' satisfies ServiceName;

/** An event that services publish to each other. */
export interface EventDefinition<Type extends string = string, Schema extends z.ZodType = z.ZodType> {
  readonly type: Type;
  /** One sentence for the documents: what happened. */
  readonly description: string;
  /** CloudEvents `source`: `/` and the service that publishes it. */
  readonly source: `/${string}`;
  readonly version: number;
  /** The schema of the newest version. */
  readonly data: Schema;
  /** The subject is the id of the order, in lower case. */
  readonly subject: z.ZodType<string>;
  /** `upcasters[n]` turns data of version n into version n + 1. */
  readonly upcasters: Readonly<Record<number, (data: unknown) => unknown>>;
  /** The services that handle it. Every process declares their queues before it publishes. */
  readonly consumers: readonly ServiceName[];
  /** Services that handled it in an earlier version. Their queues no longer receive it. */
  readonly formerConsumers: readonly ServiceName[];
}

type Options<Consumer extends ServiceName> = Pick<EventDefinition, 'description'> &
  Partial<Pick<EventDefinition, 'version' | 'upcasters' | 'formerConsumers'>> & { readonly consumers?: readonly Consumer[] };

/**
 * A version above 1 needs an upcaster for each version before it.
 *
 * @example
 * const packed = defineEvent('warehouse.packed', z.object({ box: z.string() }), { description: 'The order was packed.' });
 */
export const defineEvent = <const Type extends string, Schema extends z.ZodType, Consumer extends ServiceName = never>(
  type: Type,
  data: Schema,
  { description, version = 1, upcasters = {}, consumers = [], formerConsumers = [] }: Options<Consumer>,
): EventDefinition<Type, Schema> & { readonly consumers: readonly Consumer[] } => {
  const source = `/${type.split('.')[0] ?? ''}` as const;
  const definition = { type, description, source, version, data, subject: orderId, upcasters, consumers, formerConsumers };
  // If a service lists only `definition.data` in its `events`, @ordermill/eventing finds the version here. Types can share a schema.
  if (version > 1) Object.defineProperty(data, Symbol.for(`ordermill.event:${type}`), { value: definition, configurable: true });
  return definition;
};
