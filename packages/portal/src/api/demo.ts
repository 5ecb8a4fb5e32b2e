import type { OrderResponse } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import { opsKey } from './operations.js';
import { orderPath } from './orders.js';
import { isNotFound, postTo, request } from './request.js';
import { useSession } from './session.js';

/** A handler that an admin of the demo can break and repair. */
export interface BreakableHandler {
  /** The type of the events that it handles. */
  readonly type: string;
  readonly isBroken: boolean;
  /** By the id of the order. */
  readonly failedAttempts: Readonly<Record<string, number>>;
}

export type BreakableService = 'voucher' | 'payment';

export type BreakableHandlers = Readonly<Record<BreakableService, BreakableHandler>>;

const handlerPath = (service: BreakableService): string => `/api/${service}s/demo/handler`;

const readHandlers = async (signal: AbortSignal): Promise<BreakableHandlers | null> => {
  try {
    const voucher = await request<BreakableHandler>(handlerPath('voucher'), { signal });
    const payment = await request<BreakableHandler>(handlerPath('payment'), { signal });
    return { voucher, payment };
  } catch (error) {
    if (isNotFound(error)) return null;
    throw error;
  }
};

/** Null outside the demo, and undefined until that is known. The demo always has accounts without a password, so other shops are not asked. */
export const useBreakableHandlers = (refetchInterval: number | false = false): BreakableHandlers | null | undefined => {
  const mayBeDemo = useSession().mode === 'static';
  const { data } = useQuery({
    queryKey: [...opsKey, 'breakable handlers'],
    queryFn: ({ signal }) => readHandlers(signal),
    enabled: mayBeDemo,
    staleTime: ({ state }) => (state.data === null ? Infinity : 0),
    refetchInterval,
  });
  return mayBeDemo ? data : null;
};

export const setBroken = (service: BreakableService, isBroken: boolean): Promise<BreakableHandler> =>
  request(handlerPath(service), { method: 'POST', body: { isBroken } });

/** The demo's payment policy pays an order whose description begins with "test", and two teapots earn a voucher. */
export const trialOrder = {
  description: 'test of a failure',
  items: [{ name: 'Teapot', sku: 'POT-1', price: '70.00', quantity: 2 }],
};

export const placeTrialOrder = postTo<typeof trialOrder, OrderResponse>('/api/orders');

export const sendTrialOrder = (id: string, idempotencyKey: string): Promise<OrderResponse> =>
  request(`${orderPath(id)}/send`, { method: 'POST', body: {}, idempotencyKey });
