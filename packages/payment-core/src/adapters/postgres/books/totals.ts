import type { PaymentTotal, PaymentTotalsQuery } from '@ordermill/contracts';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { dayAfter, daysOf, startOfDayIn } from './days.js';
import { mayMoveMoney, movement, withDecimals } from './movements.js';

type TotalRow = Omit<PaymentTotal, 'day' | 'ledger'> & NonNullable<PaymentTotal['ledger']> & { readonly dayIndex: number };

/**
 * The money of each day and currency, oldest first. It comes from the log, which has the time of every payment and refund.
 * Reads only the events of these days.
 */
export const readTotals = async (
  database: Pick<Database, 'query'>,
  { from, to, timeZone }: PaymentTotalsQuery,
): Promise<readonly PaymentTotal[]> => {
  const startOf = startOfDayIn(timeZone);
  // The last of these times is the start of the day after the period.
  const dayStarts = Array.from({ length: daysOf({ from, to }) + 1 }, (_, index) => startOf(from, index));
  const rows = await database.query<TotalRow>({
    text: totalsByDay,
    values: [dayStarts, dayStarts[0], dayStarts.at(-1)],
  });
  return rows.map(({ dayIndex, currency, count, received, refunded, net, payments, refunds, chargebacks }) => ({
    day: dayAfter(from, dayIndex),
    currency,
    count,
    received: withDecimals(received, currency),
    refunded: withDecimals(refunded, currency),
    net: withDecimals(net, currency),
    ledger: {
      payments: withDecimals(payments, currency),
      refunds: withDecimals(refunds, currency),
      chargebacks: withDecimals(chargebacks, currency),
    },
  }));
};

/**
 * `$1` has the start of each day, and `$2` and `$3` are the start and end of the period. Each part of the union fills one of three sums:
 *
 * - `received`: a payment, unless the order was only approved on credit, or an admin has since withdrawn the money.
 * - `refunded`: a refund of the order's money that still counts as paid. If it was announced several times, its newest event counts.
 * - `net`: the event's entry in the ledger.
 *
 * So if a bank rejects a refund a week later, the refund leaves `refunded` of its own day, whereas `net` gets it back on the later day.
 * `offset 0` makes PostgreSQL look up each stream and payment, whatever its statistics say.
 */
const totalsByDay = `
  select width_bucket(extract(epoch from time)::float8, $1::float8[]) - 1 as "dayIndex", currency,
    count(*) filter (where received > 0)::integer as count, sum(received)::text as received, sum(refunded)::text as refunded,
    sum(net)::text as net,
    coalesce(sum(net) filter (where kind in ('payment', 'payment_reversal')), 0)::text as payments,
    coalesce(sum(net) filter (where kind in ('refund', 'refund_reversal')), 0)::text as refunds,
    coalesce(sum(net) filter (where kind in ('chargeback', 'chargeback_reversal')), 0)::text as chargebacks
  from eventing.event_log event, lateral (
    select (data ->> 'amount')::numeric - coalesce((data ->> 'waived')::numeric, 0) as received, 0 as refunded, 0 as net,
      data ->> 'currency' as currency, null as kind
    where type = 'payment.confirmed' and data #>> '{decision,policy}' <> 'credit-limit'
      and (data #>> '{decision,policy}' <> 'elsewhere' or not exists (
        select from (select type from eventing.event_log where stream = event.stream and version > event.version offset 0) later
        where later.type = 'payment.confirmation-withdrawn'))

    union all
    select 0 as received, (refund ->> 'amount')::numeric as refunded, 0 as net, data ->> 'currency' as currency, null as kind
    from (select refunds, policy from payments where order_id = subject::uuid offset 0) payment, jsonb_array_elements(refunds) refund
    where type = 'payment.refunded' and not data ? 'surplus' and policy <> 'credit-limit'
      and refund ->> 'id' = data ->> 'refundId' and refund ->> 'status' = 'succeeded'
      and not exists (
        select from (select type, data from eventing.event_log where stream = event.stream and version > event.version offset 0) later
        where later.type = 'payment.refunded' and later.data ->> 'refundId' = event.data ->> 'refundId')

    union all
    select 0 as received, 0 as refunded, amount as net, currency, kind from ${movement}
  ) as moved
  where ${mayMoveMoney} and time >= to_timestamp($2) and time < to_timestamp($3) and (received + refunded > 0 or net <> 0)
  group by "dayIndex", currency order by "dayIndex", currency`;
