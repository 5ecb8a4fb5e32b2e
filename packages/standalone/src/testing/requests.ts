import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Authenticate, Principal } from '@ordermill/service-kit';

/** The options of a test shop's `fetch`. */
export interface TestRequest {
  /** The id of the user. Without it, the request has no sign-in. */
  readonly user?: string | undefined;
  /** The roles of the user, such as `['admin']`. Default: none. */
  readonly roles?: readonly string[] | undefined;
  /** Default: `POST` if there is a body, and otherwise `GET`. */
  readonly method?: string | undefined;
  /** The body, which is sent as JSON. */
  readonly json?: unknown;
  /** A body that is sent as it is, such as that of a signed webhook. */
  readonly body?: string | Uint8Array | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

const userHeader = 'x-test-user';

/** Sends real HTTP requests to the services of a test shop, as any user. */
export class Requests {
  /** By a random token, so that no other program on this machine can sign in. */
  private readonly principals = new Map<string, Principal>();
  private server: Server | undefined;
  private origin = '';

  readonly authenticate: Authenticate = (ctx) => this.principals.get(ctx.get(userHeader));

  async listen(listener: RequestListener): Promise<void> {
    this.server = createServer(listener).listen(0, '127.0.0.1');
    await once(this.server, 'listening');
    this.origin = `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async fetch(path: string, request: TestRequest = {}): Promise<Response> {
    const { user, roles = [], json } = request;
    if (!path.startsWith('/')) throw new TypeError(`fetch needs a path such as /api/orders, not "${path}"`);
    if (user === undefined && roles.length > 0) throw new TypeError("fetch: roles need a user, such as { user: 'staff' }");

    const body = json === undefined ? request.body : JSON.stringify(json);
    const method = request.method ?? (body === undefined ? 'GET' : 'POST');
    const headers = new Headers(request.headers);
    if (json !== undefined && !headers.has('content-type')) headers.set('content-type', 'application/json');
    const token = randomUUID();
    if (user !== undefined) {
      this.principals.set(token, { userId: user, roles });
      headers.set(userHeader, token);
    }
    try {
      return await fetch(this.origin + path, { method, headers, body: body ?? null, redirect: 'manual' });
    } finally {
      this.principals.delete(token);
    }
  }

  async close(): Promise<void> {
    if (!this.server?.listening) return;
    const closed = once(this.server, 'close');
    this.server.close();
    this.server.closeAllConnections();
    await closed;
  }
}
