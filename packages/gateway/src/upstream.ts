import {
  Agent,
  type ClientRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type RequestListener,
  type ServerResponse,
} from 'node:http';
import { Agent as TlsAgent } from 'node:https';
import type { Socket } from 'node:net';
import { PassThrough, pipeline } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { DomainError } from '@ordermill/kernel';
import { HttpProblem, type Logger, type Readiness } from '@ordermill/service-kit';
import { clientHeader, discardRest, sendProblem } from '@ordermill/service-kit/internal';
import { createProxyServer } from 'http-proxy-3';
import { Replicas } from './replicas.js';

/** A service behind the gateway: in this process, or reached over HTTP. */
export interface Upstream {
  readonly listener: RequestListener;
  /** The URL of each replica. Absent for a service in this process. */
  readonly urls?: readonly string[];
  ready(): Promise<Readiness>;
}

export interface HttpUpstreamOptions {
  /** The service's name, for logs and error messages. */
  readonly name: string;
  /** One URL for each replica. */
  readonly urls: readonly string[];
  readonly log: Logger;
  /** How long a replica may send nothing before the client gets 504, default 30 s. */
  readonly timeoutMs?: number;
  /** How long to wait for a connection before the next replica is tried, default 2 s. */
  readonly connectMs?: number;
}

// Each request names this time. A service that stops leaves the closing to the gateway, so no request goes into a closing connection.
const idleSeconds = 1;

const methodsWithBody: ReadonlySet<string> = new Set(['POST', 'PUT', 'PATCH']);

/** Forwards each request to one replica of a service, and to the next one if that is safe when the first fails. */
export const createHttpUpstream = (options: HttpUpstreamOptions): Upstream => {
  const { name, urls, log, timeoutMs = 30_000, connectMs = 2_000 } = options;
  const replicas = new Replicas(urls);
  const agents = { http: new Agent({ keepAlive: true }), https: new TlsAgent({ keepAlive: true }) };
  // The agent's option `timeout` would also limit the time to connect.
  for (const agent of Object.values(agents)) agent.on('free', (socket: Socket) => socket.setTimeout(idleSeconds * 1_000));
  const proxy = createProxyServer({ changeOrigin: true, selfHandleResponse: true, proxyTimeout: timeoutMs });
  proxy.on('proxyReq', (outgoing, _request, _response, { buffer }, socket) => {
    if (buffer instanceof RetryableBody) buffer.sendTo(outgoing, socket, connectMs);
  });
  proxy.on('proxyRes', (incoming, _request, response) => {
    // In newer versions of Node.js, `pipeline` would throw here, and end the process.
    if (response.destroyed) return void incoming.destroy();
    removeHopByHopHeaders(incoming.headers);
    response.writeHead(incoming.statusCode ?? 502, incoming.statusMessage, incoming.headers);
    // A stream may have nothing to say yet. Other responses send their headers and their body in one write.
    if (incoming.headers['content-length'] === undefined) response.flushHeaders();
    pipeline(incoming, response, () => undefined); // if one side disconnects, this destroys the other
  });

  const forward = (request: IncomingMessage, response: ServerResponse, [target, ...others]: readonly string[]): void => {
    if (target === undefined) return sendProblem(response, unreachable(name));
    const body = new RetryableBody(request, () => replicas.markUnready(target));
    const agent = target.startsWith('https:') ? agents.https : agents.http;
    proxy.web(request, response, { target, agent, buffer: body }, (error) => {
      if (response.headersSent || response.destroyed) return;
      if (body.connectTimedOut) replicas.markUnreachable(target);
      else if (!body.connected || body.responseTimedOut) replicas.markUnready(target);
      log.warn({ err: error, requestId: request.headers['x-request-id'], target }, `the ${name} service failed to answer`);
      // A retry is safe if the replica has not received the request, or if the request only reads.
      const isRetryable = !body.connected || request.method === 'GET' || request.method === 'HEAD';
      if (body.responseTimedOut) sendProblem(response, timedOut(name));
      else if (others.length > 0 && isRetryable) forward(request, response, others);
      else sendProblem(response, unreachable(name, error));
    });
  };

  return {
    listener: (request, response) => {
      // The client can leave while its session is checked, and the proxy would not notice that any more.
      if (response.destroyed) return;
      removeHopByHopHeaders(request.headers);
      request.headers['keep-alive'] = `timeout=${idleSeconds}`;
      // Without this, the service would read the next request as the body that the gateway does not forward.
      if (!methodsWithBody.has(request.method ?? '')) delete request.headers['content-length'];
      response.setMaxListeners(0); // the proxy adds listeners for every attempt
      forward(request, response, replicas.inOrder());
    },
    urls,
    ready: () => replicas.ready(),
  };
};

