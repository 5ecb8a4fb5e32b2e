import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, Server as NetServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { setImmediate as afterPendingInput, setTimeout as sleep } from 'node:timers/promises';
import { isError } from '@ordermill/kernel';
import { ConfigurationError } from './environment.js';
import { HttpProblem, problemOf, sendProblem } from './errors.js';

// Longer than load balancers keep idle connections (Google: 600 s), so that they never send a request into a closing one.
const keepAliveTimeout = 620_000;

// While draining: the time in which a client can still send a request on an idle connection, and learn that it ends.
const idleGraceMs = 250;
// The header Keep-Alive of a client that closes an idle connection within a second, as the gateway does.
const closesSoon = 'timeout=1';
// After the announcement, a server takes this long a silence as the sign that the gateways use other replicas.
const quietMs = 250;
// The last replica of a service never finds that silence.
const longestAnnouncementMs = 2_000;

/** An HTTP server that stops without losing a request, and answers malformed requests with problem details. */
export class HttpServer {
  private readonly server: Server;
  private readonly responses = new Set<ServerResponse>();
  private readonly unusedSockets = new Set<Socket>();
  private readonly socketsThatCloseSoon = new Set<Socket>();
  private readonly pipeliningSockets = new WeakSet<Socket>();
  private draining = false;
  private gatewayRequests = 0;

  constructor(listener: RequestListener) {
    const handle: RequestListener = (request, response) => {
      this.unusedSockets.delete(request.socket);
      if (request.headers['keep-alive'] === closesSoon) {
        this.socketsThatCloseSoon.add(request.socket);
        this.gatewayRequests += 1;
      }
      // A response that waits behind another has no socket yet.
      if (!response.socket) this.pipeliningSockets.add(request.socket);
      this.responses.add(response);
      if (this.draining) response.setHeader('Connection', 'close');
      response.once('close', () => this.responses.delete(response));
      const problem = protocolProblem(request);
      if (problem) sendProblem(response.setHeader('Connection', 'close'), problem);
      else listener(request, response);
    };
    this.server = createServer({ keepAliveTimeout, requireHostHeader: false }, handle);
    this.server.on('checkExpectation', handle);
    answerMalformedRequests(this.server, this.responses);
    this.server.on('connection', (socket: Socket) => {
      this.unusedSockets.add(socket);
      socket.once('close', () => {
        this.unusedSockets.delete(socket);
        this.socketsThatCloseSoon.delete(socket);
        if (this.pipeliningSockets.has(socket)) this.closeWaitingResponses(socket);
      });
    });
  }

  /** Resolves with the port, which the system chooses for 0. Rejects with a ConfigurationError when the address cannot be used. */
  async listen(host: string, port: number): Promise<number> {
    this.server.listen(port, host);
    try {
      await once(this.server, 'listening');
    } catch (error) {
      throw addressError(error, host, port);
    }
    return (this.server.address() as AddressInfo).port;
  }

  /** From now on, every response tells the client to close its connection, so that its next request goes to another replica. */
  announceEnd(): void {
    this.draining = true;
    for (const response of this.responses) if (!response.headersSent) response.setHeader('Connection', 'close');
  }

  /**
   * Resolves when the gateways have stopped sending requests here, or after two seconds. Closing the port resets every connection that
   * is still waiting to be accepted, and a gateway cannot repeat a POST after a reset. A fixed delay would not prevent that, because
   * on a busy machine either process can be held up for longer.
   */
  async untilAvoided(): Promise<void> {
    const end = performance.now() + longestAnnouncementMs;
    let before: number;
    do {
      before = this.gatewayRequests;
      await sleep(quietMs);
      await afterPendingInput();
    } while ((this.gatewayRequests > before || this.unusedSockets.size > 0) && performance.now() < end);
  }

  /** Accepts no new connections and answers the requests on open ones. After `ms` milliseconds, cuts the connections that are left. */
  async drain(ms: number): Promise<void> {
    if (!this.server.listening) return;
    this.announceEnd();
    this.endStreams();
    const closed = once(this.server, 'close');
    // The close() of http also cuts idle connections, on which a client may be sending a request at this moment.
    NetServer.prototype.close.call(this.server);
    // Timers run before input is read, so a connection looks idle to them even if a request has arrived on it.
    const idle = setInterval(() => setImmediate(() => this.closeIdleConnections()), idleGraceMs);
    const deadline = setTimeout(() => this.server.closeAllConnections(), ms);
    await closed;
    clearInterval(idle);
    clearTimeout(deadline);
  }

  /** Node.js 20 does not close a response that still waits behind another when its connection ends, so whatever waits for that would stay in memory. */
  private closeWaitingResponses(socket: Socket): void {
    for (const response of this.responses)
      if (response.req.socket === socket && !response.socket) response.destroy().emit('close');
  }

