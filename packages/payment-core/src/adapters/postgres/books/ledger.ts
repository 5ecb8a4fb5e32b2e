import type { LedgerEntry, LedgerQuery, Page } from '@ordermill/contracts';
import { dayIn } from '@ordermill/contracts/internal';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { invalidField } from '@ordermill/kernel';
import type { ProviderDirectory } from '../../../application/ports/providers.js';
import { onlyProvider } from '../../../domain/payment.js';
import { startOfDayIn } from './days.js';
import { chargeOfMovement, mayMoveMoney, movement, referenceOfMovement, withDecimals } from './movements.js';

type Queries = Pick<Database, 'query'>;
type Providers = Pick<ProviderDirectory, 'ownerOf'>;

/** Where an event stands in the ledger. Both are digits: its time in microseconds since 1970, and its position in the log. */
type Cursor = readonly [microseconds: string, position: string];

interface EventRow extends Omit<Required<LedgerEntry>, 'time' | 'day' | 'amount'> {
  readonly time: Date;
  /** Null if the event moved no money. */
  readonly amount: string | null;
  readonly cursor: Cursor;
}

/**
 * Reads the next `$5` events that may move money, in the period from `$1` to `$2` and after the cursor `$3`, `$4`. So the work does not depend on
 * the size of the log or of the period. The inner `limit` makes PostgreSQL walk the index in its order.
 */
export const ledgerEventsSql = `
  select event.id, time, subject as "orderId", kind, nullif(amount, 0)::text as amount, currency, ${chargeOfMovement} as "gatewayId",
    ${referenceOfMovement} as reference, data ->> 'provider' as provider,
    (select reference from order_references where order_id = subject::uuid) as "orderReference",
    array[(extract(epoch from time) * 1000000)::bigint::text, position::text] as cursor
  from (
    select * from eventing.event_log
    where ${mayMoveMoney} and time < to_timestamp($2)
      and (time, position) > (greatest(to_timestamp($1), 'epoch'::timestamptz + $3::bigint * interval '1 microsecond'), $4::bigint)
    order by time, position limit $5
  ) event left join ${movement} on true
  order by time, position`;

/** One page of the movements of money in a period, oldest first. Throws DomainError `invalid_request` for a cursor that no page returned. */
export const readLedger = async (
  database: Queries,
  providers: Providers,
  { from, to, timeZone, limit, cursor }: LedgerQuery,
): Promise<Page<LedgerEntry>> => {
  const startOf = startOfDayIn(timeZone);
  const period = [startOf(from, 0), startOf(to, 1)];
  const after = cursor === undefined ? start : readCursor(cursor);
  const moved = await readMovements(database, period, after, limit);
  const dayOf = dayIn(timeZone);
  const data = moved.slice(0, limit).map((row): LedgerEntry => {
    const { id, orderId, kind, currency, gatewayId, reference, orderReference } = row;
    const time = row.time.toISOString();
    const amount = withDecimals(row.amount ?? '0', currency);
    const provider = gatewayId === null ? null : providers.ownerOf(onlyProvider(row));
    return { id, time, day: dayOf(time), orderId, kind, amount, currency, gatewayId, reference, orderReference, provider };
  });
  const last = moved.length > limit ? moved[limit - 1] : undefined;
  return { data, nextCursor: last ? Buffer.from(last.cursor.join('_')).toString('base64url') : null };
};

/** Reads more than `limit` movements if the period has them, so that the caller knows whether another page follows. */
const readMovements = async (
  database: Queries,
  period: readonly number[],
  cursor: Cursor,
  limit: number,
): Promise<readonly EventRow[]> => {
  const batchSize = Math.max(limit + 1, 100);
  const moved: EventRow[] = [];
  let after = cursor;
  // Some events turn out to move no money, so one batch may not be enough.
  while (moved.length <= limit) {
    const rows = await database.query<EventRow>({ text: ledgerEventsSql, values: [...period, ...after, batchSize] });
    moved.push(...rows.filter(({ amount }) => amount !== null));
    const lastOfFullBatch = rows.at(batchSize - 1);
    if (!lastOfFullBatch) break;
    after = lastOfFullBatch.cursor;
  }
  return moved;
};

const start: Cursor = ['0', '0'];

const readCursor = (cursor: string): Cursor => {
  const [, microseconds, position] = /^(\d{1,16})_(\d{1,18})$/.exec(Buffer.from(cursor, 'base64url').toString()) ?? [];
  if (microseconds === undefined || position === undefined) throw invalidField('cursor', 'is not a cursor that a list returned');
  return [microseconds, position];
};
