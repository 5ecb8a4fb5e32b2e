// The calls of the back office. All are for admins.
import type {
  OrderNote,
  OrderResponse,
  Page,
  PaymentCaseList,
  PaymentResponse,
  PaymentTotal,
  Refund,
  Shipment,
  VoucherResponse,
} from '@ordermill/contracts';
import { keepPreviousData, type QueryClient, queryOptions, useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { orderKey, orderPath, ordersKey, reload, useChangeOrder } from './orders.js';
import { paymentPath, usePaymentAction } from './payments.js';
import { ApiProblem, IdempotentAction, queryOf, request, withQuery } from './request.js';

type Parameters = Readonly<Record<string, string | undefined>>;

/** No stream reports the orders of other users, so these are polled. A change of any order reloads them too. */
const read = <Body>(path: string, parameters: Parameters) =>
  queryOptions({
    ...queryOf<Body>([...ordersKey, path, parameters], withQuery(path, parameters)),
    staleTime: 0,
    refetchInterval: 5_000,
    placeholderData: keepPreviousData,
  });

export const shopOrdersQuery = (filter: Parameters) => read<Page<OrderResponse>>('/api/orders', { ...filter, all: 'true' });

export const toSendQuery = (cursor?: string) =>
  shopOrdersQuery({ status: 'confirmed', onHold: 'false', sort: 'oldest', limit: '100', cursor });

export const heldOrdersQuery = shopOrdersQuery({ onHold: 'true', sort: 'oldest', limit: '100' });

export const casesQuery = read<PaymentCaseList>('/api/payments/cases', { limit: '500' });

/** By the days of the reader's calendar. */
export const totalsQuery = (from: string, to: string) =>
  read<{ readonly data: readonly PaymentTotal[] }>('/api/payments/totals', {
    from,
    to,
    timeZone: new Intl.DateTimeFormat().resolvedOptions().timeZone,
  });

export const customerVouchersQuery = (userId: string) => read<Page<VoucherResponse>>('/api/vouchers', { userId });

export const exportAddress = (filter: Parameters): string => withQuery('/api/orders/export', filter);

export const searchOrders = async (search: string): Promise<readonly OrderResponse[]> =>
  (await request<Page<OrderResponse>>(withQuery('/api/orders', { all: 'true', search, limit: '100' }))).data;

/** Does not reload the lists, because many orders may follow. */
export const sendOrder = async (client: QueryClient, id: string, shipment: Partial<Shipment>): Promise<void> => {
  client.setQueryData(orderKey(id), await request<OrderResponse>(`${orderPath(id)}/send`, { method: 'POST', body: shipment }));
};

export const useSendOrder = (id: string) => useChangeOrder<Shipment>(id, 'POST', '/send');

export const useDeliverOrder = (id: string) => useChangeOrder(id, 'POST', '/deliver');

/** A step that must not happen twice if its answer is lost. */
const useOrderAction = <Body, Answer = OrderResponse>(id: string, step: string) => {
  const client = useQueryClient();
  const [action] = useState(() => new IdempotentAction());
  return useMutation({
    mutationFn: (body: Body) =>
      action.run(body, (idempotencyKey) => request<Answer>(`${orderPath(id)}/${step}`, { method: 'POST', body, idempotencyKey })),
    onSettled: () => reload(client, id),
  });
};

/** Refused if the order is no longer at `ifVersion`, so that a form does not undo the correction of another admin. */
export const useChangeAddress = (id: string, ifVersion: number) => {
  const client = useQueryClient();
  return useMutation({
    mutationFn: (body: Parameters) =>
      request<OrderResponse>(`${orderPath(id)}/address`, { method: 'POST', body, ifVersion }).catch((error: unknown) => {
        if (error instanceof ApiProblem && error.code === 'version_mismatch')
          error.message = 'The order has changed since you opened this form. Close it, check the address, and try again.';
        throw error;
      }),
    onSuccess: (order) => client.setQueryData(orderKey(id), order),
    onSettled: () => reload(client, id),
  });
};

export const useHoldOrder = (id: string) => useOrderAction<{ readonly note?: string }>(id, 'hold');

export const useReleaseOrder = (id: string) => useOrderAction<{ readonly note?: string }>(id, 'release');

export const useAddNote = (id: string) => useOrderAction<{ readonly text: string }, OrderNote>(id, 'notes');

export const useRecordPayment = (orderId: string) =>
  usePaymentAction<{ readonly reference: string }, PaymentResponse>(orderId, paymentPath(orderId, 'confirm'));

export const useRefund = (orderId: string) =>
  usePaymentAction<{ readonly amount: string; readonly note?: string }, Refund>(orderId, paymentPath(orderId, 'refunds'));

export const useRetryRefund = (orderId: string, refundId: string) =>
  usePaymentAction<object, Refund>(orderId, paymentPath(orderId, 'refunds', refundId, 'retry'));

export const useConfirmRefund = (orderId: string, refundId: string) =>
  usePaymentAction<{ readonly reference: string }, Refund>(orderId, paymentPath(orderId, 'refunds', refundId, 'confirm'));

export const useDiscardRefund = (orderId: string, refundId: string) =>
  usePaymentAction<object, PaymentResponse>(orderId, paymentPath(orderId, 'refunds', refundId, 'discard'));
