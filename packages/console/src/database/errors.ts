// What the errors of PostgreSQL mean for the console.
import { adviseCommand, minSchemaVersion, translateError, unreachable } from '@ordermill/eventing/internal';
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

/** For `catch`: returns no rows when the role has no right to use a table. */
export const withoutAccess = (error: unknown): never[] => {
  if (lacksRight(error)) return [];
  throw error;
};

export const lacksRight = (error: unknown): boolean => isError(error) && codeOf(error.cause) === missingRight;

/** The schema `eventing` is too old for the console, or has the version 0 because it does not exist. */
export class OutdatedSchema extends DomainError {
  constructor(service: string, version: number) {
    const found = version === 0 ? 'has no schema eventing' : `has version ${version} of the schema eventing`;
    const advice = `Check its URL, and then start the current release of the service, or run: ${adviseCommand('migrate')}`;
    super(
      'unavailable',
      'store_unavailable',
      `The database of ${service} ${found}, but version ${minSchemaVersion} is needed. ${advice}`,
    );
  }
}
