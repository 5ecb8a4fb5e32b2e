import { adviseCommand } from '../core/advice.js';
import { chainOf, DatabaseUnavailable, isConnectionError, messageOf, sqlStateOf } from '../core/database-client.js';
import { isError } from '../core/realms.js';

/** An error can pass `explainMissingSchema` twice, and must not be explained again. */
const explanations = new WeakSet<Error>();

const explanation = (message: string, options?: ErrorOptions): Error => {
  const error = new Error(message, options);
  explanations.add(error);
  return error;
};

const missingKindBySqlState: Record<string, string> = {
  '3F000': 'schema',
  '42P01': 'table',
  '42883': 'function',
  '42703': 'column',
};

/** Rethrows the error of one of the library's own statements. If PostgreSQL misses a table, function or column, it says what to do. */
export const explainMissingSchema = (cause: unknown): never => {
  if (isError(cause) && explanations.has(cause)) throw cause;
  // The server may speak any language, so the SQLSTATE says what is missing, and only names are read from the message.
  const missing = missingKindBySqlState[sqlStateOf(cause)];
  const message = serverMessageOf(cause);
  const [table] = /\beventing\.\w+/.exec(message) ?? [];
  if (missing === 'table' && table)
    throw explanation(
      `The schema eventing does not exist yet, or has lost the table ${table}. Call start() first, or run: ${adviseCommand('migrate')}`,
      { cause },
    );
  const lacksSchemaOrFunction = (missing === 'schema' || missing === 'function') && /\beventing\b/.test(message);
  const lacksTimerClaim = missing === 'column' && /\bclaim\b/.test(message) && /\btimers\b/.test(message);
  if (lacksSchemaOrFunction || lacksTimerClaim)
    throw explanation(
      `The schema eventing does not exist yet, or is older than this version needs. Call start() first, or run: ${adviseCommand('migrate')}`,
      { cause },
    );
  throw missing === 'column' ? damaged(message, { cause }) : cause;
};

export const explainFailedMigration = (cause: unknown): never => {
  const [notOwned] = /must be owner of \w+ [\w.]+/.exec(messagesOf(cause)) ?? [];
  if (notOwned)
    throw new Error(
      `This role cannot migrate the schema eventing: it ${notOwned}. As the role that ran the earlier migrations, run: ${adviseCommand('migrate')}`,
      { cause },
    );
  const [what] = /(relation|column|function) ".*" (already exists|does not exist)/.exec(messagesOf(cause)) ?? [];
  throw what ? damaged(`${what}, which does not fit eventing.schema_versions`, { cause }) : cause;
};

/** A migration lost its connection, and PostgreSQL gave no reason. */
export class MigrationCut extends DatabaseUnavailable {}

/** Returns other errors unchanged. `command` says how to migrate without starting. */
export const explainCutMigration = (name: string, command: string, cause: unknown): unknown => {
  // A pooler reports a lost server connection with a SQLSTATE of the class 08.
  const state = sqlStateOf(cause);
  if (!isConnectionError(cause) || (state !== '' && !state.startsWith('08'))) return cause;
  return new MigrationCut(
    `The migration ${name} lost its connection (${messageOf(cause)}). If that happens again while the database answers, ` +
      `the likely cause is the idle timeout of a proxy or load balancer. ` +
      `Then use a URL that leads directly to PostgreSQL, and run ${command}`,
    { cause },
  );
};

export const damaged = (what: string, options?: ErrorOptions): Error =>
  explanation(
    `The schema eventing is damaged: ${what}. A schema tool may have changed it. Restore it from a backup, or compare it with: ${adviseCommand('sql')}`,
    options,
  );

// Some clients hide the message of PostgreSQL in the cause.
const messagesOf = (error: unknown): string => (isError(error) ? `${error.message}\n${String(error.cause)}` : '');

/** Prisma 7 replaces some messages with a name of its own, such as TableDoesNotExist. */
const serverMessageOf = (error: unknown): string => messageOf(chainOf(error).at(-1)?.['originalMessage'] ?? error);
