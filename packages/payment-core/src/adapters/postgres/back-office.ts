import type {
  LedgerEntry,
  LedgerQuery,
  Page,
  PaymentCaseList,
  PaymentListQuery,
  PaymentTotal,
  PaymentTotalsQuery,
} from '@ordermill/contracts';
import type { PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import type { Table } from '@ordermill/service-kit';
import type { ProviderNames } from '../../application/ports/providers.js';
import { type RefundNote, RefundNotes } from '../../application/ports/refunds.js';
import type { Payment } from '../../domain/payment.js';
import { ledgerTable, readLedger } from './books/ledger.js';
import { readTotals } from './books/totals.js';
import { readOpenCases } from './open-cases.js';
import { listPayments } from './payment-queries.js';
import { gatewayIdSql } from './personal-data.js';

/** What only admins see of a payment. */
export interface AdminDetails {
  readonly gatewayId: string | null;
  readonly notes: readonly RefundNote[];
  /** Who asked for each refund, by its id. It lacks the refunds that the service started by itself. */
  readonly requestedBy: Readonly<Record<string, string>>;
}

/**
 * The queries of admins, and their notes. Notes have a table of their own: an instance of an earlier release would show customers any field of a
 * refund's event.
 */
export class PostgresBackOffice extends RefundNotes {
  constructor(
    private readonly unitOfWork: PostgresUnitOfWork,
    private readonly providers: ProviderNames,
  ) {
    super();
  }

  override add(orderId: string, note: RefundNote): Promise<void> {
    return this.unitOfWork.run(async (transaction) => transaction.write(insertNotes, [{ orderId, ...note }]));
  }

  /** Stores the shop's reference of an order for the ledger, in the current transaction. It may be personal, so no event of a payment repeats it. */
  addOrderReference(orderId: string, reference: string): Promise<void> {
    return this.unitOfWork.run(async (transaction) => transaction.write(insertOrderReferences, [{ orderId, reference }]));
  }

  /** By order id. */
  async detailsOf(orderIds: readonly string[]): Promise<ReadonlyMap<string, AdminDetails>> {
    const rows = await this.unitOfWork.database.query<AdminDetails & { readonly orderId: string }>({
      text: `select order_id::text as "orderId", ${gatewayIdSql} as "gatewayId",
               (select coalesce(jsonb_agg(jsonb_build_object('refundId', refund_id, 'note', note, 'notedBy', noted_by)), '[]')
                from refund_notes where refund_notes.order_id = payments.order_id) as notes,
               (select coalesce(jsonb_object_agg(id, actor) filter (where actor <> 'payment'), '{}') from (
                  select distinct on (1) data ->> 'refundId' as id, metadata ->> 'actor' as actor from eventing.event_log
                  where stream = 'payment-' || payments.order_id and type in ('payment.refund-requested', 'payment.refunded')
                  order by 1, version) first_events) as "requestedBy"
             from unnest($1::uuid[]) as payments (order_id)`,
      values: [orderIds],
    });
    return new Map(rows.map(({ orderId, ...details }) => [orderId, details]));
  }

  /** The payments of all customers. */
  payments(query: PaymentListQuery): Promise<Page<Payment>> {
    return listPayments(this.unitOfWork.database, query);
  }

  totals(query: PaymentTotalsQuery): Promise<readonly PaymentTotal[]> {
    return readTotals(this.unitOfWork.database, query);
  }

  ledger(query: LedgerQuery): Promise<Page<LedgerEntry>> {
    return readLedger(this.unitOfWork.database, this.providers, query);
  }

  ledgerTable(period: PaymentTotalsQuery): Table<LedgerEntry> {
    return ledgerTable(this.unitOfWork.database, this.providers, period);
  }

  async cases(limit: number): Promise<PaymentCaseList> {
    const cases = await readOpenCases(this.unitOfWork.database);
    return { data: cases.slice(0, limit), total: cases.length };
  }
}

const insertNotes = (rows: string): string => `
  insert into refund_notes (order_id, refund_id, note, noted_by) select "orderId", "refundId", note, "notedBy"
  from jsonb_to_recordset(${rows}) as row ("orderId" uuid, "refundId" text, note text, "notedBy" text)`;

const insertOrderReferences = (rows: string): string => `
  insert into order_references (order_id, reference) select "orderId", reference
  from jsonb_to_recordset(${rows}) as row ("orderId" uuid, reference text) on conflict do nothing`;
