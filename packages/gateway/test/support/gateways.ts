import { forEveryService } from '@ordermill/contracts/internal';
import { Database } from '@ordermill/eventing/event-sourcing';
import { TcpProxy, testServerUrl } from '@ordermill/testbed/eventing';
import { createLogger, HttpServer } from '@ordermill/service-kit';
import { createAccessControl } from '../../src/access-control.js';
import { createGateway } from '../../src/gateway.js';
import { createHttpUpstream } from '../../src/upstream.js';
import { echo, endAfterTest, listening } from './servers.js';

export const staticEnv = { AUTH_STATIC_TOKENS: 'user-token=demo,admin-token=admin:admin' };

/** An earlier job may have left a database of another release. Later tests only empty the tables, which is quicker. */
let dropped: Promise<void> | undefined;

/** Starts gateways with access control on one empty database. Each has its own proxy to the database, and an echo service behind it. */
export const startGateways = async (env: Readonly<Record<string, string>> = staticEnv, count = 1) => {
  dropped ??= dropDatabase();
  await dropped;
  const service = await listening(echo);
  const log = createLogger('silent');
  const proxies: TcpProxy[] = [];
  const urls: string[] = [];
  for (let n = 0; n < count; n += 1) {
    const stopping = new AbortController().signal;
    const databaseUrl = new URL(testServerUrl());
    const proxy = await TcpProxy.listen(Number(databaseUrl.port));
    endAfterTest(() => proxy.close());
    proxies.push(proxy);
    databaseUrl.port = String(proxy.port);
    const accessControl = createAccessControl({ env, databaseUrl: databaseUrl.href, log, stopping });
    endAfterTest(() => accessControl.close());
    await accessControl.connected;
    const order = createHttpUpstream({ name: 'order', urls: [service], log });
    const upstreams = { ...forEveryService(() => order), operations: order };
    const server = new HttpServer(createGateway({ upstreams, log, stopping, accessControl }));
    endAfterTest(() => server.drain(0));
    urls.push(`http://127.0.0.1:${await server.listen('127.0.0.1', 0)}`);
  }
  const database = await Database.open({ url: testServerUrl(), name: 'ordermill_gateway', entities: [], migrations: [] });
  endAfterTest(() => database.close());
  await database.query({ text: 'truncate sessions, sign_ins, rate_limits' });
  const [url = ''] = urls;
  const disconnectDatabase = (gateway = 0): void => {
    proxies[gateway]?.refuse();
    proxies[gateway]?.cut();
  };
  const reconnectDatabase = (): void => proxies[0]?.accept();
  return { url, urls, disconnectDatabase, reconnectDatabase, database, browser: new Browser(url) };
};

const dropDatabase = async (): Promise<void> => {
  const server = await Database.open({ url: testServerUrl(), name: 'postgres', entities: [], migrations: [] });
  await server.query({ text: 'drop database if exists ordermill_gateway with (force)' });
  await server.close();
};

/** Keeps cookies as a browser does, but ignores their path. */
export class Browser {
  /** Every Set-Cookie header that it received. */
  readonly setCookies: string[] = [];
  private readonly jar = new Map<string, string>();

  constructor(readonly url: string) {}

  get session(): string | undefined {
    return this.jar.get('ordermill');
  }

  setCookie(name: string, value: string): void {
    this.jar.set(name, value);
  }

  async fetch(path: string, { headers, ...options }: RequestInit = {}): Promise<Response> {
    const cookie = [...this.jar].map(([name, value]) => `${name}=${value}`).join('; ');
    const all = { cookie, 'sec-fetch-site': 'same-origin', ...Object.fromEntries(new Headers(headers)) };
    const response = await fetch(new URL(path, this.url), { redirect: 'manual', ...options, headers: all });
    for (const line of response.headers.getSetCookie()) {
      this.setCookies.push(line);
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
      if (value === '') this.jar.delete(name);
      else this.jar.set(name, value);
    }
    return response;
  }

  post(path: string, body: object = {}, headers: Readonly<Record<string, string>> = {}): Promise<Response> {
    return this.fetch(path, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json', ...headers },
    });
  }

  /** Returns a browser with the same cookies, at another gateway or in another window. */
  at(url: string): Browser {
    const other = new Browser(url);
    for (const [name, value] of this.jar) other.setCookie(name, value);
    return other;
  }

  /** Returns the signed-in user, as the portal reads it. */
  async user(): Promise<unknown> {
    return ((await (await this.fetch('/auth/session')).json()) as { user: unknown }).user;
  }
}
