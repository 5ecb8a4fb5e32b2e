import type { PaymentCaseList } from '@ordermill/contracts';
import type { PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import type { AdminDetails, BackOffice } from '../../application/ports/back-office.js';
import type { ProviderDirectory } from '../../application/ports/providers.js';
import { readLedger } from './books/ledger.js';
import { readTotals } from './books/totals.js';
import { readOpenCases } from './open-cases.js';
import { listPayments } from './payment-queries.js';
import { gatewayIdSql } from './personal-data.js';

export class PostgresBackOffice implements BackOffice {
  constructor(
    private readonly unitOfWork: PostgresUnitOfWork,
    private readonly providers: ProviderDirectory,
  ) {}

  addOrderReference(orderId: string, reference: string): Promise<void> {
    return this.unitOfWork.run(async (transaction) => transaction.write(insertOrderReferences, [{ orderId, reference }]));
  }

  async detailsOf(orderIds: readonly string[]): Promise<ReadonlyMap<string, AdminDetails>> {
    const rows = await this.unitOfWork.database.query<AdminDetails & { readonly orderId: string }>({
      text: `select order_id::text as "orderId", ${gatewayIdSql} as "gatewayId",
               (select coalesce(jsonb_agg(jsonb_build_object('refundId', refund_id, 'note', note, 'notedBy', noted_by)), '[]')
                from refund_notes where refund_notes.order_id = payments.order_id) as notes,
               (select coalesce(jsonb_object_agg(id, actor) filter (where actor <> 'payment'), '{}') from (
                  select distinct on (data ->> 'refundId') data ->> 'refundId' as id, metadata ->> 'actor' as actor
                  from eventing.event_log
                  where stream = 'payment-' || payments.order_id and type in ('payment.refund-requested', 'payment.refunded')
                  order by data ->> 'refundId', version) first_events) as "requestedBy"
             from unnest($1::uuid[]) as payments (order_id)`,
      values: [orderIds],
    });
    return new Map(rows.map(({ orderId, ...details }) => [orderId, details]));
  }

  readonly payments: BackOffice['payments'] = (query) => listPayments(this.unitOfWork.database, query);

  readonly totals: BackOffice['totals'] = (query) => readTotals(this.unitOfWork.database, query);

  readonly ledger: BackOffice['ledger'] = (query) => readLedger(this.unitOfWork.database, this.providers, query);

  async cases(limit: number): Promise<PaymentCaseList> {
    const cases = await readOpenCases(this.unitOfWork.database);
    return { data: cases.slice(0, limit), total: cases.length };
  }
}

const insertOrderReferences = (rows: string): string => `
  insert into order_references (order_id, reference) select "orderId", reference
  from jsonb_to_recordset(${rows}) as row ("orderId" uuid, reference text) on conflict do nothing`;
