// The calls that send, deliver, cancel and take back the goods of an order. They are for staff.
import type { LineQuantity, OrderResponse, Page, Shipment } from '@ordermill/contracts';
import { infiniteQueryOptions, type QueryClient } from '@tanstack/react-query';
import { orderKey, orderPath, ordersKey, useChangeOrder } from './orders.js';
import { ApiProblem, request, withQuery } from './request.js';

/** Partly sent orders that are not on hold, oldest first. */
export const partlySentQuery = infiniteQueryOptions({
  queryKey: [...ordersKey, 'partly sent'],
  initialPageParam: undefined as string | undefined,
  getNextPageParam: ({ nextCursor }: Page<OrderResponse>) => nextCursor,
  queryFn: ({ pageParam: cursor, signal }): Promise<Page<OrderResponse>> => {
    const filter = { all: 'true', fulfilment: 'partial', onHold: 'false', sort: 'oldest', limit: '100', cursor };
    return request<Page<OrderResponse>>(withQuery('/api/orders', filter), { signal });
  },
  staleTime: 0,
  refetchInterval: 5_000,
});

/** The order as the user saw it. A step is refused if the order has changed since. */
type Seen = Pick<OrderResponse, 'id' | 'version'>;

const explainingChange =
  (message: string) =>
  (error: unknown): never => {
    if (error instanceof ApiProblem && error.code === 'version_mismatch') error.message = message;
    throw error;
  };

/**
 * Sends all pieces that are left. A whole order goes through `send`, which also works with a timer. Does not
 * reload the lists, because many orders may follow.
 */
export const sendRest = async (
  client: QueryClient,
  order: OrderResponse,
  idempotencyKey: string,
  shipment: Partial<Shipment> = {},
): Promise<void> => {
  const path = `${orderPath(order.id)}/${order.fulfilment === 'partial' ? 'parcels' : 'send'}`;
  const sent = await request<OrderResponse>(path, {
    method: 'POST',
    body: shipment,
    idempotencyKey,
    ifVersion: order.version,
  }).catch(explainingChange('The order has just changed. Check it, and try again.'));
  client.setQueryData(orderKey(order.id), sent);
};

/** Delivers all that has left, which for a partly sent order is its parcels so far. Does not reload the lists. */
export const deliverSent = async (client: QueryClient, { id, fulfilment, parcels = [] }: OrderResponse): Promise<void> => {
  const onTheWay = parcels.filter(({ status }) => status === 'sent');
  const steps = fulfilment === 'partial' ? onTheWay.map(({ number }) => `parcels/${number}/deliver`) : ['deliver'];
  for (const step of steps)
    client.setQueryData(orderKey(id), await request<OrderResponse>(`${orderPath(id)}/${step}`, { method: 'POST' }));
};

/** A step of a form. It does not act on an order that the user has not seen. */
const useStep = <Body>({ id, version: ifVersion }: Seen, step: string) =>
  useChangeOrder(id, (body: Body, idempotencyKey) =>
    request<OrderResponse>(`${orderPath(id)}/${step}`, { method: 'POST', body, idempotencyKey, ifVersion }).catch(
      explainingChange('The order has changed since you opened this form. Close it, check the order, and try again.'),
    ),
  );

interface Pieces {
  readonly lines: readonly LineQuantity[];
}

export interface RefundedPieces extends Pieces {
  readonly refund?: string;
  readonly note?: string;
}

export const useChangeAddress = (order: Seen) => useStep<Readonly<Record<string, string>>>(order, 'address');

export const useChangeBillingAddress = (order: Seen) =>
  useStep<{ readonly billingAddress: Readonly<Record<string, string>> | null }>(order, 'customer');

export const useChangeCustomer = (order: Seen) => useStep<Readonly<Record<'name' | 'email', string>>>(order, 'customer');

/** For an order that has left, it replaces the tracking data. `send` would keep a field that the user has emptied. */
export const useSendOrder = (order: Seen & Pick<OrderResponse, 'status'>) =>
  useStep<Shipment>(order, order.status === 'sent' || order.status === 'delivered' ? 'parcels/1/tracking' : 'send');

export const useSendParcel = (order: Seen) => useStep<Partial<Pieces> & Shipment>(order, 'parcels');

export const useCorrectTracking = (order: Seen, number: number) => useStep<Shipment>(order, `parcels/${number}/tracking`);

export const useCancelItems = (order: Seen) => useStep<RefundedPieces>(order, 'cancellations');

export const useOpenReturn = (order: Seen) => useStep<Pieces & { readonly reason: string | null }>(order, 'returns');

export const useReceiveReturn = (order: Seen, number: number) => useStep<RefundedPieces>(order, `returns/${number}/receive`);

export const useCancelReturn = (order: Seen, number: number) =>
  useStep<{ readonly note?: string }>(order, `returns/${number}/cancel`);
