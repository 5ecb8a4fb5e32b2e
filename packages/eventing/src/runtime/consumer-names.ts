import { inspect } from 'node:util';
import { InvalidValue } from '../core/validation.js';
import type { ServiceLog } from '../outbox/log.js';
import { listKnownConsumers } from '../postgres/pauses.js';

/** `SERVICE` of `SERVICE` or `SERVICE.NAME`. */
export const serviceOf = (consumer: string): string => consumer.replace(/\..*/s, '');

/** The name that `consumer()` got. The default consumer has that of the service. */
export const shortNameOf = (consumer: string): string => consumer.slice(consumer.indexOf('.') + 1);

/**
 * Resolves with `SERVICE` or `SERVICE.NAME` for a short or a full name. Rejects with InvalidValue unless the consumer is among `own`, or another
 * instance has had it.
 */
export const findConsumer = async (
  { database, service }: Pick<ServiceLog, 'database' | 'service'>,
  own: readonly string[],
  name: unknown,
): Promise<string> => {
  if (name === undefined) return service;
  if (typeof name !== 'string')
    throw new InvalidValue(`name: must be the name of a consumer, or undefined for the default one, not ${inspect(name)}`);
  const known = new Set([...own, ...(await listKnownConsumers(database, service))]);
  const found = [`${service}.${name}`, name].find((consumer) => known.has(consumer));
  if (found) return found;
  throw new InvalidValue(
    `name: no instance of ${service} has had a consumer "${name}". Consumers: ${[...known].map(shortNameOf).join(', ')}`,
  );
};
