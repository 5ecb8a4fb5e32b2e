import type { Page, PaymentListQuery } from '@ordermill/contracts';
import { type Database, readPage, type ViewRow, viewTimes } from '@ordermill/eventing/event-sourcing';
import { EntitySchema } from 'typeorm';
import { PaymentQueries } from '../../application/ports/repositories.js';
import type { Imbalance } from '../../domain/balance/unbalanced-case.js';
import { onlyProvider, type Payment } from '../../domain/payment.js';

export type PaymentRow = ViewRow<Omit<Payment, 'processingSince' | 'instructionsUrl'>> & {
  readonly processingSince: Date | null;
  /** `processingSince` counts only while this equals `version`, because an instance of 0.5.0 ends a wait without clearing it. */
  readonly processingVersion: number | null;
  readonly undecidedSince: Date | null;
  readonly imbalance: Imbalance | null;
};

export const paymentView = new EntitySchema<PaymentRow>({
  name: 'payment',
  tableName: 'payments',
  columns: {
    orderId: { type: 'uuid', name: 'order_id', primary: true },
    userId: { type: 'text', name: 'user_id' },
    amount: { type: 'numeric' },
    currency: { type: 'text' },
    status: { type: 'text' },
    reason: { type: 'text', nullable: true },
    policy: { type: 'text', nullable: true },
    attempts: { type: 'jsonb' },
    refunds: { type: 'jsonb' },
    disputes: { type: 'jsonb' },
    waived: { type: 'numeric', nullable: true },
    withdrawal: { type: 'jsonb', nullable: true },
    processingSince: { type: 'timestamptz', name: 'processing_since', nullable: true },
    processingVersion: { type: 'integer', name: 'processing_version', nullable: true },
    undecidedSince: { type: 'timestamptz', name: 'undecided_since', nullable: true },
    imbalance: { type: 'jsonb', nullable: true },
    createdAt: { type: 'timestamptz', name: 'created_at' },
    updatedAt: { type: 'timestamptz', name: 'updated_at' },
    version: { type: 'integer' },
  },
});

export class PostgresPaymentQueries extends PaymentQueries {
  constructor(private readonly database: Database) {
    super();
  }

  override async find(orderId: string): Promise<Payment | undefined> {
    const row = await this.database.findRow(paymentView, { orderId });
    if (!row) return undefined;
    const [payment] = await withInstructions(this.database, [parseRow(row)]);
    return payment;
  }

  override async list(userId: string, query: PaymentListQuery): Promise<Page<Payment>> {
    return listPayments(this.database, { ...query, userId });
  }
}

/** Without `userId`, it lists the payments of all customers, and needs `open` to find them by an index. */
export const listPayments = async (
  database: Database,
  { userId, status, open, ...query }: PaymentListQuery,
): Promise<Page<Payment>> => {
  const where = [['user_id =', userId], ['status =', status], ...(open ? [(): string => hasOpen[open]] : [])] as const;
  const { rows, nextCursor } = await readPage(database, paymentView, 'orderId', where, query);
  return { data: await withInstructions(database, rows.map(parseRow)), nextCursor };
};

/** Only the log has `instructionsUrl`, so that an instance of 0.6.0 cannot leave an outdated address in the view. */
const withInstructions = async (database: Database, payments: readonly Payment[]): Promise<Payment[]> => {
  const waiting = payments.filter(({ status, processingSince }) => status === 'pending' && processingSince);
  const streams = waiting.map(({ orderId }) => `payment-${orderId}`);
  if (streams.length === 0) return [...payments];
  const rows = await database.query<{ subject: string; url: string | null }>({
    text: `select distinct on (stream) subject, data ->> 'instructionsUrl' as url from eventing.event_log
           where stream = any($1) and type = 'payment.checkout-opened' order by stream, version desc`,
    values: [streams],
  });
  return payments.map((payment) => {
    const instructionsUrl = rows.find(({ subject }) => subject === payment.orderId)?.url;
    return instructionsUrl ? { ...payment, instructionsUrl } : payment;
  });
};

/** SQL conditions on `payments`. Each comparison is the condition of a partial index, or a part of one. */
const hasOpen = {
  refund: `(refunds @> '[{"status":"failed"}]' or refunds @> '[{"status":"pending"}]')`,
  dispute: `disputes @> '[{"status":"open"}]'`,
} as const;

/** The view has no column for the provider, because the attempt that paid the order names it. */
const parseRow = ({
  processingSince,
  processingVersion,
  undecidedSince: _undecidedSince,
  imbalance: _imbalance,
  ...row
}: PaymentRow): Payment => ({
  ...row,
  ...viewTimes(row),
  ...(processingSince && processingVersion === row.version && { processingSince: processingSince.toISOString() }),
  ...onlyProvider(row.attempts.find(({ provider }) => provider !== undefined) ?? {}),
});
