import type {
  LedgerEntry,
  LedgerQuery,
  Page,
  PaymentCaseList,
  PaymentListQuery,
  PaymentTotal,
  PaymentTotalsQuery,
} from '@ordermill/contracts';
import type { Payment } from '../../domain/payment.js';
import type { RefundNote } from './refunds.js';

/** What only admins see of a payment. */
export interface AdminDetails {
  readonly gatewayId: string | null;
  readonly notes: readonly RefundNote[];
  /** Who asked for each refund, by its id. It lacks the refunds that the service started by itself. */
  readonly requestedBy: Readonly<Record<string, string>>;
}

/** The books and lists of admins. No business rule applies to them, so routes and subscriptions need no use case in between. */
export abstract class BackOffice {
  /** By order id. */
  abstract detailsOf(orderIds: readonly string[]): Promise<ReadonlyMap<string, AdminDetails>>;
  /** The payments of all customers. */
  abstract payments(query: PaymentListQuery): Promise<Page<Payment>>;
  abstract totals(query: PaymentTotalsQuery): Promise<readonly PaymentTotal[]>;
  abstract ledger(query: LedgerQuery): Promise<Page<LedgerEntry>>;
  abstract cases(limit: number): Promise<PaymentCaseList>;
  /** Stores the shop's reference of an order in the current transaction. It may be personal, so no event of a payment repeats it. */
  abstract addOrderReference(orderId: string, reference: string): Promise<void>;
}
