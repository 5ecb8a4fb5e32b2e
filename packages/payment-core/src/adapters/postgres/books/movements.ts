// The ledger is a reading of the event log, and has no table. An event moves money at most once, and its movement depends only
// on the events before it in its stream, so an entry never changes.
import { decimalsOf } from '@ordermill/kernel';

/**
 * SQL: whether a row of the log may move money. The condition on `type` matches the partial index `event_log_ledger`. In a shared log, other
 * services store events of these types too, but not in the stream of the payment. `coalesce` keeps PostgreSQL from expecting only a few such rows.
 */
export const mayMoveMoney = `type in ('payment.confirmed', 'payment.confirmation-withdrawn', 'payment.surplus-received',
  'payment.surplus-withdrawn', 'payment.refunded', 'payment.refund-failed', 'payment.disputed', 'payment.dispute-closed')
  and coalesce(stream = 'payment-' || subject, false)`;

/** SQL: the refund or dispute that an event is about. */
const itemOf = (event: string): string => `coalesce(${event}.data ->> 'refundId', ${event}.data ->> 'disputeId')`;

/**
 * SQL: how much money is out because of that refund or dispute after the event, or null if the event does not say. The refund that stands for a lost
 * dispute is left out: it is capped at the payment, and the dispute has the whole amount, less what the gateway has returned.
 */
const outAfter = (event: string): string => `case
  when ${event}.type = 'payment.refunded' and ${event}.data ->> 'reason' <> 'dispute_lost'
    or ${event}.type = 'payment.disputed' and (${event}.data ->> 'withdrawn' = 'true' or ${event}.data ? 'returned')
    or ${event}.type = 'payment.dispute-closed' and ${event}.data ->> 'outcome' = 'lost'
    then (${event}.data ->> 'amount')::numeric - coalesce((${event}.data ->> 'returned')::numeric, 0)
  when ${event}.type in ('payment.refund-failed', 'payment.dispute-closed') then 0 end`;

/** `offset 0` makes PostgreSQL look up the stream. */
const earlierEvents = `(
  select version, type, data from eventing.event_log where stream = event.stream and version < event.version offset 0) earlier`;

/** SQL. Earlier releases recorded a refund of an unpaid order on credit. It moved no money, and made the invoice smaller. */
const takenOffInvoice = `case when event.data #>> '{decision,policy}' = 'elsewhere' and not event.data ? 'repayment' then (
  select sum((data ->> 'amount')::numeric) from ${earlierEvents} where type = 'payment.refunded' and not data ? 'surplus') end`;

const paysOrder = (event: string): string =>
  `${event}.type = 'payment.confirmed' and ${event}.data #>> '{decision,policy}' <> 'credit-limit'`;

const isWithdrawal = `event.type in ('payment.confirmation-withdrawn', 'payment.surplus-withdrawn')`;

/**
 * SQL to follow `from eventing.event_log event,`: the `kind`, `amount` and `currency` of the event's movement. The amount may be zero.
 *
 * The three parts are for money that arrives, for money that an admin withdraws, and for refunds and disputes. A refund or dispute moves
 * the difference from its previous event. If a chargeback takes 100.00 and the bank then returns 40.00, the amounts are -100.00 and 40.00.
 */
export const movement = `lateral (
  select 'payment' as kind,
    (event.data ->> 'amount')::numeric - coalesce((event.data ->> 'waived')::numeric, 0) - coalesce(${takenOffInvoice}, 0) as amount,
    event.data ->> 'currency' as currency
  where ${paysOrder('event')} or event.type = 'payment.surplus-received'

  union all
  select 'payment_reversal' as kind, -(event.data ->> 'amount')::numeric as amount, event.data ->> 'currency' as currency
  where ${isWithdrawal}

  union all
  select case when event.data ? 'disputeId' then 'chargeback' else 'refund' end || case when change > 0 then '_reversal' else '' end as kind,
    change as amount, coalesce(event.data ->> 'currency', currency) as currency
  from (
    select coalesce(before.out, 0) - ${outAfter('event')} as change, before.currency
    from (select) one_row left join (
      select ${outAfter('earlier')} as out, data ->> 'currency' as currency from ${earlierEvents}
      where ${itemOf('earlier')} = ${itemOf('event')} and ${outAfter('earlier')} is not null order by version desc limit 1
    ) before on true
    where ${outAfter('event')} is not null
      and exists (select from ${earlierEvents} where ${paysOrder('earlier')} or type = 'payment.surplus-received')
    offset 0
  ) changed
) as movement`;

/**
 * SQL: the gateway's id of the charge on which the event moved money. Null if the money came or went in another way. If a dispute over a
 * surplus payment does not name its charge, the surplus with the same provider and amount is taken.
 */
export const chargeOfMovement = `case
  when event.data ? 'manual' or ${isWithdrawal} then null
  when event.data ? 'gatewayId' then event.data ->> 'gatewayId'
  when event.type in ('payment.confirmed', 'payment.surplus-received')
    then case when event.data ->> 'attemptId' is not null then event.data ->> 'reference' end
  else (
    select case type
      when 'payment.refund-requested' then data #>> '{surplus,reference}'
      when 'payment.refund-paid-elsewhere' then null
      else data ->> 'reference' end
    from ${earlierEvents}
    where ${itemOf('earlier')} = ${itemOf('event')}
        and (type = 'payment.refund-paid-elsewhere' or type = 'payment.refund-requested' and data ? 'surplus')
      or type = 'payment.confirmed' and data ->> 'attemptId' is not null and not event.data ? 'surplus'
      or type = 'payment.surplus-received' and not data ? 'manual' and event.data ? 'surplus'
        and data -> 'provider' is not distinct from event.data -> 'provider'
    order by ${itemOf('earlier')} is null, type <> 'payment.refund-paid-elsewhere', data ->> 'amount' <> event.data ->> 'amount', version
    limit 1) end`;

/** SQL: what an admin entered for money that came or went outside the gateway. It is `erased`, or begins with that word, if the order was erased. */
export const referenceOfMovement = `case
  when event.type = 'payment.confirmed' and event.data ->> 'attemptId' is null
    or event.data ? 'manual' or ${isWithdrawal} then event.data ->> 'reference'
  when event.type = 'payment.refunded' then (
    select data ->> 'reference' from ${earlierEvents}
    where type = 'payment.refund-paid-elsewhere' and data ->> 'refundId' = event.data ->> 'refundId' limit 1) end`;

/** Writes a number of PostgreSQL with all decimals of the currency. A sum can be negative, or exceed the largest amount that `Money` takes. */
export const withDecimals = (sum: string, currency: string): string => {
  const [whole = '0', fraction = ''] = sum.split('.');
  const decimals = decimalsOf(currency);
  return decimals === 0 ? whole : `${whole}.${fraction.padEnd(decimals, '0')}`;
};
