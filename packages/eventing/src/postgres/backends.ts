// PostgreSQL keeps the locks of a silent connection. These statements find a handler's transaction from another connection, and end it.
import { randomUUID } from 'node:crypto';
import type { Statement } from '../core/database-client.js';

/** Identifies the server process of a transaction. */
export interface Backend {
  readonly xid: string;
  /** `xid` alone is not enough, because after a crash or a failover another transaction can have the same one. */
  readonly pid: string;
  /** Finds a transaction whose first statement was not answered, so that its ids are unknown. */
  readonly tag: string | null;
}

/** A comment by which `pg_stat_activity` shows the connection of a statement. */
export const newTag = (): string => `/* eventing ${randomUUID()} */`;

export const addTag = (tag: string, { name, text, values = [] }: Statement): Statement => ({
  planKey: name && `marked-${name}`,
  text: `${tag} ${text}`,
  values,
});

/**
 * SQL: the connection has the tag $1, or the transaction $2 and the process $3. `backend_xid` has only the lower 32 bits of an
 * id.
 */
const isWanted = `state <> 'idle' and pid <> pg_backend_pid()
  and (strpos(query, $1::text) > 0 or (backend_xid::text::bigint = $2::text::bigint % 4294967296 and pid = $3::text::integer))`;
const isRunning = `(state = 'active' and wait_event_type is distinct from 'Client')`;
/** After a semicolon, another statement may follow. */
const isOnlyRollback = `(query ilike 'rollback%' and strpos(query, ';') = 0)`;

/**
 * Cancels the transaction's running statement, and returns a row if it did. It spares a ROLLBACK, which the client may be sending just now,
 * because a client closes a connection that fails to roll back.
 */
export const cancelBackend = ({ tag, xid, pid }: Backend): Statement => ({
  text: `select pg_cancel_backend(pid) as ended from pg_catalog.pg_stat_activity where ${isWanted} and ${isRunning} and not ${isOnlyRollback}`,
  values: [tag, xid, pid],
});

/**
 * Terminates the transaction's connection. While the server is running a statement, which may be the commit, it does not, and
 * `ended` is null.
 */
export const terminateBackend = ({ tag, xid, pid }: Backend): Statement => ({
  text: `select case when not ${isRunning} then pg_terminate_backend(pid) end as ended from pg_catalog.pg_stat_activity where ${isWanted}`,
  values: [tag, xid, pid],
});
