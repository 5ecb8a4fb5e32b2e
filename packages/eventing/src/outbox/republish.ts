import type { Queryable } from '../core/database-client.js';
import { type Parameter, statementOf } from '../postgres/sql.js';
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
    const mark = await rewindMark(database, service, since, checkpoint.last);
    const counts = await inSteps(
      database,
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

/** Returns a mark that excludes the events since a given time, by lowering `newest`. */
const rewindMark = async (database: Queryable, service: string, since: Date, mark: LogMark): Promise<LogMark> => {
  // `appended_at` is the start of the transaction, which can be before the time that `publish` gave the event.
  const isRecent = (parameter: Parameter): string =>
    `greatest(appended_at, case when stream is null then time end) >= ${parameter(since.toISOString())}::text::timestamptz`;
  const positions = await inSteps(
    database,
    (rows, parameter) => `select min(position) - 1 from ${rows}
                          where service = ${parameter(service)}::text and (${isRecent(parameter)} or not ${isIn(mark, parameter)})`,
  );
  return { ...mark, newest: positions.reduce((a, b) => (BigInt(b) < BigInt(a) ? b : a), mark.newest) };
};

type Step = (rows: string, parameter: Parameter) => string;

/** Runs `select` on the whole log, some rows in each statement. Resolves with the values that are not null. */
const inSteps = async (database: Queryable, select: Step): Promise<readonly string[]> => {
  const values: string[] = [];
  for (let after: string | null = '0'; after !== null;) {
    const from: string = after;
    const [row] = await database.query<Record<'value' | 'edge', string | null>>(
      statementOf((parameter) => {
        const position = parameter(from);
        return `select (${select(rowsAfter(position), parameter)})::text as value, ${edgeAfter(position)}::text as edge`;
      }),
    );
    if (row?.value) values.push(row.value);
    after = row?.edge ?? null;
  }
  return values;
};
