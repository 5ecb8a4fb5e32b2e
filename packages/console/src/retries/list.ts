import type { RetryQuery } from '@ordermill/contracts/library';
import { firstRows } from '@ordermill/eventing/internal';
import { isError } from '@ordermill/kernel';
import { z } from 'zod';
import { codeOf, withoutAccess } from '../database/errors.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { chooseByName, databasesOf, readAll } from '../database/services.js';
import { serviceOf } from '../dead-letters/dead-letters.js';
import { invalidCursor } from '../http/paging.js';
import { readRetries, type Retry, retryColumns, type RetryStore, storesOf } from './stores.js';

/** Where a retry stands in the list, which is sorted by its consumer, then by the number of its store, and then by that store's `order`. */
const positionSchema = z.object({ consumer: z.string(), store: z.int(), key: z.array(z.string()) });
type Position = z.infer<typeof positionSchema>;

const maxFound = 10_000;

interface Entry {
  readonly retry: Retry;
  readonly position: Position;
}

interface RetryPage {
  readonly data: readonly Retry[];
  readonly nextCursor: string | null;
  readonly unavailable: readonly string[];
}

/** A page reads only its own retries, however many there are. In PostgreSQL's queues, it also reads the other jobs that are due between them. */
export const listRetries = async (databases: readonly ServiceDatabase[], query: RetryQuery): Promise<RetryPage> => {
  const { service, consumer, limit, cursor } = query;
  const after = cursor === undefined ? undefined : parsePosition(cursor);
  const chosen = databasesOf(databases, service ?? (consumer && serviceOf(consumer)));
  const { results, unavailable } = await readAll(chosen, (database) => readEntries(database, consumer, after, limit + 1));
  // The sort is stable, so the entries of each consumer keep their order.
  const entries = results.flat().toSorted((a, b) => compareNames(a.retry.consumer, b.retry.consumer));
  const last = entries.length > limit ? entries[limit - 1] : undefined;
  return {
    data: entries.slice(0, limit).map(({ retry }) => retry),
    nextCursor: last ? Buffer.from(JSON.stringify(last.position)).toString('base64url') : null,
    unavailable,
  };
};

/**
 * The retries of these events at one consumer, in the stores that the console's role may read. Jobs have no index of event ids, so this reads the
 * whole backlog of a queue in PostgreSQL.
 */
export const findRetries = async (
  database: ServiceDatabase,
  consumer: string,
  eventIds: readonly string[],
): Promise<readonly Retry[]> => {
  const found: Retry[] = [];
  for (const { rows } of await storesOf(database)) {
    const text = firstRows(`select ${retryColumns} from (${rows}) retry where event_id = any($2)`, maxFound);
    found.push(...(await readRetries(database, { text, values: [consumer, eventIds] }).catch(withoutAccess)));
  }
  return found;
};

/** The first `limit` entries of one service that follow `after`. */
const readEntries = async (
  database: ServiceDatabase,
  onlyConsumer: string | undefined,
  after: Position | undefined,
  limit: number,
): Promise<readonly Entry[]> => {
  const stores = await storesOf(database);
  const entries: Entry[] = [];
  for (const consumer of await chooseConsumers(database, onlyConsumer)) {
    for (const [number, store] of stores.entries()) {
      const comparison = after ? compareNames(consumer, after.consumer) || number - after.store : 1;
      const isOnEarlierPages = comparison < 0;
      if (isOnEarlierPages) continue;
      const afterKey = comparison === 0 ? after?.key : undefined;
      for (const { key, ...retry } of await readStore(database, store, consumer, afterKey, limit - entries.length))
        entries.push({ retry, position: { consumer, store: number, key } });
      if (entries.length === limit) return entries;
    }
  }
  return entries;
};

/** A consumer with a typing error is refused, because its empty list would look like good news. */
const chooseConsumers = async (database: ServiceDatabase, onlyConsumer: string | undefined): Promise<readonly string[]> => {
  const recorded = (await database.consumers()).map(({ consumer }) => consumer);
  const names = [...new Set([database.service, ...recorded])].toSorted(compareNames);
  return chooseByName('consumer', names, onlyConsumer, (name) => name);
};

const readStore = async (
  database: ServiceDatabase,
  { rows, order }: RetryStore,
  consumer: string,
  afterKey: readonly string[] | undefined,
  limit: number,
): Promise<readonly (Retry & Pick<Position, 'key'>)[]> => {
  if (afterKey && afterKey.length !== order.length) throw invalidCursor();
  const columns = order.join(', ');
  const isAfterKey = afterKey ? `(${columns}) > (${afterKey.map((_value, index) => `$${index + 2}`).join(', ')})` : 'true';
  const ordered = `select ${retryColumns}, json_build_array(${columns}) as key from (${rows}) retry
                   where ${isAfterKey} order by ${order.map((column) => `retry.${column}`).join(', ')}`;
  try {
    return await readRetries(database, { text: firstRows(ordered, limit), values: [consumer, ...(afterKey ?? [])] });
  } catch (error) {
    throw afterKey && isDataException(error) ? invalidCursor() : error;
  }
};

/** PostgreSQL could not read a parameter as the type of its column. */
const isDataException = (error: unknown): boolean =>
  (codeOf(error) ?? codeOf(isError(error) ? error.cause : undefined))?.startsWith('22') === true;

const compareNames = (a: string, b: string): number => Number(a > b) - Number(a < b);

const parsePosition = (cursor: string): Position => {
  try {
    return positionSchema.parse(JSON.parse(Buffer.from(cursor, 'base64url').toString()));
  } catch {
    throw invalidCursor();
  }
};
