import { randomUUID } from 'node:crypto';
import type { RequestListener } from 'node:http';
import Router, { type RouterContext } from '@koa/router';
import { inTrace, startSpan } from '@ordermill/eventing/internal';
import { isError } from '@ordermill/kernel';
import Koa, { type Middleware, type ParameterizedContext } from 'koa';
import type { Logger } from 'pino';
import { type Authenticate, authenticated, type PrincipalState } from './authentication.js';
import { healthRoutes, type Readiness } from './health.js';
import type { RequestState } from './log.js';
import { type MeasuredContext, methodOf, metricsRoutes, requestMetrics, routeOf } from './metrics.js';
import { readBody } from './body.js';
import { HttpProblem, methodNotAllowed, problems } from './errors.js';
import { type IdempotencyOptions, idempotent } from './idempotency.js';

export type AppMiddleware = ReturnType<Router<PrincipalState>['routes']>;

export interface AppOptions {
  /** Label of the metrics. */
  readonly service: string;
  readonly log: Logger;
  readonly ready: () => Promise<Readiness>;
  /** Whether to serve `/metrics`, default true. */
  readonly metrics?: boolean;
  /** The routes of the program. Requests that they pass on are answered with 404 or 405. */
  readonly middleware: readonly AppMiddleware[];
}

/** A Koa application with request ids, a log, problem details, health and metrics. */
export const createApp = ({ service, log, ready, metrics = true, middleware }: AppOptions): RequestListener => {
  const app = new Koa<PrincipalState>();
  const all = [
    requestId(log),
    requestLog,
    requestSpans(service),
    problems,
    wellFormedPath,
    healthRoutes(ready),
    ...(metrics ? [metricsRoutes()] : []),
    requestMetrics(service),
    ...middleware,
    unrouted,
  ];
  for (const each of all) app.use(each);
  app.on('error', (err: unknown) => log[isDisconnect(err) ? 'debug' : 'error']({ err }, 'sending a response failed'));
  const handle = app.callback();
  return (request, response) => void handle(request, response);
};

export interface ApiOptions extends IdempotencyOptions {
  readonly authenticate: Authenticate;
  /** The routers that follow in the same service. A request that a route hands on to them stays in the transaction of its Idempotency-Key. */
  readonly laterRouters?: readonly Router<PrincipalState>[];
}

/** Routes for users. Authenticates only requests that match a route, and reads the body only of authenticated ones. */
export const apiRoutes = (
  router: Router<PrincipalState>,
  { authenticate, laterRouters = [], ...options }: ApiOptions,
): AppMiddleware => {
  const routes = router.routes();
  const withLaterRoutes = inSequence([routes, ...laterRouters.map((later) => later.routes())]);
  return forUsers(authenticate).use(idempotent(options, withLaterRoutes)).use(routes).routes();
};

/** Each middleware's `next` runs the one after it. */
const inSequence =
  (all: readonly AppMiddleware[]): AppMiddleware =>
  (ctx, next) => {
    const continueAt = async (index: number): Promise<void> => {
      const middleware = all[index];
      if (middleware) await middleware(ctx, () => continueAt(index + 1));
      else await next();
    };
    return continueAt(0);
  };

/** Like `apiRoutes`, but responses are not stored for an Idempotency-Key. */
export const authenticatedRoutes = (router: Router<PrincipalState>, authenticate: Authenticate): AppMiddleware =>
  forUsers(authenticate).use(router.routes()).routes();

const forUsers = (authenticate: Authenticate): Router<PrincipalState> =>
  new Router<PrincipalState>()
    .use((ctx, next) => inTrace(ctx.get('traceparent'), next))
    .use(authenticated(authenticate), readBody);

/** Routes for the Koa application of a host, with request ids and problem details. Passes on requests that match no route. */
export const hostedRoutes = (log: Logger, routes: readonly AppMiddleware[]): AppMiddleware => {
  const host = (...hosted: readonly AppMiddleware[]): Router<PrincipalState> =>
    new Router<PrincipalState>().use(requestId(log), problems, wellFormedPath, ...hosted);
  // In a common router, the authentication and idempotency of one service would also apply to the routes of all later services.
  const dispatch = inSequence(routes.map((each) => host(each).routes()));
  // A host that mounts these routes in a router of its own copies them from the property `router`.
  return Object.assign(dispatch, { router: host(...routes) });
};

const idHeader = 'x-request-id';

/** Takes a well-formed X-Request-Id from the client or makes one. Also sets it on the request, so that it is forwarded. */
const requestId =
  (log: Logger): Middleware<RequestState> =>
  (ctx, next) => {
    const given = ctx.get(idHeader);
    const id = /^[\w.:+/=-]{1,128}$/.test(given) ? given : randomUUID();
    ctx.req.headers[idHeader] = id;
    ctx.set('X-Request-Id', id);
    ctx.state.requestId = id;
    ctx.state.log = log.child({ requestId: id });
    return next();
  };

