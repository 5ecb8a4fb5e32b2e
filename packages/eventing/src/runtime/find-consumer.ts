import { inspect } from 'node:util';
import { shortNameOf } from '../core/consumer-names.js';
import { InvalidValue } from '../core/validation.js';
import type { ServiceLog } from '../outbox/log.js';
import { listKnownConsumers } from '../postgres/pauses.js';

/**
 * Resolves a short or full name to `SERVICE` or `SERVICE.NAME`. Rejects with InvalidValue unless the consumer is in `own`, or the
 * database knows it from another instance.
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
