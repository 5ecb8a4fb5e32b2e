import type { OrderResponse, Page, PaymentResponse, VoucherResponse } from '@ordermill/contracts';
import { until } from '@ordermill/testbed';

const settled = new Set(['delivered', 'cancelled']);

/** A user of the API at `url`. */
export const clientOf = (url: string, token = 'thisisajwttoken'): Client =>
  createClient((path, options = {}) =>
    fetch(url + path, {
      ...options,
      headers: {
        authorization: `Bearer ${token}`,
        'content-type': 'application/json',
        ...Object.fromEntries(new Headers(options.headers)),
      },
    }),
  );

export interface CallOptions {
  readonly method?: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** A user of the API whose requests are sent by `call`. */
export const createClient = (call: (path: string, options?: CallOptions) => Promise<Response>) => {
  const get = async <Body>(path: string): Promise<Body> => {
    const answer = await call(path);
    if (!answer.ok) throw new Error(`${path} answered ${answer.status}: ${await answer.text()}`);
    return JSON.parse(await answer.text()) as Body;
  };
  const post = (body: unknown) =>
    call('/api/orders', { method: 'POST', body: typeof body === 'string' ? body : JSON.stringify(body) });
  const order = (id: string) => get<OrderResponse>(`/api/orders/${id}`);
  return {
    call,
    post,
    order,
    orders: () => get<Page<OrderResponse>>('/api/orders?limit=100'),
    payment: (id: string) => get<PaymentResponse>(`/api/payments/${id}`),
    place: async (body: unknown): Promise<OrderResponse> => {
      const answer = await post(body);
      if (answer.status !== 201) throw new Error(`the order was refused: ${await answer.text()}`);
      return JSON.parse(await answer.text()) as OrderResponse;
    },
    /** Waits until the order has one of these statuses. Default: delivered or cancelled. */
    reaching: (id: string, statuses: ReadonlySet<string> = settled): Promise<OrderResponse> =>
      until(
        () => order(id),
        ({ status }) => statuses.has(status),
        { goal: `order ${id} is ${[...statuses].join(' or ')}` },
      ),
    vouchersOf: async (id: string): Promise<readonly VoucherResponse[]> => {
      const { data } = await get<Page<VoucherResponse>>('/api/vouchers?limit=100');
      return data.filter(({ orderId }) => orderId === id);
    },
  };
};

export type Client = ReturnType<typeof createClient>;
