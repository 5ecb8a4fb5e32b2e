import type { Queryable, Statement } from '../core/database-client.js';
import type { RateLimit } from '../engine/consumer-types.js';
import type { RequestTokens, TokenRequest } from '../engine/rate-limiter.js';
import { skipDiskFlush, statementOf } from './sql.js';

/**
 * An entry of the column `slots`. Without `holder`, it stands for calls that had started by the time `at`. With `holder`, it
 * stands for calls which that instance may start until `at`. Either way, the calls count towards the limit until `perMs` after
 * `at`.
 */
interface Entry {
  readonly holder: string | null;
  /** Milliseconds since 1970, by the clock of the database. */
  readonly at: number;
  readonly calls: number;
  /** The `perMs` of the instance that wrote the entry. An instance with a shorter one keeps the entry, but does not count it. */
  readonly per: number;
}

/** The window `perMs` is divided into this many parts. Calls in the same part share an entry, so that the row stays small. */
const parts = 50;
const now = '(extract(epoch from now()) * 1000)::float8';

/**
 * Reports used tokens and takes new ones, in one statement. The entries are read in `locked`, because `for update` returns the row
 * as another instance has left it, whereas a subquery of `set` could see an older version.
 */
const buildUpdate = (consumer: string, holder: string, limit: RateLimit, request: TokenRequest): Statement =>
  statementOf((parameter) => {
    const asText = (value: string): string => `${parameter(value)}::text`;
    const asFloat = (value: number): string => `${parameter(`${value}`)}::text::float8`;
    const asInteger = (value: number): string => `${parameter(`${value}`)}::text::integer`;
    const ofConsumer = `consumer = ${asText(consumer)}`;
    const thisHolder = asText(holder);
    const perMs = asFloat(limit.perMs);
    const held = asInteger(request.held);
    // A crash can lose the commits of the last moment, which only matters for a long window. So short windows skip the disk flush.
    return `
      with locked as materialized (select slots from eventing.rates where ${ofConsumer} for update),
      kept as (
        select holder, max(at) as at, sum(calls) as calls, per from (
          select holder, at, calls, coalesce(per, ${perMs}) as per
          from locked, jsonb_to_recordset(slots) as entry (holder text, at float8, calls integer, per float8)
          where holder is distinct from ${thisHolder}
          union all
          select null as holder, ceil(${now} - ${asFloat(request.agoMs)}) as at, ${asInteger(request.begun)} as calls, ${perMs} as per) entry
        where calls > 0 and at > ${now} - greatest(per, ${perMs}) group by holder, per, floor(at * ${parts} / per)),
      free as (
        select least(${asInteger(request.wanted)}, ${asInteger(limit.max)} - ${held} - coalesce(sum(calls), 0)) as calls
        from kept where at > ${now} - ${perMs}),
      entry as (
        select holder, at, calls, per from kept
        union all
        select ${thisHolder} as holder, ceil(${now} + ${asFloat(request.leaseMs)}) as at,
          ${held} + case when calls >= ${asInteger(request.least)} then calls else 0 end as calls, ${perMs} as per
        from free),
      updated as (
        update eventing.rates set used_at = now(), slots = (select coalesce(jsonb_agg(entry), '[]') from entry where calls > 0)
        where ${ofConsumer} and exists (select from locked) returning slots)
      select slots::text as slots, ${now} as now${limit.perMs <= 1_000 ? `, ${skipDiskFlush} as setting` : ''} from updated`;
  });

/** The tokens of a consumer's rate limit, which all instances share in the column `slots`. `holder` names this instance. */
export const tokensOf = (database: Queryable, consumer: string, holder: string, limit: RateLimit): RequestTokens => {
  const update = async (request: TokenRequest) => {
    const statement = buildUpdate(consumer, holder, limit, request);
    for (;;) {
      // The update finds no row when the limit is first used. Then insert the row, and repeat the update.
      const [row] = await database.query<{ slots: string; now: number | string }>(statement);
      if (row) return row;
      await database.query({
        text: `insert into eventing.rates (consumer, slots) values ($1::text, '[]') on conflict do nothing`,
        values: [consumer],
      });
    }
  };
  return async (request) => {
    const row = await update(request);
    const entries = (JSON.parse(row.slots) as readonly Entry[]).filter(({ at }) => at > Number(row.now) - limit.perMs);
    const own = entries.find((entry) => entry.holder === holder);
    return {
      granted: (own?.calls ?? 0) - request.held,
      nextMs: Math.min(...entries.map(({ at }) => at + limit.perMs - Number(row.now))),
      isShared: entries.some((entry) => entry.holder !== null && entry !== own && entry.at > Number(row.now)),
    };
  };
};

/** Whether an instance has recently used a consumer's rate limit. An instance that is waiting for the limit uses it every few seconds. */
export const isRateLimited = async (database: Queryable, consumer: string): Promise<boolean> => {
  const text = `select 1 as found from eventing.rates where consumer = $1::text and used_at > now() - interval '30 seconds'`;
  return (await database.query({ text, values: [consumer] })).length > 0;
};
