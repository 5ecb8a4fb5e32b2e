import { type Page, paymentListQuery, type PaymentStatus } from '@ordermill/contracts';
import { orderIdParam, text } from '@ordermill/contracts/internal';
import { parseCall, requireCustomer } from '@ordermill/kernel';
import { type Payment, paymentNotFound } from '../domain/payment.js';
import type { PaymentQueries } from './ports/repositories.js';

export interface RequestedPayment {
  readonly orderId: string;
  /** Finds only this customer's payment. Leave the field out to find any payment. An explicit `undefined` rejects with `unauthenticated`. */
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
const findInput = listInput.pick({ userId: true }).partial().extend({ orderId: orderIdParam });

/** The methods of `ReadPayments` for one customer. Another customer's payment rejects with `payment_not_found`. */
export interface ReadCustomerPayments {
  find(request: Pick<RequestedPayment, 'orderId'>): Promise<Payment>;
  list(filter?: PaymentFilter): Promise<Page<Payment>>;
}

/**
 * Reads payments. Each method validates its input as its route does, and rejects with a DomainError.
 *
 * @example
 * const payment = await shop.get(paymentModule, ReadPayments).forCustomer(user?.id).find({ orderId });
 */
export class ReadPayments {
  constructor(private readonly payments: PaymentQueries) {}

  /** Reads only this customer's payments, whatever user or rights an input has. Throws `unauthenticated` if there is no user. */
  forCustomer(customerId: string | null | undefined): ReadCustomerPayments {
    const userId = requireCustomer(customerId);
    return {
      find: (request) => this.find({ ...request, userId, readsAll: false }),
      list: (filter) => this.list(userId, filter),
    };
  }

  /** Rejects with `payment_not_found`, also in the moment between an order and its payment. */
  async find(request: RequestedPayment): Promise<Payment> {
    const { readsAll, ...rest } = request;
    const { orderId, userId } = parseCall(findInput, rest);
    const payment = await this.payments.find(orderId);
    const isRestricted = userId !== undefined && readsAll !== true;
    if (!payment || (isRestricted && payment.userId !== userId)) throw paymentNotFound();
    return payment;
  }

  /** The payments of one customer, newest first. */
  async list(userId: string, { limit, ...filter }: PaymentFilter = {}): Promise<Page<Payment>> {
    const query = parseCall(listInput, { ...filter, userId, limit: limit?.toString() });
    return this.payments.list(userId, query);
  }
}
