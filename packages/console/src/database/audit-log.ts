// The table `eventing.operations`, which has the actions of operators.
import type { AuditEntry } from '@ordermill/contracts/library';
import type { Queryable } from '@ordermill/eventing/internal';
import { v7 as uuid } from 'uuid';
import type { Cursor } from '../http/paging.js';
import { archiveService, type Dated, type Tables } from './tables.js';

export type AuditRow = Dated<AuditEntry, 'at'>;

// The table has no column for the service or the target of an action, so `letter_id` holds both. For the service `shipping`, which is `$1`:
//
//   shipping.labels.UUID    an action on this dead letter
//   shipping.               an action on a refused event, which has no dead letter
//   shipping:TARGET         an action on a consumer, schedule, timer or projection
const ofItsLetters = `starts_with(letter_id, $1 || '.')`;
const ofItsControls = `starts_with(letter_id, $1 || ':')`;
const auditColumns = `id, $1::text as service, at, actor, action, event_id as "eventId", event_type as "eventType",
  case when ${ofItsLetters} and letter_id <> $1 || '.' then letter_id else '' end as "letterId",
  case when ${ofItsControls} then substr(letter_id, length($1) + 2) end as target`;

type AuditColumns = Omit<AuditRow, 'target'> & { readonly target: string | null };
const toAuditRow = ({ target, ...row }: AuditColumns): AuditRow => ({ ...row, ...(target !== null && { target }) });

/** Actions of operators, newest first. */
export const readAudit = async (database: Tables, limit: number, after: Cursor | undefined): Promise<AuditRow[]> => {
  // An entry without a `letter_id` names no service. In a shared database, it belongs to the archive.
  const ownsUnnamed = database.service === archiveService || !(await database.isShared());
  const rows = await database.query<AuditColumns>({
    text: `select ${auditColumns} from eventing.operations
             where (($3 and letter_id is null) or ${ofItsLetters} or ${ofItsControls}) ${after ? 'and (at, id) < ($4, $5::uuid)' : ''}
             order by at desc, id desc limit $2`,
    values: [database.service, limit, ownsUnnamed, ...(after ? [after.time, after.key] : [])],
  });
  return rows.map(toAuditRow);
};

/** Actions of operators on these events and their dead letters, oldest first. */
export const readAuditOf = async (database: Tables, eventIds: readonly string[]): Promise<AuditRow[]> => {
  const rows = await database.query<AuditColumns>({
    text: `select ${auditColumns} from eventing.operations
             where event_id = any($2) and (${ofItsLetters} or (${ofItsControls} and action = 'accept-loss')) order by at, id`,
    values: [database.service, eventIds],
  });
  return rows.map(toAuditRow);
};

/** An action that is about to be recorded. Most actions concern no dead letter and no event. */
export type NewEntry = Pick<AuditRow, 'actor' | 'action'> & Partial<Omit<AuditRow, 'id' | 'service'>>;

/** Runs `act` in a transaction. If it resolves with true, which means that it changed something, the entry is added to the audit log. */
export const changeAndRecord = (database: Tables, entry: NewEntry, act: (tx: Queryable) => Promise<boolean>): Promise<boolean> =>
  database.transaction(async (tx) => {
    if (!(await act(tx))) return false;
    await recordActions(database, [entry], tx);
    return true;
  });

/** Resolves with the ids of the entries. If the action has a transaction, pass it as `tx`, and otherwise the database. */
export const recordActions = async (
  database: Tables,
  entries: readonly NewEntry[],
  tx: Queryable,
): Promise<readonly string[]> => {
  const at = new Date();
  const rows = entries.map(({ target, letterId = '', eventId = null, eventType = null, ...entry }) => ({
    at,
    ...entry,
    id: uuid(),
    letterId: target === undefined ? letterId : storable(`${database.service}:${target}`),
    eventId: storable(eventId),
    eventType: storable(eventType),
  }));
  await tx.query({
    text: `insert into eventing.operations (id, at, actor, action, letter_id, event_id, event_type)
             select id, at, actor, action, "letterId", "eventId", "eventType"
             from jsonb_to_recordset($1::jsonb) as row (id uuid, at timestamptz, actor text, action text,
               "letterId" text, "eventId" text, "eventType" text)`,
    values: [JSON.stringify(rows)],
  });
  return rows.map(({ id }) => id);
};

// The publisher of the event chose these texts. PostgreSQL rejects NUL, and JSON half of a surrogate pair.
const storable = (text: string | null): string | null => text?.replaceAll(/[\p{Cc}\p{Cs}]/gu, '\uFFFD') ?? null;
