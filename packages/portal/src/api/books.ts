// The merchant's books. All calls are for admins, and they count days in the reader's time zone.
import type { LedgerEntry, OrderResponse, Page, PaymentCaseList, PaymentResponse, PaymentTotal } from '@ordermill/contracts';
import type { ExportFormat } from '@ordermill/contracts/internal';
import { queryOptions } from '@tanstack/react-query';
import { paymentPath, usePaymentAction } from './payments.js';
import { request, withQuery } from './request.js';
import { read } from './shop.js';

/** Both days are included. */
export interface Period {
  readonly from: string;
  readonly to: string;
}

const here = () => ({ timeZone: new Intl.DateTimeFormat().resolvedOptions().timeZone });

export const casesQuery = read<PaymentCaseList>('/api/payments/cases', { limit: '500' });

export const totalsQuery = ({ from, to }: Period) =>
  read<{ readonly data: readonly Required<PaymentTotal>[] }>('/api/payments/totals', { from, to, ...here() });

export const ledgerQuery = ({ from, to }: Period, cursor: string | undefined) =>
  read<Page<LedgerEntry>>('/api/payments/ledger', { from, to, ...here(), limit: '100', cursor });

export const ledgerExportAddress = ({ from, to }: Period, format: ExportFormat): string =>
  withQuery('/api/payments/ledger/export', { from, to, ...here(), format });

export const orderExportAddress = (filter: Readonly<Record<string, string | undefined>>, format: ExportFormat): string =>
  withQuery('/api/orders/export', { ...filter, ...here(), format });

interface OpenPaymentFilter {
  readonly open: 'refund' | 'dispute';
  readonly createdFrom?: string | undefined;
  readonly createdTo?: string | undefined;
}

/** A page of the orders with an open refund or dispute. Only the payment service knows all of them, so its list names the orders. */
export const ordersWithOpenQuery = (filter: OpenPaymentFilter, cursor: string | undefined) => {
  const query = { ...filter, all: 'true', cursor };
  const polled = read<Page<OrderResponse>>('/api/payments', query);
  return queryOptions({
    ...polled,
    // Each order is a request of its own.
    refetchInterval: 30_000,
    queryFn: async (): Promise<Page<OrderResponse>> => {
      const { data, nextCursor } = await request<Page<PaymentResponse>>(withQuery('/api/payments', query));
      return { data: await Promise.all(data.map(({ orderId }) => request<OrderResponse>(`/api/orders/${orderId}`))), nextCursor };
    },
  });
};

export const useWithdrawPayment = (orderId: string) =>
  usePaymentAction<{ readonly attempt: number }, PaymentResponse>(orderId, paymentPath(orderId, 'confirm', 'withdraw'));

export type DisputeOutcome = 'won' | 'lost';

/** With `outcome`, it ends an open dispute that its provider no longer reports. */
export const useCloseCase = (orderId: string, disputeId: string) =>
  usePaymentAction<{ readonly outcome?: DisputeOutcome; readonly amount?: string }, PaymentResponse>(
    orderId,
    paymentPath(orderId, 'disputes', disputeId, 'close-case'),
  );
