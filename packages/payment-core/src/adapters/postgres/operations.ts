import type { OperatedDatabase } from '@ordermill/service-kit/internal';

export { eraseTypedReferences } from './erase-references.js';
export { failureCategory, internalEventData } from './internal-events.js';
export { readOpenCases } from './open-cases.js';
export { paymentData, withRefundNotes } from './personal-data.js';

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
export const listUnknownPayments = (database: OperatedDatabase): Promise<readonly UnknownPayment[]> =>
  database.query<UnknownPayment>({
    text: `select reference, order_id::text as "orderId", remaining::text as amount, currency from unknown_payments
               where remaining > 0 and found_at > now() - interval '30 days' order by found_at, reference`,
  });

/** A kind of request that Stripe refuses because of the key. */
export interface KeyRefusal {
  /** Such as `write refunds`. */
  readonly request: string;
  /** 401 if the key is invalid, 403 if it lacks a permission. */
  readonly status: number;
}

/** The refusals of the last day that no accepted request has followed. */
export const listKeyRefusals = (database: OperatedDatabase): Promise<readonly KeyRefusal[]> =>
  database.query<KeyRefusal>({
    text: `select request, status from gateway_refusals
               where status in (401, 403) and refused_at > now() - interval '1 day' order by request`,
  });

/** Whether Stripe has refused a payment page in the last day because of the shop's request or account, and has opened none since. */
export const hasRefusedPage = async (database: OperatedDatabase): Promise<boolean> => {
  const text = `select from gateway_refusals where status = 400 and refused_at > now() - interval '1 day'`;
  return (await database.query({ text })).length > 0;
};
