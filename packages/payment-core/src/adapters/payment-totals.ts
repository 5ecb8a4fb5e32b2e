import type { PaymentTotal, PaymentTotalsQuery } from '@ordermill/contracts';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { decimalsOf } from '@ordermill/kernel';

const dayMs = 86_400_000;

/**
 * The money of each day and currency, oldest first. It comes from the log, which has the time of every payment and refund, whichever release stored it.
 * Reads only the events of these days.
 */
export const readTotals = async (
  database: Pick<Database, 'query'>,
  { from, to, timeZone }: PaymentTotalsQuery,
): Promise<readonly PaymentTotal[]> => {
  const first = Date.parse(from);
  const count = (Date.parse(to) - first) / dayMs + 1;
  const startOf = startOfDayIn(timeZone);
  // PostgreSQL gets times, because it lacks some names of time zones and reads others differently.
  const starts = Array.from({ length: count + 1 }, (_, index) => startOf(first + index * dayMs) / 1_000);
  const rows = await database.query<Omit<PaymentTotal, 'day'> & { readonly index: number }>({
    text: totalsByDay,
    values: [starts, starts[0], starts.at(-1)],
  });
  return rows.map(({ index, currency, count: payments, received, refunded }) => ({
    day: new Date(first + index * dayMs).toISOString().slice(0, 10),
    currency,
    count: payments,
    received: withDecimals(received, currency),
    refunded: withDecimals(refunded, currency),
  }));
};

// The condition on `type` is that of a partial index. `offset 0` makes PostgreSQL look up each refund.
const totalsByDay = `
  select width_bucket(extract(epoch from time)::float8, $1::float8[]) - 1 as index, data ->> 'currency' as currency,
    count(*) filter (where received > 0)::integer as count, sum(received)::text as received, sum(refunded)::text as refunded
  from eventing.event_log event, lateral (
    select (data ->> 'amount')::numeric - coalesce((data ->> 'waived')::numeric, 0), 0
    where type = 'payment.confirmed' and data #>> '{decision,policy}' <> 'credit-limit'
    union all
    select 0, (refund ->> 'amount')::numeric
    from (select refunds, policy from payments where order_id = subject::uuid offset 0) payment, jsonb_array_elements(refunds) refund
    where type = 'payment.refunded' and not data ? 'surplus' and policy <> 'credit-limit'
      and refund ->> 'id' = data ->> 'refundId' and refund ->> 'status' = 'succeeded'
      and not exists (
        select from (select type, data from eventing.event_log where stream = event.stream and version > event.version offset 0) later
        where later.type = 'payment.refunded' and later.data ->> 'refundId' = event.data ->> 'refundId')
  ) as moved (received, refunded)
  where type in ('payment.confirmed', 'payment.refunded') and time >= to_timestamp($2) and time < to_timestamp($3)
    and starts_with(stream, 'payment-') and received + refunded > 0
  group by 1, 2 order by 1, 2`;

const quarterHourMs = 900_000;

/** From the start of a day in UTC to its start in a time zone. Offsets are whole quarter hours, of less than a day. */
const startOfDayIn = (timeZone: string): ((utcStart: number) => number) => {
  const weekdayHere = new Intl.DateTimeFormat('en', { timeZone, weekday: 'short' });
  const weekdayInUtc = new Intl.DateTimeFormat('en', { timeZone: 'UTC', weekday: 'short' });
  return (utcStart) => {
    const daysBefore = new Set([1, 2].map((days) => weekdayInUtc.format(utcStart - days * dayMs)));
    let [before, after] = [-96, 96];
    while (after - before > 1) {
      const middle = Math.floor((before + after) / 2);
      if (daysBefore.has(weekdayHere.format(utcStart + middle * quarterHourMs))) before = middle;
      else after = middle;
    }
    return utcStart + after * quarterHourMs;
  };
};

/** A sum can exceed the largest amount that `Money` takes. */
const withDecimals = (sum: string, currency: string): string => {
  const [whole = '0', fraction = ''] = sum.split('.');
  const decimals = decimalsOf(currency);
  return decimals === 0 ? whole : `${whole}.${fraction.padEnd(decimals, '0')}`;
};
