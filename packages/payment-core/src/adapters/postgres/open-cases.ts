import type { PaymentCase } from '@ordermill/contracts';
import { endedDisputeCases, sentUnpaidCase, unbalancedCase, undecidedCase } from '@ordermill/contracts/internal';
import type { OperatedDatabase } from '@ordermill/service-kit/internal';

/** What waits for an admin: the nearest deadline first, then the oldest. Answered disputes come last. */
export const readOpenCases = async (database: OperatedDatabase): Promise<readonly PaymentCase[]> =>
  sortByUrgency([
    ...(await readRefundAndDisputeCases(database)),
    ...(await readUnpaidCases(database)),
    ...(await readUnbalancedCases(database)),
    ...(await readUndecidedCases(database)),
  ]);

const sortByUrgency = (cases: readonly PaymentCase[]): readonly PaymentCase[] => {
  const deadlineOf = ({ dueBy }: PaymentCase): number => (dueBy === null ? Number.MAX_SAFE_INTEGER : Date.parse(dueBy));
  return cases.toSorted(
    (a, b) =>
      Number(a.answered) - Number(b.answered) ||
      deadlineOf(a) - deadlineOf(b) ||
      Date.parse(a.createdAt) - Date.parse(b.createdAt),
  );
};

/**
 * SQL: the amount and reason of the case that the dispute `item` is, if any. The customer may have been paid twice in two ways:
 *
 * - `beyond_payment`: a lost dispute counts as a refund only up to the money that remained, so the customer got the rest of it twice.
 * - `overlap`: the charge had refunds when the dispute was lost, and the gateway did not return them. A refund that has failed since does not count.
 *
 * A new loss that has left no other case is a case by itself. A loss that the customer has repaid is none.
 */
const casesOfDispute = `
  select item ->> 'amount' as amount, item ->> 'reason' as reason where item ->> 'status' = 'open'
  union all
  select item ->> 'owed' as amount, '${endedDisputeCases.wonAfterLoss}' as reason where item ->> 'status' <> 'open' and item ? 'owed'
  union all
  select lost.amount::text as amount, lost.reason
  from (
    select coalesce((item ->> 'returned')::numeric, 0) as returned,
      coalesce((item ->> 'refundedBefore')::numeric, 0) as refunded_before,
      coalesce(sum((refund ->> 'amount')::numeric) filter (where refund -> 'id' = item -> 'id'), 0) as loss,
      coalesce(sum((refund ->> 'amount')::numeric) filter (where refund -> 'id' <> item -> 'id'), 0) as other_refunds
    from jsonb_array_elements(refunds) refund where refund ->> 'status' <> 'failed' and refund ->> 'reason' <> 'not_due'
  ) sums, lateral (
    select least((item ->> 'amount')::numeric - returned - loss, other_refunds) as beyond_payment,
      least((item ->> 'amount')::numeric, refunded_before, other_refunds) - returned as overlap
  ) twice, lateral (
    select not item @> '{"caseClosedAs":"lost"}' and greatest(beyond_payment, overlap) > 0 as is_paid_twice
  ) verdict, lateral (
    select greatest(beyond_payment, overlap) as amount, '${endedDisputeCases.paidTwice}' as reason where is_paid_twice
    union all
    select (item ->> 'amount')::numeric - returned as amount, '${endedDisputeCases.lost}' as reason
    where item ? 'isNewLoss' and not is_paid_twice and not item ? 'owed'
  ) as lost
  where item ->> 'status' = 'lost' and not item ? 'isRepaid' and lost.amount > 0`;

/** SQL: the cases in the columns `refunds` and `disputes`. `item` is the stored refund or dispute, and `open_dispute` repeats it if it is an open dispute. */
const casesOfRefundsAndDisputes = `
  select 'refund' as kind, item, null::jsonb as open_dispute, item ->> 'amount' as amount,
    coalesce(item ->> 'failureReason', item ->> 'pendingReason') as reason
  from jsonb_array_elements(refunds) item where item ->> 'status' = 'failed' or item ? 'pendingReason'
  union all
  select 'dispute' as kind, item, case when item ->> 'status' = 'open' then item end as open_dispute, own.amount, own.reason
  from jsonb_array_elements(disputes) item, lateral (${casesOfDispute}) as own`;

// SQL conditions on a payment, each of which has a partial index. A cancellation voids the payment, and so ends the case `sent_unpaid`.
const isUnbalanced = 'imbalance is not null';
const isUndecided = 'undecided_since is not null';
const isSentUnpaid = `withdrawal @> '{"case":"open"}' and status = 'pending'`;

/** SQL: whether `readOpenCases` lists a row of `payments`. */
export const hasOpenCase = `(${isUnbalanced} or ${isUndecided} or (${isSentUnpaid}) or exists (${casesOfRefundsAndDisputes}))`;

const readUnbalancedCases = (database: OperatedDatabase): Promise<readonly PaymentCase[]> =>
  database.query<PaymentCase>({
    text: `select 'payment' as kind, $1::text as id, order_id::text as "orderId", imbalance ->> 'amount' as amount,
             imbalance ->> 'currency' as currency, $1::text as reason, imbalance ->> 'direction' as direction, null as "dueBy",
             false as answered, false as pending, false as refundable,
             to_char(updated_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') as "createdAt"
           from payments where ${isUnbalanced} order by created_at`,
    values: [unbalancedCase],
  });

const readUndecidedCases = (database: OperatedDatabase): Promise<readonly PaymentCase[]> =>
  database.query<PaymentCase>({
    text: `select 'payment' as kind, $1::text as id, order_id::text as "orderId", amount::text, currency, $1::text as reason,
             null as "dueBy", false as answered, false as pending, false as refundable,
             to_char(undecided_since at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') as "createdAt"
           from payments where ${isUndecided} order by undecided_since`,
    values: [undecidedCase],
  });

const readUnpaidCases = (database: OperatedDatabase): Promise<readonly PaymentCase[]> =>
  database.query<PaymentCase>({
    text: `select 'payment' as kind, $1::text as id, order_id::text as "orderId", withdrawal ->> 'amount' as amount, currency,
             $1::text as reason, null as "dueBy", false as answered, false as pending, false as refundable,
             withdrawal ->> 'createdAt' as "createdAt"
           from payments where ${isSentUnpaid} order by order_id`,
    values: [sentUnpaidCase],
  });

const readRefundAndDisputeCases = (database: OperatedDatabase): Promise<readonly PaymentCase[]> =>
  database.query<PaymentCase>({
    // The three conditions on `payments` are those of partial indexes.
    text: `select kind, item ->> 'id' as id, order_id::text as "orderId", found.amount,
             coalesce(item #>> '{surplus,currency}', currency) as currency, found.reason,
             case when not open_dispute @> '{"answered":true}' then open_dispute ->> 'dueBy' end as "dueBy",
             coalesce(open_dispute @> '{"answered":true}', false) as answered, item ->> 'status' = 'pending' as pending,
             coalesce(open_dispute @> '{"refundable":true}', false) as refundable, item ->> 'createdAt' as "createdAt"
           from (
             select order_id, currency, refunds, disputes from payments
             where refunds @> '[{"status":"failed"}]' or disputes @> '[{"status":"open"}]'
             union
             select order_id, currency, refunds, disputes from payments where refunds @> '[{"status":"pending"}]'
             union
             select order_id, currency, refunds, disputes from payments where disputes <> '[]'
           ) payments, lateral (${casesOfRefundsAndDisputes}) as found
           order by order_id`,
  });
