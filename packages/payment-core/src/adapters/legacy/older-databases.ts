// The operators' tools also read the database of an earlier release, which lacks some tables and columns, and the ledger reads its events.
import type { PaymentCase } from '@ordermill/contracts';
import type { OperatedDatabase } from '@ordermill/service-kit';
import { readOpenCases, readRefundAndDisputeCases, readUnpaidCases, sortByUrgency } from '../postgres/open-cases.js';

export const hasTable = async (database: OperatedDatabase, table: string): Promise<boolean> =>
  (await database.columnsOf(table)).length > 0;

/** What waits for an admin, such as stopped refunds and open disputes: the nearest deadline first, then the oldest. */
export const listOpenCases = async (database: OperatedDatabase): Promise<readonly PaymentCase[]> => {
  const columns = await database.columnsOf('payments');
  if (columns.includes('undecided_since')) return readOpenCases(database);
  if (!columns.includes('disputes')) return [];
  const unpaid = columns.includes('withdrawal') ? await readUnpaidCases(database) : [];
  return sortByUrgency([...(await readRefundAndDisputeCases(database)), ...unpaid]);
};

/** SQL for the ledger. Earlier releases recorded a refund of an unpaid order on credit. It moved no money, and made the invoice smaller. */
export const takenOffInvoice = (
  earlierEvents: string,
): string => `case when event.data #>> '{decision,policy}' = 'elsewhere' and not event.data ? 'repayment' then (
  select sum((data ->> 'amount')::numeric) from ${earlierEvents} where type = 'payment.refunded' and not data ? 'surplus') end`;
