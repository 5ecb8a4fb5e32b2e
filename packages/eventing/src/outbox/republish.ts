import type { Queryable } from '../core/database-client.js';
import { type Parameter, statementOf } from '../postgres/sql.js';
import { parseSnapshot } from './log-cursor.js';
import { checkpointAt, isIn, type LogMark } from './log-mark.js';
import { edgeAfter, rowsAfter } from './log-scan.js';
import { assignCheckpoint, readStoredRelay } from './relay-checkpoint.js';

/** What a relay will publish again. */
interface Republished {
  readonly service: string;
  readonly events: number;
}

/**
 * Rewinds the checkpoint of every service in a database, or just of `only`, so that its relay publishes all events since a given
 * time again. The events keep their ids, so consumers skip those that they have handled. A running relay loses its lease, and then
 * continues from the new checkpoint.
 */
export const republish = async (database: Queryable, since: Date, only?: string): Promise<readonly Republished[]> => {
  const republished: Republished[] = [];
  for (const service of await servicesIn(database, only)) {
    const { checkpoint } = await readStoredRelay(database, service);
    const mark = await rewindMarkAndLog(database, service, since, checkpoint.last);
    const counts = await inSteps(
      database,
      '0',
      (rows, parameter) => `select count(*) from ${rows}
                            where service = ${parameter(service)}::text and not internal and not ${isIn(mark, parameter)}`,
    );
    await database.query(
      statementOf(
        (parameter) => `
          update eventing.relays set ${assignCheckpoint(checkpointAt(mark), parameter)}, leader = null, leader_until = null
          where service = ${parameter(service)}::text`,
      ),
    );
    republished.push({ service, events: counts.reduce((sum, count) => sum + Number(count), 0) });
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

/**
 * Returns a mark that excludes the events since a given time, by lowering `newest`. Relays of schema version 2 read only the
 * snapshot, so that is rewound too, to before the first transaction of those events.
 *
 * This also writes to the log. After a restore, relays of schema version 2 gave published events the transaction id 0, which is
 * visible in every snapshot. The events to republish get the id 1 instead, so that the rewound snapshot can exclude them.
 */
const rewindMarkAndLog = async (database: Queryable, service: string, since: Date, mark: LogMark): Promise<LogMark> => {
  const isOwn = (parameter: Parameter): string => `service = ${parameter(service)}::text`;
  // `appended_at` is the start of the transaction, which can be before the time that `publish` gave the event.
  const isRecent = (parameter: Parameter): string =>
    `greatest(appended_at, case when stream is null then time end) >= ${parameter(since.toISOString())}::text::timestamptz`;
  const positions = await inSteps(
    database,
    '0',
    (rows, parameter) => `select min(position) - 1 from ${rows}
                          where ${isOwn(parameter)} and (${isRecent(parameter)} or not ${isIn(mark, parameter)})`,
  );
  const newest = least(mark.newest, positions);
  const ids = await inSteps(
    database,
    newest,
    (rows, parameter) => `
      select min(greatest(transaction_id::text::bigint, 1)) from ${rows}
      where ${isOwn(parameter)} and (transaction_id > '0' or ${isRecent(parameter)})
        ${mark.origin ? `and origin = ${parameter(mark.origin)}::text::timestamptz` : ''}`,
    // The select above does not see this update, which is part of the same statement, so it counts the id 0 as 1 itself.
    (rows, parameter) => `
      update eventing.event_log set transaction_id = '1' where position = any (array(
        select position from ${rows} where transaction_id = '0' and ${isOwn(parameter)} and ${isRecent(parameter)}))`,
  );
  const first = least(`${parseSnapshot(mark.snapshot).xmin}`, ids);
  return { ...mark, newest, snapshot: `${first}:${first}:` };
};

const least = (first: string, others: readonly string[]): string =>
  others.reduce((a, b) => (BigInt(b) < BigInt(a) ? b : a), first);

type Step = (rows: string, parameter: Parameter) => string;

/** Runs `select`, and any `update`, on the log after a position, some rows in each statement. Resolves with the values that are not null. */
const inSteps = async (database: Queryable, start: string, select: Step, update?: Step): Promise<readonly string[]> => {
  const values: string[] = [];
  for (let after: string | null = start; after !== null;) {
    const from: string = after;
    const [row] = await database.query<Record<'value' | 'edge', string | null>>(
      statementOf((parameter) => {
        const position = parameter(from);
        return `${update ? `with updated as (${update(rowsAfter(position), parameter)})` : ''}
                select (${select(rowsAfter(position), parameter)})::text as value, ${edgeAfter(position)}::text as edge`;
      }),
    );
    if (row?.value) values.push(row.value);
    after = row?.edge ?? null;
  }
  return values;
};
