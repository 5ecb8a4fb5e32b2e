// Separate from database.ts, because the entry `internal` exports these names and must load without TypeORM.
import { DomainError } from '@ordermill/kernel';
import pg from 'pg';
import {
  chainOf,
  codeOf,
  connectionStateAfter,
  isConnectionError,
  isOutage,
  lockTimeout,
  sqlStateOf,
} from '../core/database-client.js';

/** A statement fails after this many milliseconds. */
export const longestQuery = 30_000;

/** Another transaction has written the same stream version, inbox row or unique value. Running the work again uses its result. */
export class ConcurrencyConflict extends Error {
  override readonly name = 'ConcurrencyConflict';
}

/** Two services in one database use the same name for a table, a category of streams or a projection. */
export class NameConflict extends Error {
  override readonly name = 'NameConflict';

  constructor(kind: string, name: string, owner: string, service: string) {
    super(
      `The services ${owner} and ${service} share a database, and both use the ${kind} "${name}". Give one of them another name. ` +
        `If it has moved to ${service}, change its row in eventing.name_owners`,
    );
  }
}

// A unique violation, a serialization failure, a deadlock, and the division by zero of `failUnless` in transaction.ts.
const conflict = /^(23505|40001|40P01|22012)$/;
// Text with a character that PostgreSQL cannot store, such as NUL.
const unstorable = /^(22021|22P05)$/;
// 22P02 is any malformed value. Among our parameters that is only JSON with half of a surrogate pair.
const isBrokenJson = (error: unknown): boolean =>
  error instanceof pg.DatabaseError && error.code === '22P02' && (error.routine ?? '').includes('json');

/**
 * Translates a driver's error into ConcurrencyConflict or a DomainError `store_unavailable` or `unstorable_text`. Returns other errors unchanged.
 */
export const translateError = (error: unknown): unknown => {
  if (error instanceof DomainError || error instanceof ConcurrencyConflict) return error;
  const code = codeOf(error);
  if (conflict.test(code))
    return new ConcurrencyConflict('another transaction made a conflicting change first', { cause: error });
  if (code === lockTimeout)
    return new DomainError('unavailable', 'store_unavailable', 'another transaction holds a lock', { cause: error });
  if (unstorable.test(code) || isBrokenJson(error))
    return new DomainError('invalid', 'unstorable_text', 'text with characters that cannot be stored', { cause: error });
  return isConnectionError(error) ? unreachable(error) : error;
};

/**
 * For code that also uses files and other servers: whether it failed because of a `Database`. A code such as ECONNREFUSED does not tell,
 * so this asks where the error arose.
 */
export const isDatabaseOutage = (error: unknown): boolean =>
  chainOf(error).some((each) => {
    const isFromTypeOrm = each['name'] === 'QueryFailedError' || each['name'] === 'QueryRunnerAlreadyReleasedError';
    return isOutage(each) || connectionStateAfter(each) === 'failed' || (isFromTypeOrm && isConnectionError(each));
  });

const diskFull = '53100';

export const unreachable = (cause: unknown): DomainError => {
  const message = sqlStateOf(cause) === diskFull ? "the database's disk is full" : 'the database cannot be reached';
  return new DomainError('unavailable', 'store_unavailable', message, { cause });
};
