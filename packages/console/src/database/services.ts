import { messageOf, withDeadline } from '@ordermill/eventing/internal';
import { DomainError, invalidField } from '@ordermill/kernel';
import { OutdatedSchema } from './errors.js';
import type { ServiceDatabase } from './service-database.js';

/** The database of one service, or of all services. Throws `invalid_request` for an unknown service. */
export const databasesOf = (databases: readonly ServiceDatabase[], service: string | undefined): readonly ServiceDatabase[] =>
  chooseByName('service', databases, service, (database) => database.service);

/** The item with that name, or all items if there is no name. Throws `invalid_request` about `field` for an unknown name. */
export const chooseByName = <Item>(
  field: string,
  items: readonly Item[],
  name: string | undefined,
  nameOf: (item: Item) => string,
): readonly Item[] => {
  if (name === undefined) return items;
  const found = findByName(items, name, nameOf);
  if (!found) throw invalidField(field, `must be one of ${items.map(nameOf).join(', ')}`);
  return [found];
};

/** Finds a name in any letter case. If two names differ only in case, it must be spelled exactly. */
export const findByName = <Item>(items: readonly Item[], name: string, nameOf: (item: Item) => string): Item | undefined => {
  const similar = items.filter((item) => nameOf(item).toLowerCase() === name.toLowerCase());
  return similar.length === 1 ? similar[0] : similar.find((item) => nameOf(item) === name);
};

export const noAnswerFrom = (services: readonly string[]): DomainError =>
  new DomainError('unavailable', 'service_unavailable', `No answer from ${services.join(', ')}. Try again in a moment.`);

/** The gateway gives up after 30 seconds, and could not say which database is to blame. */
const readTimeoutMs = 25_000;

export const readInTime = <Result>(reading: Promise<Result>): Promise<Result> =>
  withDeadline(reading, readTimeoutMs, () => {
    throw new DomainError('unavailable', 'store_unavailable', `no answer within ${readTimeoutMs / 1_000} seconds`);
  });

/** Reads all databases in parallel. Throws `service_unavailable` when none can be reached. */
export const readAll = async <Result>(
  databases: readonly ServiceDatabase[],
  read: (database: ServiceDatabase) => Promise<Result>,
): Promise<{ readonly results: readonly Result[]; readonly unavailable: readonly string[] }> => {
  const results: Result[] = [];
  const unavailable: string[] = [];
  const outcomes = await Promise.allSettled(databases.map((database) => readInTime(read(database))));
  outcomes.forEach((outcome, index) => {
    if (outcome.status === 'fulfilled') results.push(outcome.value);
    else if (outcome.reason instanceof DomainError && outcome.reason.kind === 'unavailable')
      unavailable.push(databases[index]?.service ?? '');
    else throw outcome.reason;
  });
  if (results.length > 0) return { results, unavailable };
  const reason: unknown = outcomes.find((outcome) => outcome.status === 'rejected')?.reason ?? 'none is configured';
  if (reason instanceof OutdatedSchema) throw new DomainError('unavailable', 'service_unavailable', reason.message);
  throw new DomainError('unavailable', 'service_unavailable', `No database can be read: ${messageOf(reason)}.`);
};

/** One list from the databases of all services, or only from the `service` that the query names. */
export const listFrom = async <Item>(
  databases: readonly ServiceDatabase[],
  { service, limit }: { readonly service?: string | undefined; readonly limit?: number },
  read: (database: ServiceDatabase) => Promise<readonly Item[]>,
): Promise<{ readonly data: readonly Item[]; readonly unavailable: readonly string[] }> => {
  const { results, unavailable } = await readAll(databasesOf(databases, service), read);
  return { data: results.flat().slice(0, limit), unavailable };
};
