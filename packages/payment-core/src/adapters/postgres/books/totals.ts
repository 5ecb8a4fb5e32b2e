import type { PaymentTotal, PaymentTotalsQuery } from '@ordermill/contracts';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { dayAfter, daysOf, startOfDayIn } from './days.js';
import { mayMoveMoney, movement, withDecimals } from './movements.js';

type TotalRow = Omit<PaymentTotal, 'day' | 'ledger'> & NonNullable<PaymentTotal['ledger']> & { readonly index: number };

/**
 * The money of each day and currency, oldest first. It comes from the log, which has the time of every payment and refund.
 * Reads only the events of these days.
 */
export const readTotals = async (
  database: Pick<Database, 'query'>,
  { from, to, timeZone }: PaymentTotalsQuery,
): Promise<readonly PaymentTotal[]> => {
  const startOf = startOfDayIn(timeZone);
  const starts = Array.from({ length: daysOf({ from, to }) + 1 }, (_, index) => startOf(from, index));
  const rows = await database.query<TotalRow>({
    text: totalsByDay,
    values: [starts, starts[0], starts.at(-1)],
  });
  return rows.map(({ index, currency, count, received, refunded, net, payments, refunds, chargebacks }) => ({
    day: dayAfter(from, index),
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

// `received` and `refunded` follow the current state of each payment and refund, and `net` is the sum of the ledger. `offset 0` makes PostgreSQL look up each refund.
const totalsByDay = `
  select width_bucket(extract(epoch from time)::float8, $1::float8[]) - 1 as index, currency,
    count(*) filter (where received > 0)::integer as count, sum(received)::text as received, sum(refunded)::text as refunded,
    sum(net)::text as net,
    coalesce(sum(net) filter (where kind in ('payment', 'payment_reversal')), 0)::text as payments,
    coalesce(sum(net) filter (where kind in ('refund', 'refund_reversal')), 0)::text as refunds,
    coalesce(sum(net) filter (where kind in ('chargeback', 'chargeback_reversal')), 0)::text as chargebacks
  from eventing.event_log event, lateral (
    select (data ->> 'amount')::numeric - coalesce((data ->> 'waived')::numeric, 0), 0, 0, data ->> 'currency', null
    where type = 'payment.confirmed' and data #>> '{decision,policy}' <> 'credit-limit'
      and (data #>> '{decision,policy}' <> 'elsewhere' or not exists (
        select from (select type from eventing.event_log where stream = event.stream and version > event.version offset 0) later
        where later.type = 'payment.confirmation-withdrawn'))
    union all
    select 0, (refund ->> 'amount')::numeric, 0, data ->> 'currency', null
    from (select refunds, policy from payments where order_id = subject::uuid offset 0) payment, jsonb_array_elements(refunds) refund
    where type = 'payment.refunded' and not data ? 'surplus' and policy <> 'credit-limit'
      and refund ->> 'id' = data ->> 'refundId' and refund ->> 'status' = 'succeeded'
      and not exists (
        select from (select type, data from eventing.event_log where stream = event.stream and version > event.version offset 0) later
        where later.type = 'payment.refunded' and later.data ->> 'refundId' = event.data ->> 'refundId')
    union all
    select 0, 0, amount, currency, kind from ${movement}
  ) as moved (received, refunded, net, currency, kind)
  where ${mayMoveMoney} and time >= to_timestamp($2) and time < to_timestamp($3) and (received + refunded > 0 or net <> 0)
  group by 1, 2 order by 1, 2`;