/** Logs one line for each response, at level debug for health and metrics. Never logs queries, bodies and credentials. */
const requestLog: Middleware<RequestState> = (ctx, next) => {
  const start = performance.now();
  const { method, originalUrl, res, state } = ctx;
  const path = withoutSecrets(originalUrl);
  const level = isProbe(path) ? 'debug' : 'info';
  res.once('close', () => {
    const ms = Math.round(performance.now() - start);
    const location = res.getHeader('Location');
    const fields = { method, path, status: res.statusCode, ms, location: location && withoutQuery(String(location)) };
    state.log[level](fields, res.writableFinished ? 'request' : 'request aborted');
  });
  return next();
};

const isProbe = (path: string): boolean => path.startsWith('/health/') || path === '/metrics';

/** A span for each request, except for probes. Its `traceparent` replaces that of the request, and so it is forwarded. */
const requestSpans =
  (service: string) =>
  (ctx: MeasuredContext, next: () => Promise<unknown>): Promise<unknown> => {
    const path = withoutSecrets(ctx.originalUrl);
    if (isProbe(path)) return next();
    const method = methodOf(ctx);
    const attributes = {
      'http.request.method': method === 'other' ? '_OTHER' : method,
      'url.path': path,
      'url.scheme': ctx.protocol,
      'ordermill.service': service,
    };
    const span = startSpan(method, { kind: 'SERVER', parent: ctx.get('traceparent'), attributes });
    if (!span) return next();
    ctx.req.headers['traceparent'] = span.traceparent;
    ctx.res.once('close', () => {
      const route = routeOf(ctx);
      const { statusCode } = ctx.res;
      if (route !== '') span.rename(`${method} ${route}`);
      const result = { 'http.response.status_code': statusCode, ...(route === '' ? {} : { 'http.route': route }) };
      span.end({ attributes: result, ...(statusCode >= 500 && { error: statusCode }) });
    });
    return span.run(next);
  };

/** The path as it may be logged. */
const withoutSecrets = (url: string): string => withoutCardNumbers(withoutQuery(url));

const withoutQuery = (url: string): string => url.replace(/[?#].*/s, '');

/** A client may send a card number in place of an id. */
const withoutCardNumbers = (path: string): string =>
  path.slice(0, 2_000).replaceAll(/(?<=\/)(?:\d(?:[ -]|%20)?){12,19}(?=\/|$)/g, '…');

/** Rejects paths that are not percent-encoded UTF-8, or that contain `.` or `..` segments. */
const wellFormedPath: Middleware<RequestState> = (ctx, next) => {
  const path = decodedPath(ctx);
  if (path === undefined) throw invalidPath('must be percent-encoded UTF-8');
  // The next server would resolve them, in any encoding and also with backslashes, to a path that we did not check.
  if (/(?:^|[/\\])\.{1,2}(?:[/\\]|$)/.test(path)) throw invalidPath('must have no segments "." and ".."');
  return next();
};

const decodedPath = (ctx: { readonly path: string }): string | undefined => {
  try {
    const path = decodeURIComponent(ctx.path); // Koa's getter throws too, for some URLs
    return path.includes('\0') ? undefined : path;
  } catch {
    return undefined;
  }
};

const invalidPath = (message: string): HttpProblem =>
  new HttpProblem(400, 'invalid_path', `path: ${message}`, {}, [{ path: 'path', message }]);

/** The gateway adds this header to each request, because a service that is called directly has no `/docs` to point to. */
export const hasDocsHeader = 'x-ordermill-has-docs';

/** Answers requests that no route has answered: 405 when a route has this path but another method, else 404. */
const unrouted = (ctx: ParameterizedContext<RequestState, Partial<Pick<RouterContext, 'matched'>>>): void => {
  // A route may set its response and still call `next`.
  if (ctx.status !== 404 || ctx.body !== undefined || ctx.respond === false) return;
  const methods = new Set(ctx.matched?.flatMap((layer) => layer.methods));
  if (methods.size > 0 && !methods.has(ctx.method)) throw methodNotAllowed(ctx.method, [...methods].sort().join(', '));
  const advice = ctx.get(hasDocsHeader) === '' ? '' : ' The API is described at /docs.';
  throw new HttpProblem(404, 'not_found', `There is nothing at ${withoutCardNumbers(ctx.path).slice(0, 200)}.${advice}`);
};

const isDisconnect = (error: unknown): boolean =>
  isError(error) && 'code' in error && /^(ECONNRESET|ECONNABORTED|EPIPE|ERR_STREAM_PREMATURE_CLOSE)$/.test(String(error.code));
