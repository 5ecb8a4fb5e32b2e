import type Router from '@koa/router';
import { ExplainedError, listOperations, type Logger, type PrincipalState } from '@ordermill/http-kit';
import { reservedRoutes } from './reserved-routes.js';

/** The HTTP routes of a service or an extension, with complete paths such as `/api/inventory/stock/:sku`. */
export interface Routers {
  /** Routes for authenticated users. Their JSON body is parsed. */
  readonly router?: Router<PrincipalState> | undefined;
  /** Routes without authentication, such as webhooks. The body is not parsed. */
  readonly openRouter?: Router<PrincipalState> | undefined;
}

interface Route {
  readonly method: string;
  readonly path: string;
}

/**
 * Throws if a route is not below `servicePath`, where the gateway forwards requests, or if it would hide a reserved route or a route of another
 * extension. `existing` has the service's own routes first, and then those of its earlier extensions.
 */
export const checkRoutes = (service: string, servicePath: string, added: Routers, existing: readonly Routers[] = []): void => {
  for (const [name, router] of Object.entries({ router: added.router, openRouter: added.openRouter })) {
    if (router !== undefined && !Array.isArray(router.stack))
      throw new ExplainedError(`${service}: ${name} must be a Router of @koa/router, not the result of its routes()`);
    if (router?.host !== undefined || router?.exclusive)
      throw new ExplainedError(
        `${service}: remove the options host and exclusive from ${name}. They have no effect on a nested router`,
      );
    const [misplaced] = listOperations(router).find(([, { access }]) => (access === 'anyone') === (name === 'router')) ?? [];
    if (misplaced !== undefined)
      throw new ExplainedError(
        `${service}: move the operation ${misplaced} out of ${name}. Those with the access "anyone" belong in openRouter, and all others in router`,
      );
    if (router && canSkipMiddleware(router))
      throw new ExplainedError(
        `${service}: create routers that have a prefix and call use() with { sensitive: true }. Otherwise a path in capitals skips their middleware`,
      );
  }
  const [own = {}, ...extensions] = existing;
  const taken = new Set([...listRoutes(own).filter(isReserved), ...extensions.flatMap(listRoutes)].map(keyOf));
  for (const router of [added.openRouter, added.router]) {
    const routes = listRoutes({ router });
    for (const route of routes) {
      const { method, path } = route;
      if (!`${path}/`.startsWith(`${servicePath}/`))
        throw new ExplainedError(
          `${service}: move the route ${method} ${path} below ${servicePath}, or no request will reach it`,
        );
      if (taken.has(keyOf(route)))
        throw new ExplainedError(`${service}: the route ${method} ${path} is taken. Choose another path`);
    }
    for (const route of routes) taken.add(keyOf(route));
  }
};

/** Warns about each of Ordermill's routes that is not reserved and that no request reaches, because a route of an extension is matched first. */
export const warnAboutHiddenRoutes = (own: Routers & { readonly addedRouters?: readonly Routers[] }, log: Logger): void => {
  const added = (own.addedRouters ?? []).flatMap(({ router, openRouter }) => [router, openRouter]);
  for (const route of listRoutes(own)) {
    const { method, path } = route;
    if (isReserved(route) || !added.some((router) => router?.match(path, method).route)) continue;
    log.warn(
      `an extension answers ${method} ${path} in place of Ordermill's own route. The portal and other clients may expect Ordermill's response, so move the extension's route to another path`,
    );
  }
};

const isReserved = (route: Route): boolean =>
  reservedRoutes.some((reserved) => {
    const [method = '', path = ''] = reserved.split(' ');
    return keyOf({ method, path }) === keyOf(route);
  });

/** @koa/router matches routes in any letter case by default, but the prefix of middleware only as it is written. */
const canSkipMiddleware = ({ stack }: Router<PrincipalState>): boolean => {
  const guards = stack.filter(
    ({ methods, regexp }) => methods.length === 0 && !regexp.ignoreCase && regexp.source.includes('api'),
  );
  const lenientRoutes = stack.filter(({ methods, regexp }) => methods.length > 0 && regexp.ignoreCase);
  return guards.some((guard) => lenientRoutes.some(({ path }) => guard.match(String(path))));
};

const listRoutes = ({ router, openRouter }: Routers): readonly Route[] => {
  const layers = [...(router?.stack ?? []), ...(openRouter?.stack ?? [])];
  // Every GET route also has the method HEAD.
  return layers.flatMap(({ methods, path }) =>
    methods.filter((method) => method !== 'HEAD').map((method) => ({ method, path: String(path) })),
  );
};

/** Paths that differ only in the names of their parameters, or in a last slash, match the same requests. */
const keyOf = ({ method, path }: Route): string => `${method} ${path.replaceAll(/:\w+/g, ':').replace(/\/$/, '')}`;
