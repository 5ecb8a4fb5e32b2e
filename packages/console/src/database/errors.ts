// What the errors of PostgreSQL mean for the console.
import { translateError, unreachable } from '@ordermill/eventing/internal';
import { DomainError, isError } from '@ordermill/kernel';
import pg from 'pg';

const missingDatabase = '3D000';
export const missingTable = '42P01';
const missingRight = '42501';
export const codeOf = (error: unknown): string | undefined => (error instanceof pg.DatabaseError ? error.code : undefined);

/** For errors while connecting. Each of them counts as an outage, because servers and poolers refuse logins with all kinds of codes. */
export const throwUnreachable = (error: unknown): never => {
  if (codeOf(error) === missingDatabase)
    throw new DomainError('unavailable', 'store_unavailable', 'the service has not created its database', { cause: error });
  throw unreachable(error);
};

/** For errors of a statement. A missing table or privilege makes the database unavailable, and `withoutTable` can still tell it by its cause. */
export const throwExplained = (error: unknown): never => {
  const code = codeOf(error);
  if (code === missingTable || code === missingRight)
    throw new DomainError('unavailable', 'store_unavailable', (error as Error).message, { cause: error });
  throw translateError(error);
};

/** For `catch`: returns no rows when a table does not exist. */
export const withoutTable = (error: unknown): never[] => {
  if (isError(error) && codeOf(error.cause) === missingTable) return [];
  throw error;
};

/** As `withoutTable`, for a read of one row. */
export const undefinedWithoutTable = (error: unknown): undefined => {
  withoutTable(error);
  return undefined;
};

/** As `withoutTable`, but also when the role has no right to use the table. */
export const withoutAccess = (error: unknown): never[] => (lacksRight(error) ? [] : withoutTable(error));

export const lacksRight = (error: unknown): boolean => isError(error) && codeOf(error.cause) === missingRight;