  /** Event streams never end by themselves. Their clients reconnect to another replica. */
  private endStreams(): void {
    for (const response of this.responses) {
      if (!String(response.getHeader('Content-Type')).startsWith('text/event-stream')) continue;
      // A route keeps writing until the response closes. A write after the end is an error, which would otherwise end the process.
      response.on('error', () => response.destroy());
      response.end();
    }
  }

  private closeIdleConnections(): void {
    // Only the client knows that no request is on its way.
    if (this.socketsThatCloseSoon.size > 0) return;
    this.server.closeIdleConnections();
    // Node counts a connection that never sent a byte, such as a spare one of a browser, as busy.
    for (const socket of this.unusedSockets) if (socket.bytesRead === 0) socket.destroy();
  }
}

const addressError = (error: unknown, host: string, port: number): unknown => {
  const code = isError(error) && 'code' in error ? error.code : undefined;
  if (code === 'EADDRINUSE')
    return new ConfigurationError([`PORT: must be a free port; ${port} is in use on ${host} by another program`]);
  if (code === 'EACCES') return new ConfigurationError([`PORT: must be a port that this user may open; ${port} is not`]);
  if (code === 'EADDRNOTAVAIL' || code === 'ENOTFOUND')
    return new ConfigurationError([`HOST: must be an address of this machine; "${host}" is not`]);
  return error;
};

const malformed = (message: string): HttpProblem => new HttpProblem(400, 'malformed_request', message);

/** Checks what Node's parser does not: Host (RFC 9112, section 3.2) and Expect (RFC 9110, section 10.1.1). */
const protocolProblem = (request: IncomingMessage): HttpProblem | undefined => {
  const { httpVersionMajor, httpVersionMinor, rawHeaders, headers } = request;
  const hosts = rawHeaders.filter((name, index) => index % 2 === 0 && name.toLowerCase() === 'host').length;
  if (hosts > 1 || (hosts === 0 && httpVersionMajor === 1 && httpVersionMinor >= 1))
    return malformed('A request must have one Host header.');
  if (headers.expect !== undefined && !/^100-continue$/i.test(headers.expect))
    return new HttpProblem(417, 'expectation_failed', 'Expect must be 100-continue or absent.');
  return undefined;
};

/** Answers what Node's parser rejects, after the responses to earlier requests on the same connection. */
const answerMalformedRequests = (server: Server, responses: ReadonlySet<ServerResponse>): void => {
  const rejected = new WeakSet<Duplex>();

  const reject = async (socket: Duplex, problem: HttpProblem): Promise<void> => {
    if (rejected.has(socket)) return;
    rejected.add(socket);
    const pending = [...responses].filter(({ req }) => req.socket === socket);
    await Promise.allSettled(pending.filter(({ req }) => req.complete).map((response) => once(response, 'close')));
    const isAnswered = pending.some(({ req, headersSent }) => !req.complete && headersSent);
    if (isAnswered || !socket.writable) socket.destroy();
    else endWith(socket, problem);
  };

  server.on('clientError', (error: NodeJS.ErrnoException, socket) => {
    const problem = parserProblem(error);
    if (problem) void reject(socket, problem);
    else socket.destroy();
  });
  server.on('connect', (_request: IncomingMessage, socket: Duplex) => {
    socket.on('error', () => undefined);
    void reject(socket, malformed('CONNECT is not supported: this server is not a proxy.'));
  });
};

const parserProblems: Readonly<Record<string, HttpProblem>> = {
  HPE_HEADER_OVERFLOW: new HttpProblem(431, 'headers_too_large', 'The headers are larger than 16 kB.'),
  HPE_CHUNK_EXTENSIONS_OVERFLOW: new HttpProblem(413, 'body_too_large', 'The extensions of a chunk are too large.'),
  ERR_HTTP_REQUEST_TIMEOUT: new HttpProblem(408, 'request_timeout', 'The request did not arrive in time.'),
};

/** Undefined for an error of the connection itself, after which nothing can be sent. */
const parserProblem = ({ code }: NodeJS.ErrnoException): HttpProblem | undefined =>
  code?.startsWith('HPE_') || code?.startsWith('ERR_HTTP_')
    ? (parserProblems[code] ?? malformed('The request is not valid HTTP.'))
    : undefined;

/**
 * Sends a last response and ends the connection. Goes on reading for 2 s: closing it while the client still sends would reset it,
 * and the client could lose the response.
 */
const endWith = (socket: Duplex, problem: HttpProblem): void => {
  const timeout = setTimeout(() => socket.destroy(), 2_000);
  socket.once('close', () => clearTimeout(timeout));
  const { status, headers, body } = problemOf(problem);
  const text = JSON.stringify(body);
  const all = {
    ...headers,
    'Content-Length': Buffer.byteLength(text),
    Date: new Date().toUTCString(),
    Connection: 'close',
  };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}`);
  socket.end([`HTTP/1.1 ${status} ${body.title}`, ...lines, '', text].join('\r\n'));
};
