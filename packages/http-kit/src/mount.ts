import Router, { type RouterContext, type RouterMiddleware } from '@koa/router';
import type { Operation } from '@ordermill/contracts/library';
import { DomainError } from '@ordermill/kernel';
import { z } from 'zod';
import { readBody } from './body.js';
import { parseInput, parseRequestBody } from './input.js';
import { type Principal, principalOf, type PrincipalState, requireAnyRole } from './authentication.js';

/** A request to a documented operation. Path parameters, query and body are parsed by its schemas. */
export interface OperationRequest<
  Params extends z.ZodObject = z.ZodObject,
  Query extends z.ZodObject = z.ZodObject,
  Body extends z.ZodType = z.ZodType,
> {
  readonly params: z.output<Params>;
  readonly query: z.output<Query>;
  readonly body: z.output<Body>;
  /** Absent with the access `anyone`. */
  readonly user: Principal;
  readonly ctx: RouterContext<PrincipalState>;
}

/** Returns the body of the response, or undefined if there is none or if the handler sends the response itself. */
type Handler<Of> =
  Of extends Operation<infer Params, infer Query, infer Body>
    ? (request: OperationRequest<Params, Query, Body>) => Promise<object | undefined | void> | object | undefined
    : never;

/** One handler for each operation: a documented operation without a handler does not compile. */
export type Handlers<Operations> = { readonly [Name in keyof Operations]: Handler<Operations[Name]> };

/** For operations without a body. */
const noBody = z.strictObject({}).nullish();

/** Mounts documented operations: path, access, input and default status come from their definitions. */
export const mount = <Operations extends Readonly<Record<string, Operation>>>(
  operations: Operations,
  handlers: Handlers<Operations>,
): Router<PrincipalState> => {
  const router = new Router<PrincipalState>({ sensitive: true });
  // `{` follows all letters, so that `/orders/stream` comes before `/orders/{id}`.
  const sorted = Object.entries(operations).toSorted(([, a], [, b]) => (a.path < b.path ? -1 : 1));
  for (const [name, operation] of sorted) {
    const handle = handlers[name] as Handler<Operation>;
    const path = operation.path.replaceAll(/\{(\w+)\}/g, ':$1');
    const serve: RouterMiddleware<PrincipalState> = async (ctx) => {
      if (operation.access === 'admin') requireAnyRole(ctx, ...(operation.alsoFor ?? []), 'admin');
      const { params, query, body = noBody } = operation;
      ctx.status = defaultStatus(operation);
      const result = await handle({
        params: params ? parseParams(params, ctx.params) : {},
        query: query ? parseInput(query, ctx.query) : {},
        body: operation.method === 'get' ? undefined : parseRequestBody(body, ctx),
        user: principalOf(ctx),
        ctx,
      });
      if (ctx.respond === false) return;
      if (result !== undefined) ctx.body = result;
      if (ctx.fresh) ctx.status = 304;
    };
    mounted.set(serve, { name, operation });
    // For other operations, the body is read after the user's sign-in has been checked.
    router.register(path, [operation.method], operation.access === 'anyone' ? [readBody, serve] : [serve]);
  }
  return router;
};

const mounted = new WeakMap<object, { readonly name: string; readonly operation: Operation }>();

/** Lists the operations of a router and of its nested routers, with their full paths. */
export const listOperations = (router: Router<PrincipalState> | undefined): readonly (readonly [name: string, Operation])[] =>
  (router?.stack ?? []).flatMap((layer) => {
    const found = mounted.get(layer.stack.at(-1) ?? layer);
    const path = String(layer.path).replaceAll(/:(\w+)/g, '{$1}') as Operation['path'];
    return found ? [[found.name, { ...found.operation, path }] as const] : [];
  });

const defaultStatus = ({ responses }: Operation): number =>
  Number(Object.keys(responses).find((status) => Number(status) < 300) ?? 200);

const parseParams = (schema: z.ZodObject, params: Readonly<Record<string, string>>): Record<string, unknown> => {
  const parsed = schema.safeParse(params);
  if (parsed.success) return parsed.data;
  const errors = parsed.error.issues.map(({ path, message }) => ({ path: path.join('.'), message }));
  throw new DomainError('invalid', 'invalid_id', errors.map(({ path, message }) => `${path}: ${message}`).join('; '), { errors });
};
