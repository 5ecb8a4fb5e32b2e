import { adviseCommand } from '../core/advice.js';
import { isError } from '../core/realms.js';

/** An error can pass `explainMissingSchema` twice, and must not be explained again. */
const explanations = new WeakSet<Error>();

const explanation = (message: string, options?: ErrorOptions): Error => {
  const error = new Error(message, options);
  explanations.add(error);
  return error;
};

/** Rethrows the error of one of the library's own statements. If PostgreSQL misses a table, function or column, it says what to do. */
export const explainMissingSchema = (cause: unknown): never => {
  if (isError(cause) && explanations.has(cause)) throw cause;
  const messages = messagesOf(cause);
  const [, table] = /relation "(eventing\.\w+)" does not exist/.exec(messages) ?? [];
  if (table)
    throw explanation(
      `The schema eventing does not exist yet, or has lost the table ${table}. Call start() first, or run: ${adviseCommand('migrate')}`,
      { cause },
    );
  if (
    /schema "eventing" does not exist|function eventing\.\w+\(.*\) does not exist|column "claim" of relation "timers"/.test(
      messages,
    )
  )
    throw explanation(
      `The schema eventing does not exist yet, or is older than this version needs. Call start() first, or run: ${adviseCommand('migrate')}`,
      { cause },
    );
  const [column] = /column \S+ (of relation \S+ )?does not exist/.exec(messages) ?? [];
  throw column ? damaged(column, { cause }) : cause;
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

export const damaged = (what: string, options?: ErrorOptions): Error =>
  explanation(
    `The schema eventing is damaged: ${what}. A schema tool may have changed it. Restore it from a backup, or compare it with: ${adviseCommand('sql')}`,
    options,
  );

// Some clients hide the message of PostgreSQL in the cause.
const messagesOf = (error: unknown): string => (isError(error) ? `${error.message}\n${String(error.cause)}` : '');
