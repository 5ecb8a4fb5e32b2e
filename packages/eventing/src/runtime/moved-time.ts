import type { Queryable } from '../core/database-client.js';
import { currentOrigin } from '../outbox/log-mark.js';
import type { Part } from './parts.js';

// PostgreSQL's clock cannot be set, so `advance` moves the stored times back instead, and no other statement needs to know. The time
// that the service sees is the stored time plus the offset in eventing.clock.

export interface StoredClock {
  /** Equal for all connections to one schema, until that is dropped. */
  readonly schemaId: string;
  readonly offsetMs: number;
}

export const readClock = async (database: Queryable): Promise<StoredClock> => {
  const [row] = await database.query<{ id: string; ms: number | string }>({
    text: `select concat_ws(' ', ${currentOrigin}, current_database(), 'eventing.clock'::regclass::oid) as id,
             coalesce(max(offset_ms), 0)::float8 as ms from eventing.clock`,
  });
  return { schemaId: row?.id ?? '', offsetMs: Number(row?.ms ?? 0) };
};

/**
 * Lets `ms` milliseconds pass for all services of a database, and stores the offset that results. `owners` are the tables and features that have
 * stored times. Claims stay as they are.
 */
export const moveStoredTimes = async (
  database: Queryable,
  owners: readonly Pick<Part, 'moveTimes'>[],
  ms: number,
  offsetMs: number,
): Promise<void> => {
  const interval = `$1::text::float8 * interval '1 millisecond'`;
  const earlier = (...columns: readonly string[]): string =>
    columns.map((column) => `${column} = ${column} - ${interval}`).join(', ');
  const changes = [
    ...owners.flatMap(({ moveTimes }) => moveTimes?.(earlier, interval) ?? []),
    `update eventing.group_lanes set ${earlier('due', 'since')}`,
    `update eventing.group_rates set ${earlier('not_before')}`,
    'update eventing.lane_cursors set reached = default',
    `update eventing.pauses set ${earlier('since', 'until')}`,
    `update eventing.rates set slots = (
       select coalesce(jsonb_agg(entry || jsonb_build_object('at', (entry ->> 'at')::float8 - $1::text::float8)), '[]')
       from jsonb_array_elements(slots) entry)`,
    'insert into eventing.clock (offset_ms) values ($2::text::bigint) on conflict (id) do update set offset_ms = excluded.offset_ms',
  ];
  await database.query({
    text: `with ${changes.map((change, index) => `change_${index} as (${change})`).join(', ')} select 1 as one`,
    values: [`${ms}`, `${offsetMs}`],
  });
};
