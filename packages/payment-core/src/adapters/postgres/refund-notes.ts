import type { PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import type { RefundNote, RefundNotes } from '../../application/ports/refunds.js';

/** Notes are for admins only, so they have a table of their own and stay out of a refund's events. */
export class PostgresRefundNotes implements RefundNotes {
  constructor(private readonly unitOfWork: PostgresUnitOfWork) {}

  add(orderId: string, note: RefundNote): Promise<void> {
    return this.unitOfWork.run(async (transaction) => transaction.write(insertNotes, [{ orderId, ...note }]));
  }
}

const insertNotes = (rows: string): string => `
  insert into refund_notes (order_id, refund_id, note, noted_by) select "orderId", "refundId", note, "notedBy"
  from jsonb_to_recordset(${rows}) as row ("orderId" uuid, "refundId" text, note text, "notedBy" text)`;
