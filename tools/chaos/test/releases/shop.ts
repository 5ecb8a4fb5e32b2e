import { join } from 'node:path';
import type { OrderResponse } from '@ordermill/contracts';
import { type Environment, startProgram, until } from '@ordermill/testbed';
import { expect } from 'chai';

interface Answer {
  readonly status: number;
  readonly isReplayed: boolean;
  readonly body: Pick<OrderResponse, 'id' | 'items' | 'parcels'> & {
    readonly status?: string;
    readonly data?: readonly { readonly id: string }[];
  };
}

/** Sends a GET as an admin, or with a body a POST. */
const send = async (url: string, body?: object, key?: string): Promise<Answer> => {
  const response = await fetch(url, {
    headers: { Authorization: 'Bearer token', 'Content-Type': 'application/json', ...(key && { 'Idempotency-Key': key }) },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  const isReplayed = response.headers.has('Idempotent-Replayed');
  return { status: response.status, isReplayed, body: (await response.json()) as Answer['body'] };
};

/** Redrives the only dead letter. */
export const redrive = async (url: string): Promise<void> => {
  const { data = [] } = (await send(`${url}/api/ops/dead-letters`)).body;
  expect(data).to.have.length(1);
  expect((await send(`${url}/api/ops/dead-letters/${data[0]?.id}/redrive`, {})).body).to.include({ status: 'redriven' });
};

/** Starts the standalone of a checkout. The gateways of c1d40ef and f4d1485 need the development dependencies `sirv` and `light-my-request`. */
export const startShop = async (checkout: string, env: Environment) => {
  const program = startProgram(join(checkout, 'packages/standalone/dist/src/main.js'), {
    PORT: '0',
    AUTH_STATIC_TOKENS: 'token=ada:admin',
    DISPATCH_DELAY_MS: '0',
    DELIVERY_DELAY_MS: '0',
    ...env,
  });
  const url = await program.says(/ready on (\S+)/);
  const call = (path: string, body?: object, key?: string): Promise<Answer> => send(url + path, body, key);
  const place = async (order: object): Promise<string> => {
    const { status, body } = await call('/api/orders', { amount: 207, description: 'test', ...order });
    expect(status, JSON.stringify(body)).to.equal(201);
    return body.id;
  };
  const end = async (signal: NodeJS.Signals): Promise<void> => {
    program.child.kill(signal);
    await program.exited;
  };
  return { url, call, place, end, output: () => program.stdout() + program.stderr() };
};

export type Shop = Awaited<ReturnType<typeof startShop>>;

export const untilStatus = (shop: Shop, path: string, status: string) =>
  until(
    () => shop.call(path),
    ({ body }) => body.status === status,
    { goal: `${path} is ${status}` },
  );
