import { orderIdParam, type Page, paymentListQuery, type PaymentStatus, text } from '@ordermill/contracts';
import { parseInput } from '@ordermill/kernel';
import { type Payment, paymentNotFound } from '../domain/payment.js';
import type { PaymentQueries } from './ports/repositories.js';

export interface RequestedPayment {
  readonly orderId: string;
  /** Finds the payment only if it belongs to this customer. */
  readonly userId?: string;
  /** Whether `userId` may read the payments of all customers. */
  readonly readsAll?: boolean;
}

export interface PaymentFilter {
  readonly status?: PaymentStatus | undefined;
  /** Only payments with a pending or stopped refund, or only those with an open dispute. */
  readonly open?: 'refund' | 'dispute' | undefined;
  /** Inclusive: a date such as 2026-11-21, or a time with its offset. */
  readonly createdFrom?: string | undefined;
  /** Exclusive. */
  readonly createdTo?: string | undefined;
  /** From 1 to 100, default 20. */
  readonly limit?: number | undefined;
  /** The `nextCursor` of the previous page. */
  readonly cursor?: string | undefined;
}

const listInput = paymentListQuery.omit({ all: true }).extend({ userId: text(255).min(1) });
const findInput = listInput.pick({}).extend({ orderId: orderIdParam });

export class ReadPayments {
  constructor(private readonly payments: PaymentQueries) {}

  /** Rejects with `payment_not_found`, also in the moment between an order and its payment. */
  async find(request: RequestedPayment): Promise<Payment> {
    const { userId, readsAll, ...rest } = request;
    const { orderId } = parseInput(findInput, rest);
    const payment = await this.payments.find(orderId);
    // A userId that is undefined by mistake must not open every customer's payment.
    const isRestricted = 'userId' in request && readsAll !== true;
    if (!payment || (isRestricted && payment.userId !== userId)) throw paymentNotFound();
    return payment;
  }

  /** The payments of one customer, newest first. */
  async list(userId: string, { limit, ...filter }: PaymentFilter = {}): Promise<Page<Payment>> {
    const query = parseInput(listInput, { ...filter, userId, limit: limit?.toString() });
    return this.payments.list(userId, query);
  }
}
