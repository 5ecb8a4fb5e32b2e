import { createHash, randomBytes } from 'node:crypto';
import { apiKeyPrefix } from '@ordermill/contracts/internal';
import { expect } from 'chai';
import { until } from '../../src/index.js';
import { addressOf, patiently } from './kubectl.js';

export interface Order {
  readonly id: string;
  readonly status: string;
}

export interface List<Item> {
  readonly data: readonly Item[];
}

/** The trial approves an order whose description starts with "test", and this amount earns a voucher. */
export const trialOrder = { amount: '207.00', description: 'test' };

/** An API key, and the digest by which API_KEYS knows it. */
export const newKey = (): string => apiKeyPrefix + randomBytes(32).toString('base64url');
export const digestOf = (key: string): string => createHash('sha256').update(key).digest('hex');

/** The address of the gateway's Service, which spreads connections over its pods. */
export const gatewayUrl = async (): Promise<string> => `http://${await addressOf('ordermill-gateway')}:8000`;

/** Calls the shop's API as one user. Rejects unless a request succeeds at the first attempt. */
export class ShopClient {
  constructor(
    private readonly url: string,
    private readonly credentials: Readonly<Record<string, string>>,
  ) {}

  static withToken(url: string, token: string): ShopClient {
    return new ShopClient(url, { Authorization: `Bearer ${token}` });
  }

  get<Body>(path: string): Promise<Body> {
    return this.send(path, { method: 'GET' });
  }

  post<Body>(path: string, body: object = {}): Promise<Body> {
    return this.send(path, { method: 'POST', body: JSON.stringify(body) });
  }

  untilStatus(id: string, status: string): Promise<void> {
    return until(
      async () => (await this.get<Order>(`/api/orders/${id}`)).status === status,
      patiently(`order ${id} is ${status}`),
    );
  }

  untilVoucherFor(id: string, query = ''): Promise<void> {
    return until(
      async () =>
        (await this.get<List<{ readonly orderId: string }>>(`/api/vouchers${query}`)).data.some(({ orderId }) => orderId === id),
      patiently(`order ${id} has earned a voucher`),
    );
  }

  private async send<Body>(path: string, request: RequestInit): Promise<Body> {
    // Kubernetes chooses a pod for each connection, so only new connections test that it avoids pods that are starting or stopping.
    const headers = { ...this.credentials, 'Content-Type': 'application/json', Connection: 'close' };
    const response = await fetch(this.url + path, { ...request, headers, signal: AbortSignal.timeout(60_000) });
    const text = await response.text();
    const label = `${request.method} ${path} (request ${response.headers.get('x-request-id')}): ${text}`;
    expect(response.status, label).to.be.within(200, 299);
    return JSON.parse(text) as Body;
  }
}
