import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import type { Random } from './random.js';

export interface PlannedOrder {
  readonly number: number;
  /** Milliseconds after the start of the load. */
  readonly at: number;
  /** The index of the client that places it. */
  readonly client: number;
  /** The beginning of the description, which decides the payment. */
  readonly description: 'test' | 'xxx' | 'coin';
  readonly price: {
    readonly currency: string;
    readonly amount?: string;
    readonly items?: readonly { readonly name: string; readonly price: string; readonly quantity: number }[];
  };
  /** Milliseconds from its acceptance until its client cancels it. */
  readonly cancelAfter?: number;
}

export interface LoadOptions {
  readonly orders: number;
  readonly clients: number;
  readonly durationMs: number;
  /** The latest that a client cancels an order after it was accepted. */
  readonly latestCancelMs: number;
}

const share = { paid: 0.75, declined: 0.15, euro: 0.8, items: 0.2, cancelled: 0.15, threshold: 0.1 };

/** Plans orders, evenly over time. The same random numbers give the same orders. */
export const planOrders = (random: Random, options: LoadOptions): readonly PlannedOrder[] => {
  const { orders, clients, durationMs, latestCancelMs } = options;
  return Array.from({ length: orders }, (_, index) => ({
    number: index + 1,
    at: ((index + random.fraction()) / orders) * durationMs,
    client: Math.floor(random.between(0, clients)),
    description: descriptionFrom(random),
    price: priceFrom(random),
    ...(random.chance(share.cancelled) ? { cancelAfter: random.between(0, latestCancelMs) } : {}),
  }));
};

const descriptionFrom = (random: Random): PlannedOrder['description'] => {
  const fraction = random.fraction();
  if (fraction < share.paid) return 'test';
  return fraction < share.paid + share.declined ? 'xxx' : 'coin';
};

/** Around 100, above which an order earns a voucher, and sometimes exactly 100. */
const amountFrom = (random: Random, decimals: number): string =>
  (random.chance(share.threshold) ? 100 : random.between(1, 200)).toFixed(decimals);

const priceFrom = (random: Random): PlannedOrder['price'] => {
  const currency = random.chance(share.euro) ? 'EUR' : 'JPY';
  const decimals = currency === 'EUR' ? 2 : 0;
  if (!random.chance(share.items)) return { currency, amount: amountFrom(random, decimals) };
  const items = Array.from({ length: random.pick([1, 2, 5]) }, (_, index) => ({
    name: `item ${index + 1}`,
    price: random.between(1, 50).toFixed(decimals),
    quantity: random.pick([1, 2, 3]),
  }));
  return { currency, items };
};

/** An order that was answered with 201. */
export interface AcceptedOrder {
  readonly id: string;
  readonly number: number;
  /** When the accepted request began, in milliseconds since 1970. */
  readonly askedAt: number;
  /** Set when the client cancelled the order: `true` if that succeeded, `false` if the order was delivered already. */
  readonly cancelled?: boolean;
}

/** Places orders and remembers the answers. */
export class Load {
  readonly accepted: AcceptedOrder[] = [];
  /** Requests to place an order with an unknown outcome. Each may have placed one. */
  unknown = 0;
  /** Answers that no fault explains. */
  readonly refusals: string[] = [];

  constructor(private readonly clients: readonly Client[]) {}

  /** Places every order at its time, and cancels some of them. */
  async run(plan: readonly PlannedOrder[], signal: AbortSignal): Promise<void> {
    const began = performance.now();
    const running: Promise<void>[] = [];
    for (const planned of plan) {
      await sleep(Math.max(0, planned.at - (performance.now() - began)), undefined, { signal });
      running.push(this.complete(planned, signal));
    }
    await Promise.all(running);
  }

  /** Places one order now, and cancels it if that is planned. */
  async complete({ client: index, ...planned }: PlannedOrder, signal: AbortSignal): Promise<void> {
    const client = this.clients[index];
    if (!client) throw new RangeError(`there is no client ${index}`);
    const order = await this.place(client, planned, signal);
    if (!order) return;
    if (planned.cancelAfter === undefined) return void this.accepted.push(order);
    await sleep(planned.cancelAfter, undefined, { signal });
    this.accepted.push({ ...order, ...(await this.cancel(client, order.id, signal)) });
  }

  private async place(
    client: Client,
    { number, description, price }: Omit<PlannedOrder, 'client'>,
    signal: AbortSignal,
  ): Promise<AcceptedOrder | undefined> {
    for (let attempt = 1; ; attempt += 1) {
      const askedAt = Date.now();
      // Unique for each request: two orders with the same description show that one request placed both.
      const answer = await client.place({ ...price, description: `${description} ${number}/${attempt}` });
      if (isKnown(answer)) {
        if (answer.status === 201 && answer.id !== undefined) return { id: answer.id, number, askedAt };
        return void this.refusals.push(`order ${number}: ${answer.status} ${answer.text}`);
      }
      this.unknown += 1;
      await backOff(attempt, signal);
    }
  }

  private async cancel(client: Client, id: string, signal: AbortSignal): Promise<Pick<AcceptedOrder, 'cancelled'>> {
    for (let attempt = 1; ; attempt += 1) {
      const answer = await client.cancel(id);
      if (isKnown(answer)) {
        if (answer.status === 200 || answer.status === 409) return { cancelled: answer.status === 200 };
        this.refusals.push(`cancelling ${id}: ${answer.status} ${answer.text}`);
        return {};
      }
      await backOff(attempt, signal);
    }
  }
}

/** An answer, with the id of the order if it has one. Undefined when the answer was lost. */
export type Answer = { readonly status: number; readonly id?: string; readonly text: string } | undefined;

export interface Client {
  readonly place: (body: unknown) => Promise<Answer>;
  readonly cancel: (id: string) => Promise<Answer>;
}

/** The outcome is unknown without an answer, and after a 5xx: the service may have died during the request. */
const isKnown = (answer: Answer): answer is NonNullable<Answer> => answer !== undefined && answer.status < 500;

const backOff = (attempt: number, signal: AbortSignal): Promise<void> =>
  sleep(Math.min(50 * 2 ** attempt, 5_000) * (0.5 + Math.random()), undefined, { signal });

const timeoutMs = 15_000;
const order = z.object({ id: z.uuid() });

/** A client of the API that does not retry. */
export const clientOf = (url: string, token: string): Client => {
  const call = async (method: string, path: string, body?: unknown): Promise<Answer> => {
    try {
      const answer = await fetch(url + path, {
        method,
        headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
        signal: AbortSignal.timeout(timeoutMs),
      });
      const text = await answer.text();
      return { status: answer.status, text, ...idIn(text) };
    } catch {
      return undefined;
    }
  };
  return {
    place: (body) => call('POST', '/api/orders', body),
    cancel: (id) => call('DELETE', `/api/orders/${id}`),
  };
};

const idIn = (text: string): { readonly id?: string } => {
  try {
    return order.safeParse(JSON.parse(text)).data ?? {};
  } catch {
    return {};
  }
};
