import type { OrderResponse, OrderStatus, Page, PaymentResponse, VoucherResponse } from '@ordermill/contracts';
import { until } from '@ordermill/testbed';

/** Calls the API as the user of a token. */
export const apiOf = (url: string, token: string) => {
  const headers = { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' };
  const call = async <Body>(path: string, body?: object): Promise<Body> => {
    const answer = await fetch(url + path, { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) });
    if (!answer.ok) throw new Error(`${path} answered ${answer.status}: ${await answer.text()}`);
    return (await answer.json()) as Body;
  };
  /** Reads a list until it has an item that is wanted. */
  const waitForItem = async <Item>(path: string, isWanted: (item: Item) => boolean): Promise<Item> => {
    const goal = `${path} has an item that meets ${String(isWanted)}`;
    const { data } = await until(
      () => call<Page<Item>>(path),
      (page) => page.data.some(isWanted),
      { goal },
    );
    return data.find(isWanted) as Item;
  };
  return { call, waitForItem };
};

/** Prepares orders over the API. */
export const customerOf = (url: string, token = 'thisisajwttoken') => {
  const { call, waitForItem } = apiOf(url, token);
  return {
    place: (order: object) => call<OrderResponse>('/api/orders', order),
    reaching: (id: string, status: OrderStatus) =>
      until(
        () => call<OrderResponse>(`/api/orders/${id}`),
        (order) => order.status === status,
        { goal: `the order is ${status}` },
      ),
    paymentOf: (orderId: string) =>
      waitForItem('/api/payments?limit=100', (payment: PaymentResponse) => payment.orderId === orderId),
    voucherOf: (orderId: string) =>
      waitForItem('/api/vouchers?limit=100', (voucher: VoucherResponse) => voucher.orderId === orderId && !voucher.locked),
  };
};
