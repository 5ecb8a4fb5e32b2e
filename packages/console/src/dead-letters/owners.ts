// Finds the consumers whose dead letters a request is about.
import { DomainError, invalidField } from '@ordermill/kernel';
import type { ServiceDatabase } from '../database/service-database.js';
import { databasesOf, findByName } from '../database/services.js';
import { consumerOf, serviceOf, uuidOf } from './dead-letters.js';

/** A consumer that can have dead letters, and the database of its service. */
export interface Owner {
  readonly consumer: string;
  readonly database: ServiceDatabase;
}

/** One consumer, the consumers of one service, or all consumers. Throws `invalid_request` for an unknown name. */
export const selectOwners = async (
  databases: readonly ServiceDatabase[],
  filter: { readonly service?: string | undefined; readonly consumer?: string | undefined },
): Promise<readonly Owner[]> => {
  // Lists show a consumer such as `shipping.labels` in their field `service`, so that filter takes a consumer too.
  const consumerName = filter.consumer ?? (filter.service?.includes('.') ? filter.service : undefined);
  const name = filter.service ?? consumerName;
  const selected = databasesOf(databases, name && serviceOf(name));
  const owners = (await Promise.all(selected.map(listOwners))).flat();
  if (consumerName === undefined) return owners;

  const found = findByName(owners, consumerName, ({ consumer }) => consumer);
  if (found) return [found];
  // While the database is down, `consumerNames` returns an incomplete list. This read then rejects, so the name is not called unknown.
  await owners[0]?.database.consumers();
  throw invalidField('consumer', `must be one of ${owners.map(({ consumer }) => consumer).join(', ')}`);
};

const listOwners = async (database: ServiceDatabase): Promise<readonly Owner[]> =>
  (await database.consumerNames()).map((consumer) => ({ database, consumer }));

/** Takes the id of a dead letter in any letter case, and returns its owner and the id as it is stored. Throws `dead_letter_not_found`. */
export const resolveLetterId = async (
  databases: readonly ServiceDatabase[],
  typedId: string,
): Promise<{ readonly owner: Owner; readonly id: string }> => {
  const [owner] = await selectOwners(databases, { consumer: consumerOf({ id: typedId }) }).catch((error: unknown) => {
    if (error instanceof DomainError && error.kind === 'invalid') return [];
    throw error;
  });
  if (!owner) throw letterNotFound();
  return { owner, id: `${owner.consumer}.${uuidOf({ id: typedId }).toLowerCase()}` };
};

export const letterNotFound = (): DomainError =>
  new DomainError('not-found', 'dead_letter_not_found', 'There is no dead letter with this id.');
