import type { RequestListener } from 'node:http';
import { forEveryService, serviceNames, servicePaths } from '@ordermill/contracts/internal';
import { type AppMiddleware, createApp, type Logger } from '@ordermill/service-kit';
import { clientHeader, ExplainedError, hasDocsHeader } from '@ordermill/service-kit/internal';
import helmet from 'helmet';
import type { AccessControl } from './access-control.js';
import { docsRoutes } from './docs/routes.js';
import { linkProblems } from './link-problems.js';
import { portal } from './portal.js';
import { checkReadiness } from './readiness.js';
import { refundNotes } from './refund-notes.js';
import type { UpstreamName } from './settings.js';
import type { Upstream } from './upstream.js';

export interface GatewayOptions {
  readonly upstreams: Readonly<Record<UpstreamName, Upstream>>;
  /** A team's own services, by name. Each gets the requests below `/api/NAME`, and none affects the gateway's readiness. */
  readonly extraUpstreams?: Readonly<Record<string, Upstream>>;
  /** The value of PAYMENT_GATEWAY. With `custom`, the API documents leave out the routes of the built-in payment gateways. */
  readonly paymentGateway?: string | undefined;
  readonly accessControl: AccessControl;
  readonly log: Logger;
  /** When this is aborted, the gateway reports that it is not ready. */
  readonly stopping: AbortSignal;
}

/** Serves the portal and the API documents, and forwards every other request to the service that its path names. */
export const createGateway = (options: GatewayOptions): RequestListener => {
  const { upstreams, accessControl, log, stopping } = options;
  const routes = [...upstreamsByPath(options)];
  const forward: AppMiddleware = (ctx, next) => {
    const upstream = routes.find(([path]) => `${ctx.path}/`.startsWith(`${path}/`))?.[1];
    if (!upstream) return next();
    ctx.respond = false;
    return upstream.listener(ctx.req, ctx.res);
  };
  const services = { ...forEveryService((name) => upstreams[name]), ...options.extraUpstreams };
  const ready = async () =>
    stopping.aborted ? { ok: false, checks: { gateway: 'draining' } } : checkReadiness(upstreams, accessControl);
  const { https, metrics, middleware } = accessControl;
  // The documents and the portal are public, so they come before access control.
  const all = [
    docsRoutes(options.paymentGateway, Object.values(services)),
    portal(log),
    ...middleware,
    removeUntrustedHeaders,
    announceDocs,
    refundNotes(upstreams),
    linkProblems(upstreams.operations, services, accessControl),
    forward,
  ];
  const app = createApp({ service: 'gateway', log, ready, metrics, middleware: all });
  const setSecurityHeaders = securityHeaders(https);
  return (request, response) => setSecurityHeaders(request, response, () => app(request, response));
};

const upstreamsByPath = ({ upstreams, extraUpstreams = {} }: GatewayOptions): ReadonlyMap<string, Upstream> => {
  const byPath = new Map<string, Upstream>(serviceNames.map((name) => [servicePaths[name], upstreams[name]]));
  byPath.set('/api/ops', upstreams.operations);
  for (const [name, upstream] of Object.entries(extraUpstreams)) {
    const path = `/api/${name}`;
    if (byPath.has(path)) throw new ExplainedError(`Rename the service "${name}": the path ${path} belongs to Ordermill.`);
    byPath.set(path, upstream);
  }
  return byPath;
};

const securityHeaders = (https: boolean) =>
  helmet({
    contentSecurityPolicy: {
      useDefaults: false,
      directives: {
        defaultSrc: ["'self'"],
        scriptSrc: ["'self'"],
        styleSrc: ["'self'"],
        imgSrc: ["'self'", 'data:'],
        fontSrc: ["'self'", 'data:'],
        connectSrc: ["'self'"],
        objectSrc: ["'none'"],
        baseUri: ["'none'"],
        formAction: ["'self'"],
        frameAncestors: ["'none'"],
        ...(https ? { upgradeInsecureRequests: [] } : {}),
      },
    },
    strictTransportSecurity: https,
    xFrameOptions: { action: 'deny' },
  });

/** Lets the 404 for an unknown path point to `/docs`, whether the gateway or a service answers it. */
const announceDocs: AppMiddleware = ({ req: { headers } }, next) => {
  headers[hasDocsHeader] = 'true';
  return next();
};

// Services trust these headers, so a client must not set them.
const untrustedHeaders = /^(?:forwarded|x-forwarded-.*|x-original-.*|x-real-ip|x-ordermill-.*)$/;
const ownCookie = /^\s*(?:__Host-)?ordermill(?:-sign-in)?\s*=/;

// W3C Trace Context, 3.2.2: an id of zeros is invalid.
const traceparent = /^(?!ff)[\da-f]{2}-(?!0{32})[\da-f]{32}-(?!0{16})[\da-f]{16}-[\da-f]{2}(?:-.*)?$/;
const maxLength = { traceparent: 255, tracestate: 512 };

/** Removes proxy headers, the gateway's cookies, and an invalid trace context. Access control has already replaced `clientHeader`. */
const removeUntrustedHeaders: AppMiddleware = ({ req: { headers } }, next) => {
  for (const name of Object.keys(headers)) if (untrustedHeaders.test(name) && name !== clientHeader) delete headers[name];
  const cookies = headers.cookie?.split(';').filter((cookie) => !ownCookie.test(cookie)) ?? [];
  if (cookies.length > 0) headers.cookie = cookies.join(';').trim();
  else delete headers.cookie;
  const parent = String(headers['traceparent'] ?? '');
  const state = String(headers['tracestate'] ?? '');
  if (parent.length > maxLength.traceparent || !traceparent.test(parent)) delete headers['traceparent'];
  if (headers['traceparent'] === undefined || state.length > maxLength.tracestate) delete headers['tracestate'];
  return next();
};
