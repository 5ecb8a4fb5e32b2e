import type { OperatedDatabase } from '@ordermill/service-kit/internal';
import { PaymentSummaries } from '../../application/ports/history.js';
import type { Order } from '../../domain/order.js';
import { type PaymentEvent, type PaymentSummary, summarizedTypes, summarizePayment } from '../../domain/payment-summary.js';
import { recordedStreams } from './recorded-streams.js';

/** Summarizes the events of the payment service that are recorded in the history of each order. */
export class PostgresPaymentSummaries extends PaymentSummaries {
  constructor(private readonly database: OperatedDatabase) {
    super();
  }

  override async of(orders: readonly Pick<Order, 'id' | 'currency'>[]): Promise<ReadonlyMap<string, PaymentSummary>> {
    if (orders.length === 0) return new Map();
    const rows = await this.database.query<{ readonly id: string; readonly events: readonly PaymentEvent[] | null }>({
      name: 'read-payment-summaries',
      // `offset 0` makes PostgreSQL look up the streams. With the statistics of a new database, it would read the whole log in order.
      text: `select wanted.id, (
               select json_agg(
                 json_build_object('type', type, 'sequence', (metadata ->> 'sequence')::numeric, 'time', time, 'data', data) order by position)
               from (
                 select * from eventing.event_log where stream in (${recordedStreams('wanted.id')}) and type = any($2) offset 0) event
               ) as events
             from unnest($1::text[]) wanted (id)`,
      values: [orders.map(({ id }) => id), summarizedTypes],
    });
    const events = new Map(rows.map((row) => [row.id, row.events]));
    return new Map(
      orders.flatMap(({ id, currency }) => {
        const summary = summarizePayment(events.get(id) ?? [], currency);
        return summary ? [[id, summary]] : [];
      }),
    );
  }
}
