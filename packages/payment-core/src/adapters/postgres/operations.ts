import type { PaymentCase } from '@ordermill/contracts';
import type { OperatedDatabase } from '@ordermill/service-kit';
import { hasTable } from '../legacy/older-databases.js';

export { listOpenCases } from '../legacy/older-databases.js';
export { eraseTypedReferences } from './erase-references.js';
export { failureCategory, internalEventData } from './internal-events.js';
export { readOpenCases } from './open-cases.js';
export { gatewayIdSql, paymentData, withRefundNotes } from './personal-data.js';

/** @deprecated Use `PaymentCase` of `@ordermill/contracts`, which has more properties. */
export type OpenCase = Readonly<Pick<PaymentCase, 'kind' | 'orderId' | 'amount' | 'currency' | 'reason'>>;

/** Money that Stripe has received for an order that this shop does not have. */
export interface UnknownPayment {
  /** Stripe's id of the payment. */
  readonly reference: string;
  readonly orderId: string;
  /** What has not gone back yet. */
  readonly amount: string;
  readonly currency: string;
}

/** The payments that were found in the last 30 days, oldest first. They end by themselves, because they may belong to another shop with the same account. */
export const listUnknownPayments = async (database: OperatedDatabase): Promise<readonly UnknownPayment[]> =>
  (await hasTable(database, 'unknown_payments'))
    ? database.query<UnknownPayment>({
        text: `select reference, order_id::text as "orderId", remaining::text as amount, currency from unknown_payments
               where remaining > 0 and found_at > now() - interval '30 days' order by found_at, reference`,
      })
    : [];

/** A kind of request that Stripe refuses because of the key. */
export interface KeyRefusal {
  /** Such as `write refunds`. */
  readonly request: string;
  /** 401 if the key is invalid, 403 if it lacks a permission. */
  readonly status: number;
}

/** The refusals of the last day that no accepted request has followed. */
export const listKeyRefusals = async (database: OperatedDatabase): Promise<readonly KeyRefusal[]> =>
  (await hasTable(database, 'gateway_refusals'))
    ? database.query<KeyRefusal>({
        text: `select request, status from gateway_refusals
               where status in (401, 403) and refused_at > now() - interval '1 day' order by request`,
      })
    : [];

/** Whether Stripe has refused a payment page in the last day because of the shop's request or account, and has opened none since. */
export const hasRefusedPage = async (database: OperatedDatabase): Promise<boolean> => {
  if (!(await hasTable(database, 'gateway_refusals'))) return false;
  const text = `select from gateway_refusals where status = 400 and refused_at > now() - interval '1 day'`;
  return (await database.query({ text })).length > 0;
};
