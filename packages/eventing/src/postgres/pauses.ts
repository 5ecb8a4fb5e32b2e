import type { Queryable } from '../core/database-client.js';
import { after } from './sql.js';

// `consumer` is SERVICE or SERVICE.NAME. A pause applies to its events, timers and schedules.

export interface Pause {
  readonly consumer: string;
  readonly since: Date;
  /** Null if the pause lasts until the consumer is resumed. */
  readonly until: Date | null;
}

/** The options of `eventing.pause`. */
export interface PauseOptions {
  /** Resumes the consumer automatically after this many milliseconds. By default, it stays paused until you call `resume`. */
  readonly forMs?: number | undefined;
}

/** SQL: whether the consumer that an expression names is paused. */
export const isPaused = (consumer: string): string =>
  `exists (select from eventing.pauses where pauses.consumer = ${consumer} and until > now())`;

/** SQL: when the pause of the given consumer ends, capped at one day from now. If it is not paused, the result is now or earlier. */
export const endOfPause = (consumer: string): string =>
  `select coalesce((select least(until, now() + interval '1 day') from eventing.pauses where consumer = ${consumer}), now())`;

/** The milliseconds until `endOfPause`. */
export const readPauseMs = async (database: Queryable, consumer: string): Promise<number> => {
  const text = `select (extract(epoch from (${endOfPause('$1::text')}) - now()) * 1000)::float8 as ms`;
  const [row] = await database.query<{ ms: number | string }>({ text, values: [consumer] });
  return Number(row?.ms ?? 0);
};

const store = async (database: Queryable, consumer: string, ms: number | undefined, until: string): Promise<void> => {
  await database.query({
    text: `insert into eventing.pauses (consumer, until) values ($1::text, coalesce(${after('$2')}, 'infinity'))
           on conflict (consumer) do update set until = ${until}, since = case when pauses.until > now() then pauses.since else now() end`,
    values: [consumer, ms === undefined ? null : `${ms}`],
  });
};

/** Replaces an earlier pause. Running instances follow within 2 seconds. */
export const pauseConsumer = (database: Queryable, consumer: string, { forMs }: PauseOptions = {}): Promise<void> =>
  store(database, consumer, forMs, 'excluded.until');

/** Like `pauseConsumer`, but never shortens an existing pause. */
export const extendPause = (database: Queryable, consumer: string, ms: number): Promise<void> =>
  store(database, consumer, ms, 'greatest(pauses.until, excluded.until)');

/** Resolves with whether the consumer was paused. */
export const resumeConsumer = async (database: Queryable, consumer: string): Promise<boolean> => {
  const text = `with ended as (delete from eventing.pauses where consumer = $1::text returning until)
                select 1 as found from ended where until > now()`;
  return (await database.query({ text, values: [consumer] })).length > 0;
};

/** The active pauses, of one service or of all. */
export const listPauses = async (database: Queryable, service?: string): Promise<readonly Pause[]> => {
  const rows = await database.query<{ consumer: string; since: number | string; until: number | string | null }>({
    text: `select consumer, (extract(epoch from since) * 1000)::float8 as since,
             case when isfinite(until) then (extract(epoch from until) * 1000)::float8 end as until
           from eventing.pauses where until > now() and coalesce(split_part(consumer, '.', 1) = $1::text, true)
           order by consumer limit 1000`,
    values: [service ?? null],
  });
  return rows.map(({ consumer, since, until }) => ({
    consumer,
    since: new Date(Number(since)),
    until: until === null ? null : new Date(Number(until)),
  }));
};

/** The consumers of a service that an instance has had, that have a queue in the database, or that are paused. */
export const listKnownConsumers = async (database: Queryable, service: string): Promise<readonly string[]> => {
  const rows = await database.query<{ consumer: string }>({
    text: `select consumer from (
             select consumer from eventing.consumers union select consumer from eventing.queues union select consumer from eventing.pauses) known
           where split_part(consumer, '.', 1) = $1::text order by consumer limit 1000`,
    values: [service],
  });
  return rows.map(({ consumer }) => consumer);
};
