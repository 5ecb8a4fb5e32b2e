import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream/promises';
import { bodyParser } from '@koa/bodyparser';
import { isNestedTooDeep, maxNesting } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import type { Middleware } from 'koa';
import type { PrincipalState } from './authentication.js';
import { BodyBudget, smallBytes } from './body-budget.js';
import type { RequestState } from './log.js';
import { HttpProblem } from './errors.js';

const methodsWithBody = new Set(['POST', 'PUT', 'PATCH']);

/** Reads the JSON object in the body of a request into `ctx.request.body`, which is `{}` without a body. */
export const readBody: Middleware<RequestState & Partial<Pick<PrincipalState, 'principal'>>> = async (ctx, next) => {
  if (!hasBody(ctx.req)) ctx.request.body = {};
  if (!hasBody(ctx.req) || !methodsWithBody.has(ctx.method) || parsedRequests.has(ctx.req)) {
    await next();
    return;
  }
  if (!ctx.is('json', '+json')) throw new HttpProblem(415, 'unsupported_media_type', 'Content-Type must be application/json.');

  const { bytes, release } = await readWithinBudget(ctx);
  try {
    ctx.request.body = parseObject(bytes);
    parsedRequests.add(ctx.req);
    await next();
  } finally {
    release();
  }
};

/** Reads the body of a request as it was sent, whatever its type, at most 1 MiB. A large body waits for room, and may get 429. */
export const readBytes = async (ctx: Context): Promise<Buffer> => {
  if (!hasBody(ctx.req)) return Buffer.alloc(0);
  if (ctx.req.readableEnded) return bodyReadBefore(ctx);
  const { bytes, release } = await readWithinBudget(ctx);
  // A response that waits behind another one on its connection never finishes if that connection closes.
  const { socket } = ctx.req;
  const end = (): void => {
    socket.off('close', end);
    release();
  };
  socket.on('close', end);
  finished(ctx.res).then(end, end);
  if (socket.destroyed) end();
  return bytes;
};

const budget = new BodyBudget();
const maxBodyBytes = 1024 * 1024;
const slowUploadMs = 5_000;
/** The uploads that have made room for others. What they have sent so far is still in memory, so their number is limited. */
const slowUploads = new Set<IncomingMessage>();
const maxSlowUploads = 32;

/** The body counts towards the budget until the caller releases it. */
const readWithinBudget = async (ctx: Context): Promise<{ readonly bytes: Buffer; readonly release: () => void }> => {
  const user = (ctx.state as Partial<PrincipalState>).principal?.userId ?? ctx.ip;
  let shrink = await budget.reserve(user, maxSizeOf(ctx.req)).catch(async (error: unknown) => {
    await discardRest(ctx.req);
    throw error;
  });
  // Up to a limit, slow uploads release their reservations, so that waiting requests do not time out. They reserve again once their bodies
  // have arrived. A small body has nothing to release.
  const giveWay = setTimeout(() => {
    if (slowUploads.size >= maxSlowUploads || maxSizeOf(ctx.req) <= smallBytes) return;
    slowUploads.add(ctx.req);
    shrink(0);
  }, slowUploadMs);
  try {
    const bytes = await receiveBytes(ctx).finally(() => clearTimeout(giveWay));
    if (shrink(bytes.length) === 0) shrink = await budget.reserve(user, Math.min(bytes.length, maxBodyBytes));
    return { bytes, release: () => shrink(0) };
  } catch (error) {
    shrink(0);
    throw error;
  } finally {
    slowUploads.delete(ctx.req);
  }
};

/** The size of a chunked or compressed body is known only when it has been read. A body that is too large is refused unread. */
const maxSizeOf = ({ headers }: IncomingMessage): number => {
  if (headers['content-length'] === undefined || headers['content-encoding'] !== undefined) return maxBodyBytes;
  const length = Number(headers['content-length']);
  return length > maxBodyBytes ? 0 : length;
};

/** A request passes `readBody` again if the route of an extension hands it on to the service's own route. */
const parsedRequests = new WeakSet<IncomingMessage>();

// "binary" keeps one character for each byte. Decoding as UTF-8 here would hide invalid bytes from readJson.
const parser = bodyParser({
  enableTypes: ['text'],
  extendTypes: { text: ['*/*'] },
  textLimit: maxBodyBytes,
  encoding: 'binary',
});

type Context = Parameters<typeof parser>[0];

