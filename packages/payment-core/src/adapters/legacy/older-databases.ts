// The operators' tools also read the database of an earlier release, which lacks some tables and columns.
import type { PaymentCase } from '@ordermill/contracts';
import type { OperatedDatabase } from '@ordermill/service-kit';
import { readOpenCases, readRefundAndDisputeCases, sortByUrgency } from '../postgres/open-cases.js';

export const hasTable = async (database: OperatedDatabase, table: string): Promise<boolean> =>
  (await database.columnsOf(table)).length > 0;

/** What waits for an admin, such as stopped refunds and open disputes: the nearest deadline first, then the oldest. */
export const listOpenCases = async (database: OperatedDatabase): Promise<readonly PaymentCase[]> => {
  const columns = await database.columnsOf('payments');
  if (columns.includes('withdrawal')) return readOpenCases(database);
  return columns.includes('disputes') ? sortByUrgency(await readRefundAndDisputeCases(database)) : [];
};
