import { type ServerResponse, STATUS_CODES } from 'node:http';
import type { Problem } from '@ordermill/contracts/library';
import { DomainError, type ErrorKind, type FieldError, isError } from '@ordermill/kernel';
import type { HttpError, Middleware, Next, ParameterizedContext } from 'koa';
import type { RequestState } from './log.js';

/** An error in terms of HTTP, such as a wrong method. Domains throw DomainError. */
export class HttpProblem extends Error {
  override readonly name = 'HttpProblem';

  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
    readonly headers: Readonly<Record<string, string>> = {},
    readonly errors: readonly FieldError[] = [],
  ) {
    super(message);
  }
}

/** `allow` lists the allowed methods, such as `GET, HEAD`. */
export const methodNotAllowed = (method: string, allow: string): HttpProblem =>
  new HttpProblem(405, 'method_not_allowed', `${method} is not allowed here. Use ${allow}.`, { Allow: allow });

/** Answers errors with problem details, and logs those that the client did not cause. */
export const problems: Middleware<RequestState> = async (ctx, next) => {
  try {
    await next();
  } catch (error) {
    const { status, code } = asHttpProblem(error);
    if (status === 503) ctx.state.log.warn({ err: error, code }, 'request failed');
    else if (status >= 500) ctx.state.log.error({ err: error, code }, 'request failed');
    respondWithProblem(ctx, error);
  }
};

/**
 * Middleware for your own Koa application. Answers a `DomainError` or `HttpProblem` of later middleware as Ordermill's routes do, and
 * rethrows every other error. If the status is 500 or above, or the response has already begun, the application also emits `error`.
 * Add it after your own error handler, and before your routes.
 */
export const domainErrors = async (ctx: ParameterizedContext<unknown, unknown>, next: Next): Promise<void> => {
  try {
    await next();
  } catch (error) {
    if (!(error instanceof DomainError || error instanceof HttpProblem)) throw error;
    respondWithProblem(ctx, error);
    if (ctx.status >= 500 || ctx.headerSent) ctx.app.emit('error', error, ctx);
  }
};

/** With these, a client would save the problem as a file or fail to decode it. Other headers stay, such as those for CORS. */
const bodyHeaders = ['Content-Disposition', 'Content-Encoding'];

const respondWithProblem = (ctx: ParameterizedContext<unknown, unknown>, error: unknown): void => {
  if (ctx.res.writableEnded) return; // the connection may already have the next request
  if (ctx.headerSent) return void ctx.res.destroy();
  const { status, headers, body } = problemOf(error);
  for (const name of bodyHeaders) ctx.remove(name);
  ctx.respond = true; // the route may have meant to write the response itself
  ctx.status = status;
  ctx.body = body;
  ctx.set(headers);
};

/** Answers with problem details outside Koa. */
export const sendProblem = (response: ServerResponse, error: unknown): void => {
  const { status, headers, body } = problemOf(error);
  const text = JSON.stringify(body);
  response.writeHead(status, { ...headers, 'Content-Length': Buffer.byteLength(text) }).end(text);
};

/** The status, headers and RFC 9457 problem details for an error. An unexpected error becomes `internal_error` and reveals nothing else. */
export const problemOf = (error: unknown) => {
  const { status, code, message, headers, errors } = asHttpProblem(error);
  const body: Problem = {
    type: `https://ordermill.dev/problems/${code}`,
    title: STATUS_CODES[status] ?? 'Error',
    status,
    detail: message,
    code,
    ...(errors.length > 0 ? { errors: [...errors] } : {}),
  };
  return { status, headers: { ...headers, 'Content-Type': 'application/problem+json; charset=utf-8' }, body };
};

const asHttpProblem = (error: unknown): HttpProblem => {
  if (error instanceof HttpProblem) return error;
  if (error instanceof DomainError) {
    const [status, headers] = responses[error.kind];
    return new HttpProblem(status, error.code, error.message, headers, error.errors);
  }
  if (!isKoaError(error)) return new HttpProblem(500, 'internal_error', hiddenDetail);
  const { status, expose, message, headers } = error;
  const title = STATUS_CODES[status] ?? 'Error';
  const code = status === 500 ? 'internal_error' : title.toLowerCase().replaceAll(/\W+/g, '_');
  return new HttpProblem(status, code, expose ? message : hiddenDetail, headers);
};

const hiddenDetail = 'The request could not be completed. Its id is in X-Request-Id.';

/** From `ctx.throw`, `ctx.assert` or middleware. A status alone is not enough, because HTTP clients put another server's into their errors. */
const isKoaError = (error: unknown): error is InstanceType<typeof HttpError> =>
  isError(error) && 'expose' in error && 'status' in error && typeof error.status === 'number';

const responses: Readonly<Record<ErrorKind, readonly [status: number, headers?: Readonly<Record<string, string>>]>> = {
  invalid: [400],
  unauthenticated: [401, { 'WWW-Authenticate': 'Bearer' }],
  'payment-required': [402],
  forbidden: [403],
  'not-found': [404],
  conflict: [409],
  'precondition-failed': [412],
  unprocessable: [422],
  unavailable: [503, { 'Retry-After': '1' }],
};
