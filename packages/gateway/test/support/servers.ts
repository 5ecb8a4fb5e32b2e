import { once } from 'node:events';
import { createServer, type RequestListener, type Server, type ServerOptions } from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { Worker } from 'node:worker_threads';
import { forEveryService } from '@ordermill/contracts/internal';
import { createLogger, HttpServer } from '@ordermill/service-kit';
import { freePort } from '@ordermill/testbed';
import { afterEach } from 'mocha';
import type { AccessControl } from '../../src/access-control.js';
import { createGateway, type GatewayOptions } from '../../src/gateway.js';
import { createHttpUpstream, type HttpUpstreamOptions, type Upstream } from '../../src/upstream.js';

const cleanups: (() => unknown)[] = [];

/** Runs `end` after the current test. What was started last ends first. */
export const endAfterTest = (end: () => unknown): void => void cleanups.push(end);

afterEach(async () => {
  for (const end of cleanups.splice(0).toReversed()) await end();
});

export const urlOf = (server: Server): string => {
  const address = server.address();
  if (typeof address !== 'object' || !address) throw new TypeError('the server is not listening');
  return `http://127.0.0.1:${address.port}`;
};

/** Starts a service and returns its URL. */
export const listening = async (listener: RequestListener, options: ServerOptions = {}): Promise<string> => {
  const server = createServer(options, listener).listen(0, '127.0.0.1');
  endAfterTest(() => {
    server.close();
    server.closeAllConnections();
  });
  await once(server, 'listening');
  return urlOf(server);
};

/** Returns a URL that refuses connections. Its port is reserved, because the kernel may give a closed server's port to the next server. */
export const unusedUrl = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;

const blockedServer = `
  const { parentPort } = require('node:worker_threads');
  const server = require('node:net').createServer().listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => {
    parentPort.postMessage(server.address().port);
    setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));
  });`;

/** Returns a URL that neither accepts nor refuses connections: the backlog of its server is full, and its thread is blocked. */
export const blockedUrl = async (): Promise<string> => {
  const worker = new Worker(blockedServer, { eval: true });
  const [port] = (await once(worker, 'message')) as [number];
  const waiting: Socket[] = [];
  endAfterTest(() => {
    for (const socket of waiting) socket.destroy();
    return worker.terminate();
  });
  for (let count = 0; count < 4; count += 1) waiting.push(connect(port, '127.0.0.1').on('error', () => undefined));
  await Promise.all(waiting.slice(0, 2).map((socket) => once(socket, 'connect')));
  return `http://127.0.0.1:${port}`;
};

/** A service that returns the request it received. At `/api/orders/stream` it returns an event stream that stays open. */
export const echo: RequestListener = (incoming, response) => {
  if (incoming.url === '/api/orders/stream')
    return void response.writeHead(200, { 'Content-Type': 'text/event-stream' }).write('id: 1\n\n');
  response.setHeader('Content-Type', 'application/json').setHeader('X-Method', incoming.method ?? '');
  void text(incoming).then((body) => response.end(JSON.stringify({ url: incoming.url, headers: incoming.headers, body })));
};

export interface Echo {
  readonly url: string;
  readonly headers: Record<string, string>;
  readonly body: string;
}

export const echoed = async (response: Response): Promise<Echo> => JSON.parse(await response.text()) as Echo;

export const withoutAccessControl: AccessControl = { https: false, metrics: true, middleware: [], checks: {} };

/** Starts a gateway in front of these services. */
export const gatewayOf = async (
  order: Upstream,
  payment = order,
  voucher = order,
  eventStore = order,
  options: Partial<GatewayOptions> = {},
) => {
  const upstreams = { ...forEveryService(() => order), payment, voucher, 'event-store': eventStore, operations: order };
  const log = createLogger('silent');
  const stopping = new AbortController().signal;
  const gateway = new HttpServer(createGateway({ upstreams, log, stopping, accessControl: withoutAccessControl, ...options }));
  endAfterTest(() => gateway.drain(0));
  const port = await gateway.listen('127.0.0.1', 0);
  return { port, url: `http://127.0.0.1:${port}` };
};

/** Starts a gateway in front of one service with these replicas. */
export const gatewayTo = (urls: readonly string[], options: Partial<HttpUpstreamOptions> = {}) =>
  gatewayOf(createHttpUpstream({ name: 'order', urls, log: createLogger('silent'), ...options }));