const receiveBytes = async (ctx: Context): Promise<Buffer> => {
  if (ctx.req.readableEnded) return bodyReadBefore(ctx);
  delete ctx.request.body; // a parser of the host application sets {} for types that it does not read
  try {
    // The parser would wait for ever if the client of a compressed body disconnects.
    const parsing = parser(ctx, () => Promise.resolve());
    await Promise.race([parsing, finished(ctx.req).then(() => parsing)]);
    if (typeof ctx.request.body === 'string') return Buffer.from(ctx.request.body, 'latin1');
    throw new TypeError('The parser does not read a body without a Content-Type');
  } catch (error) {
    await discardRest(ctx.req);
    throw problemOfParser(error);
  }
};

const hasBody = ({ headers }: IncomingMessage): boolean =>
  headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;

/** The body that a parser of the host application has read. Koa's parsers keep its text, Express's keep the parsed value in `req.body`. */
const bodyReadBefore = ({ req, request }: Context): Buffer => {
  const { rawBody, body = req.body } = request as Partial<typeof request>;
  if (rawBody === undefined && body === undefined)
    throw new Error('The host application has read the body and kept it neither in ctx.request nor in req.body');
  return Buffer.from(rawBody ?? JSON.stringify(body));
};

/** Drops the parser's message, because it quotes the body, which may contain a card number. */
const problemOfParser = (error: unknown): Error => {
  const { code, status } = error as { readonly code?: unknown; readonly status?: unknown };
  if (status === 413) return new HttpProblem(413, 'body_too_large', 'The body is larger than 1 MiB.');
  if (status === 415)
    return new HttpProblem(415, 'unsupported_encoding', 'Content-Encoding must be gzip, deflate, br or absent.');
  if (String(code).startsWith('ECONN')) return new HttpProblem(400, 'request_aborted', 'The request ended before its body.');
  return invalidJson();
};

const parseObject = (bytes: Uint8Array): object => {
  const body = parseJson(bytes);
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    throw invalidBody('invalid_request', 'must be a JSON object');
  if (isNestedTooDeep(body)) throw invalidBody('invalid_request', `must not be nested deeper than ${maxNesting} levels`);
  return body;
};

const parseJson = (bytes: Uint8Array): unknown => {
  try {
    return readJson(bytes);
  } catch {
    throw isUtf8(bytes)
      ? invalidJson()
      : invalidBody('invalid_json', 'must be in UTF-8, not in Windows-1252, UTF-16 or another encoding');
  }
};

const invalidJson = (): DomainError => invalidBody('invalid_json', 'must be valid JSON');

const invalidBody = (code: string, message: string): DomainError =>
  new DomainError('invalid', code, `body: ${message}`, { errors: [{ path: 'body', message }] });

const utf8 = new TextDecoder('utf-8', { fatal: true });
const literals = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const mayBeRounded = /\d[\d.]{15}/;

/**
 * Parses JSON without rounding numbers: a number that a double cannot hold exactly becomes a string with its digits.
 * Throws when the bytes are not UTF-8 or not JSON.
 */
export const readJson = (bytes: Uint8Array): unknown => {
  const text = utf8.decode(bytes);
  const value: unknown = JSON.parse(text);
  if (!mayBeRounded.test(text)) return value;
  const exact = text.replaceAll(literals, (literal) => (literal.startsWith('"') || isExact(literal) ? literal : `"${literal}"`));
  return exact === text ? value : JSON.parse(exact);
};

/** Whether a double that is written again has the digits of the literal. Longer literals would take too long to compare. */
const isExact = (literal: string): boolean => literal.length <= 100 && digitsOf(literal) === digitsOf(String(Number(literal)));

const digitsOf = (literal: string): string =>
  literal.replace(/e.*/i, '').replaceAll(/[-.]/g, '').replace(/^0+/, '').replace(/0+$/, '');

const discardLimits = { bytes: 16 * 1024 * 1024, ms: 2_000 };

/**
 * Reads and drops the rest of a body, at most 16 MiB and for at most 2 s. Closing a connection while the client still sends
 * resets it, and the client may lose the response.
 */
export const discardRest = async (request: IncomingMessage): Promise<void> => {
  const limit = new AbortController();
  const timeout = setTimeout(() => limit.abort(), discardLimits.ms);
  let left = discardLimits.bytes;
  request.unpipe();
  request.on('data', (chunk: Buffer) => {
    left -= chunk.length;
    if (left < 0) limit.abort();
  });
  request.resume();
  await finished(request, { signal: limit.signal, cleanup: true }).catch(() => undefined); // failed or not, reading is over
  clearTimeout(timeout);
};
