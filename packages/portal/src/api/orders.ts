import type {
  OrderHistory,
  OrderResponse,
  OrderStatus,
  Page,
  PaymentResponse,
  PlaceOrderBody,
  VoucherResponse,
  VoucherStatus,
} from '@ordermill/contracts';
import { type QueryClient, queryOptions, useQuery, useQueryClient } from '@tanstack/react-query';
import { isNotFound, postTo, queryOf, request, useAction, withQuery } from './request.js';
import { useUser } from './session.js';

export interface OrderFilter {
  readonly status?: OrderStatus | undefined;
  readonly createdFrom?: string | undefined;
  readonly createdTo?: string | undefined;
}

export type OrderDraft = Partial<PlaceOrderBody> & Pick<PlaceOrderBody, 'currency' | 'paymentMode'>;

export interface CardDetails {
  readonly number: string;
  readonly expiry: string;
  readonly cvt: string;
}

export const ordersKey = ['orders'] as const;
export const orderKey = (id: string) => ['order', id] as const;
export const vouchersKey = ['vouchers'] as const;

export const orderPath = (id: string): string => `/api/orders/${encodeURIComponent(id)}`;

export const ordersQuery = (filter: OrderFilter, cursor: string | undefined) =>
  queryOf<Page<OrderResponse>>([...ordersKey, filter, cursor], withQuery('/api/orders', { ...filter, cursor }));

export const orderQuery = (id: string) => queryOf<OrderResponse>(orderKey(id), orderPath(id));

export const historyQuery = (id: string) => queryOf<OrderHistory>([...orderKey(id), 'history'], `${orderPath(id)}/history`);

/** Null until the payment service knows the order. */
export const paymentQuery = (orderId: string) =>
  queryOptions({
    queryKey: [...orderKey(orderId), 'payment'],
    queryFn: ({ signal }): Promise<PaymentResponse | null> =>
      request<PaymentResponse>(`/api/payments/${encodeURIComponent(orderId)}`, { signal }).catch((error: unknown) => {
        if (isNotFound(error)) return null;
        throw error;
      }),
  });

/** The payment of an unpaid order. Only the payment service knows that a debit is under way or failed, so a list asks it for each such order. */
export const usePendingPayment = ({ id, payment }: OrderResponse): PaymentResponse | undefined => {
  const mayReadPayment = useUser().role !== 'warehouse';
  const isUnpaid = payment?.status === 'pending';
  const { data } = useQuery({ ...paymentQuery(id), enabled: mayReadPayment && isUnpaid, refetchInterval: 30_000 });
  return isUnpaid && data ? data : undefined;
};

export const vouchersQuery = (status: VoucherStatus | undefined, cursor?: string) =>
  queryOf<Page<VoucherResponse>>([...vouchersKey, status, cursor], withQuery('/api/vouchers', { status, cursor }));

/** The newest hundred vouchers that are not used: enough for a list to choose from. */
export const redeemableQuery = queryOf<Page<VoucherResponse>>(
  [...vouchersKey, 'redeemable'],
  '/api/vouchers?status=issued&limit=100',
);

export const usePlaceOrder = () => {
  const client = useQueryClient();
  return useAction(postTo<OrderDraft, OrderResponse>('/api/orders'), {
    onSuccess: (order) => {
      client.setQueryData(orderKey(order.id), order);
      // A repeated request gets its first answer, and the order may have changed since.
      reload(client, order.id);
    },
  });
};

/** Reloads an order, its payment and the lists with the order. */
export const reload = (client: QueryClient, id: string): void => {
  void client.invalidateQueries({ queryKey: orderKey(id) });
  void client.invalidateQueries({ queryKey: ordersKey });
};

/** An action whose answer is the changed order. */
export const useChangeOrder = <Body = void>(id: string, send: (body: Body, idempotencyKey: string) => Promise<OrderResponse>) => {
  const client = useQueryClient();
  return useAction(send, { onSuccess: (order) => client.setQueryData(orderKey(id), order), onSettled: () => reload(client, id) });
};

/** It needs no idempotency key, because cancelling a cancelled order changes nothing. */
export const useCancelOrder = (id: string) => useChangeOrder(id, () => request(orderPath(id), { method: 'DELETE' }));