const unreachable = (name: string, cause?: unknown): DomainError =>
  new DomainError('unavailable', 'service_unavailable', `The ${name} service cannot be reached. Try again in a moment.`, {
    cause,
  });

const timedOut = (name: string): HttpProblem =>
  new HttpProblem(504, 'gateway_timeout', `The ${name} service did not answer in time.`);

// RFC 9110, 7.6.1. This server has already answered Expect.
const hopByHopHeaders = [
  'connection',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
  'expect',
];

/** Removes the headers that apply to one connection only, and those that the Connection header names. A client cannot hide its address that way. */
const removeHopByHopHeaders = (headers: IncomingHttpHeaders): void => {
  const named = headers.connection?.toLowerCase().split(',') ?? [];
  for (const name of [...named, ...hopByHopHeaders]) if (name.trim() !== clientHeader) delete headers[name.trim()];
};

/**
 * The request body for one attempt to forward a request. It reads nothing from the client until a replica has accepted the connection,
 * so that the next attempt can still send the whole body.
 */
class RetryableBody extends PassThrough {
  connected = false;
  connectTimedOut = false;
  responseTimedOut = false;

  /** Calls `onClosing` when the replica closes the connection after its response, or aborts the response: it is stopping or has crashed. */
  constructor(
    private readonly request: IncomingMessage,
    private readonly onClosing: () => void,
  ) {
    super();
  }

  /** Starts to send the body when the socket is connected. Ends the attempt if that takes longer than `connectMs`. */
  sendTo(outgoing: ClientRequest, socket: Socket, connectMs: number): void {
    outgoing.once('timeout', () => (this.responseTimedOut = true));
    outgoing.once('response', (incoming: IncomingMessage) => {
      if (!outgoing.shouldKeepAlive) this.onClosing();
      incoming.once('end', () => this.discardUnsent(outgoing));
      // A client that disconnects causes another error code.
      incoming.once('error', ({ code }: NodeJS.ErrnoException) => {
        if (code === 'ECONNRESET') this.onClosing();
      });
    });
    if (!socket.connecting) return this.start();
    const giveUp = (): void => {
      if (this.connected || socket.destroyed) return;
      this.connectTimedOut = true;
      outgoing.destroy(new Error(`no connection within ${connectMs} ms`));
    };
    // If this process was held up, the timer runs before it has noticed a connection that was made in time.
    const timer = setTimeout(() => setImmediate(giveUp), connectMs);
    const connected = socket instanceof TLSSocket ? 'secureConnect' : 'connect';
    socket.once(connected, () => this.start());
    for (const event of [connected, 'close']) socket.once(event, () => clearTimeout(timer));
  }

  private start(): void {
    this.connected = true;
    if (methodsWithBody.has(this.request.method ?? '')) this.request.pipe(this);
    else this.end();
  }

  /** The service can answer before it has received the whole body, for example with 401. */
  private discardUnsent(outgoing: ClientRequest): void {
    if (outgoing.writableEnded) return;
    void discardRest(this.request);
    outgoing.destroy();
  }
}
