import type { Queryable } from '../core/database-client.js';
import { parseSnapshot } from './log-cursor.js';
import { checkpointAt, isIn, type LogMark, type Parameter, statementOf } from './log-mark.js';
import { assignCheckpoint, readStoredRelay } from './relay-checkpoint.js';

/** What a relay will publish again. */
interface Republished {
  readonly service: string;
  readonly events: number;
}

/**
 * Sets back the checkpoint of every service in a database, or of `only` one, so that its relay publishes all events since a time again. They keep
 * their ids, so consumers ignore those that they have handled. A running relay loses its lease, and then continues at the new checkpoint.
 */
export const republish = async (database: Queryable, since: Date, only?: string): Promise<readonly Republished[]> => {
  const republished: Republished[] = [];
  for (const service of await servicesIn(database, only)) {
    const { checkpoint, isMigrated } = await readStoredRelay(database, service);
    const mark = await markBefore(database, service, since, checkpoint.last);
    const [row] = await database.query<{ events: number | string }>(
      statementOf(
        (parameter) => `
          update eventing.relays set ${assignCheckpoint(checkpointAt(mark), parameter, isMigrated)}, leader = null, leader_until = null
          where service = ${parameter(service)}::text
          returning (select count(*)::integer from eventing.event_log log
                     where log.service = relays.service and not internal and not ${isIn(mark, parameter)}) as events`,
      ),
    );
    republished.push({ service, events: Number(row?.events ?? 0) });
  }
  return republished;
};

/** The services whose relays have run in a database. Rejects when `only` is not one of them. */
export const servicesIn = async (database: Queryable, only?: string): Promise<readonly string[]> => {
  const rows = await database.query<{ service: string }>({ text: 'select service from eventing.relays order by service' });
  const services = rows.map(({ service }) => service);
  if (only === undefined) return services;
  if (services.includes(only)) return [only];
  throw new Error(`The service "${only}" has not published from this database. Its services: ${services.join(', ') || 'none'}`);
};

/** Takes the events since a time out of a mark. A lower `newest` does that. The snapshot goes back too, for relays of schema version 2. */
const markBefore = async (database: Queryable, service: string, since: Date, mark: LogMark): Promise<LogMark> => {
  const isOwn = (parameter: Parameter): string => `service = ${parameter(service)}::text`;
  // `appended_at` is the start of the transaction, which can be before the time that `publish` gave the event.
  const isRecent = (parameter: Parameter): string =>
    `greatest(appended_at, case when stream is null then time end) >= ${parameter(since.toISOString())}::text::timestamptz`;
  // After a restore, those relays gave published events the id 0, which every snapshot shows.
  await database.query(
    statementOf(
      (parameter) => `update eventing.event_log set transaction_id = '1'
                      where transaction_id = '0' and ${isOwn(parameter)} and ${isRecent(parameter)}`,
    ),
  );
  const [row] = await database.query<{ newest: string; first: string }>(
    statementOf(
      (parameter) => `
        select newest::text as newest, least(${parameter(`${parseSnapshot(mark.snapshot).xmin}`)}::text::bigint, (
          select min(transaction_id::text::bigint) from eventing.event_log
          where ${isOwn(parameter)} and position > newest and transaction_id > '0'
            ${mark.origin ? `and origin = ${parameter(mark.origin)}::text::timestamptz` : ''}))::text as first
        from (select least(min(position + 0) - 1, ${parameter(mark.newest)}::text::bigint) as newest from eventing.event_log
              where ${isOwn(parameter)} and (${isRecent(parameter)} or not ${isIn(mark, parameter)})) unread`,
    ),
  );
  return row ? { ...mark, newest: row.newest, snapshot: `${row.first}:${row.first}:` } : mark;
};
