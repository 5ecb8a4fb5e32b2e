// Requests that the gateway sends itself, when it adds something to the answer of a service.
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type IncomingMessage, request, type RequestListener } from 'node:http';
import { duplexPair } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { AppMiddleware } from '@ordermill/service-kit';
import type { z } from 'zod';

type Context = Parameters<AppMiddleware>[0];

interface Target {
  readonly listener: RequestListener;
}

/** Sends a GET with the credentials and the trace of the client's request. */
export const askForClient = (ctx: Context, upstream: Target, path: string, timeoutMs: number): Promise<Answer | undefined> =>
  get(upstream, path, only(ctx.req.headers, ['authorization', 'host', 'traceparent', 'tracestate', 'x-request-id']), timeoutMs);

export const sendAnswer = (ctx: Context, { status, headers, body }: Answer): void => {
  ctx.status = status;
  ctx.set(only(headers, ['content-type', 'cache-control', 'retry-after', 'www-authenticate']));
  ctx.body = body;
};

/** Undefined for any other body, such as the error page of a proxy. */
export const parseBody = <Body>(schema: z.ZodType<Body>, body: string): Body | undefined => {
  try {
    return schema.parse(JSON.parse(body));
  } catch {
    return undefined;
  }
};

const only = (headers: IncomingHttpHeaders, names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.flatMap((name) => (headers[name] === undefined ? [] : [[name, String(headers[name])]])));

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Sends a GET through a connection in memory, so it works for a service in this process and for a remote one. Undefined without a whole answer. */
export const get = async (
  upstream: Target,
  path: string,
  headers: Record<string, string>,
  timeoutMs: number,
): Promise<Answer | undefined> => {
  const [near, far] = duplexPair();
  createServer(upstream.listener).emit('connection', far);
  far.once('close', () => near.push(null));
  const timer = setTimeout(() => near.destroy(), timeoutMs);
  try {
    const outgoing = request({ path, headers, createConnection: () => near }).end();
    const [incoming] = (await once(outgoing, 'response')) as [IncomingMessage];
    return { status: incoming.statusCode ?? 502, headers: incoming.headers, body: await text(incoming) };
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
    near.destroy();
    far.destroy();
  }
};
