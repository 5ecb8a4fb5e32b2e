// The calls of the back office. Most are for admins only.
import type {
  CustomerVoucher,
  GrantedVoucherResponse,
  GrantVoucherBody,
  OrderNote,
  OrderResponse,
  Page,
  PaymentResponse,
  Refund,
  VoucherResponse,
  VoucherTotal,
} from '@ordermill/contracts';
import { keepPreviousData, queryOptions, useQueryClient } from '@tanstack/react-query';
import { orderPath, ordersKey, reload, useChangeOrder, vouchersKey } from './orders.js';
import { paymentPath, usePaymentAction } from './payments.js';
import { postTo, queryOf, request, useAction, withQuery } from './request.js';

type Parameters = Readonly<Record<string, string | undefined>>;

/** No stream reports the orders of other users, so these are polled. A change of any order reloads them too. */
export const read = <Body>(path: string, parameters: Parameters) =>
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

export const openReturnsQuery = shopOrdersQuery({ returns: 'open', sort: 'oldest', limit: '100' });

/** Finds customers by their orders. It is not polled, and it never shows the previous filter's orders, which are another customer's. */
export const customerOrdersQuery = (filter: Parameters) =>
  queryOf<Page<OrderResponse>>([...ordersKey, 'customers', filter], withQuery('/api/orders', { ...filter, all: 'true' }));

export const customerVouchersQuery = (userId: string) => read<Page<VoucherResponse>>('/api/vouchers', { userId });

export const voucherQuery = (code: string) => queryOf<VoucherResponse>([...vouchersKey, 'code', code], `/api/vouchers/${code}`);

export const allVouchersQuery = (filter: Parameters) =>
  queryOptions({
    ...read<Page<CustomerVoucher>>('/api/vouchers/all', filter),
    select: (page) => expectEntriesWith(['code', 'userId', 'expiresAt'], page),
  });

/** The totals read every outstanding voucher, so they are polled rarely, and a change of an order does not reload them. */
export const voucherTotalsQuery = queryOptions({
  ...queryOf<Pick<Page<VoucherTotal>, 'data'>>([...vouchersKey, 'totals'], '/api/vouchers/totals'),
  select: (totals) => expectEntriesWith(['usable', 'locked', 'overdue', 'erased'], totals),
  staleTime: 0,
  refetchInterval: 60_000,
});

/** An extension may have had a route before Ordermill did, and then answers in its place. */
const expectEntriesWith = <Body extends { readonly data: readonly object[] }>(fields: readonly string[], body: Body): Body => {
  if (Array.isArray(body.data) && body.data.every((entry) => fields.every((field) => field in entry))) return body;
  throw new Error('An extension of this shop answers in place of Ordermill. The log of the voucher service names its route.');
};

const useVoucherAction = <Body>(path: string) => {
  const client = useQueryClient();
  return useAction(postTo<Body, GrantedVoucherResponse>(path), {
    onSettled: () => {
      const keys = [[...ordersKey, '/api/vouchers/all'], [...ordersKey, '/api/vouchers'], vouchersKey];
      return Promise.all(keys.map((queryKey) => client.invalidateQueries({ queryKey })));
    },
  });
};

export const useGrantVoucher = () => useVoucherAction<GrantVoucherBody>('/api/vouchers');

export const useRevokeVoucher = (code: string) => useVoucherAction<object>(`/api/vouchers/${encodeURIComponent(code)}/revoke`);

export const searchOrders = async (search: string): Promise<readonly OrderResponse[]> =>
  (await request<Page<OrderResponse>>(withQuery('/api/orders', { all: 'true', search, limit: '100' }))).data;

/** Without `parcel`, it delivers the whole order. */
export const useDeliverOrder = (id: string, parcel?: number) =>
  useChangeOrder(id, postTo(`${orderPath(id)}${parcel === undefined ? '' : `/parcels/${parcel}`}/deliver`));

const useOrderAction = <Body, Answer = OrderResponse>(id: string, step: string) => {
  const client = useQueryClient();
  return useAction(postTo<Body, Answer>(`${orderPath(id)}/${step}`), { onSettled: () => reload(client, id) });
};

export const useHoldOrder = (id: string) => useOrderAction<{ readonly note?: string }>(id, 'hold');

export const useReleaseOrder = (id: string) =>
  useOrderAction<{ readonly note?: string; readonly approvals?: true }>(id, 'release');

export const useAddNote = (id: string) => useOrderAction<{ readonly text: string }, OrderNote>(id, 'notes');

export interface PaymentReceipt {
  readonly reference: string;
  readonly amount?: string;
  readonly late?: true;
}

export const useRecordPayment = (orderId: string) =>
  usePaymentAction<PaymentReceipt, PaymentResponse>(orderId, paymentPath(orderId, 'confirm'));

interface Surplus {
  readonly reference: string;
  readonly amount: string;
}

/**
 * `seen` is the payment that the admin has read. The API accepts a known reference and changes nothing, but a customer who pays twice
 * usually writes the same reference twice, so the admin must be told.
 */
export const useRecordSurplus = (seen: PaymentResponse) => {
  const client = useQueryClient();
  const post = postTo<Surplus, PaymentResponse>(paymentPath(seen.orderId, 'surplus'));
  const isNew = ({ id, surplus }: Refund): boolean => Boolean(surplus) && !seen.refunds.some((known) => known.id === id);
  const record = async (surplus: Surplus, idempotencyKey: string): Promise<PaymentResponse> => {
    const payment = await post(surplus, idempotencyKey);
    if (payment.refunds.some(isNew)) return payment;
    throw new Error('This transfer is recorded already. If it is another one, add its date to the reference.');
  };
  return useAction(record, { onSettled: () => reload(client, seen.orderId) });
};

export const useWithdrawSurplus = (orderId: string, refundId: string) =>
  usePaymentAction<object, PaymentResponse>(orderId, paymentPath(orderId, 'surplus', refundId, 'withdraw'));

export const useRefund = (orderId: string) =>
  usePaymentAction<{ readonly amount: string; readonly note?: string }, Refund>(orderId, paymentPath(orderId, 'refunds'));

export const useRetryRefund = (orderId: string, refundId: string) =>
  usePaymentAction<object, Refund>(orderId, paymentPath(orderId, 'refunds', refundId, 'retry'));

export const useConfirmRefund = (orderId: string, refundId: string) =>
  usePaymentAction<{ readonly reference: string }, Refund>(orderId, paymentPath(orderId, 'refunds', refundId, 'confirm'));

export const useDiscardRefund = (orderId: string, refundId: string) =>
  usePaymentAction<object, PaymentResponse>(orderId, paymentPath(orderId, 'refunds', refundId, 'discard'));
