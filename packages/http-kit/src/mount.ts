import Router, { type RouterContext } from '@koa/router';
import type { Operation } from '@ordermill/contracts/library';
import { DomainError } from '@ordermill/kernel';
import { z } from 'zod';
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
  readonly user: Principal;
  readonly ctx: RouterContext<PrincipalState>;
}

/** Returns the body of the response, or undefined if there is none or if the handler sends the response itself. */
type Handler<Of> =
  Of extends Operation<infer Params, infer Query, infer Body>
    ? (request: OperationRequest<Params, Query, Body>) => Promise<object | undefined | void>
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
    router.register(path, [operation.method], async (ctx) => {
      if (operation.access === 'admin') requireAnyRole(ctx, ...(operation.alsoFor ?? []), 'admin');
      const { params, query, body = noBody } = operation;
      const result = await handle({
        params: params ? parseParams(params, ctx.params) : {},
        query: query ? parseInput(query, ctx.query) : {},
        body: operation.method === 'get' ? undefined : parseRequestBody(body, ctx),
        user: principalOf(ctx),
        ctx,
      });
      if (ctx.respond === false) return;
      // Koa starts with 404: the handler has set no other status.
      if (ctx.status === 404) ctx.status = defaultStatus(operation);
      if (result !== undefined) ctx.body = result;
      if (ctx.fresh) ctx.status = 304;
    });
  }
  return router;
};

const defaultStatus = ({ responses }: Operation): number =>
  Number(Object.keys(responses).find((status) => Number(status) < 300) ?? 200);

const parseParams = (schema: z.ZodObject, params: Readonly<Record<string, string>>): Record<string, unknown> => {
  const parsed = schema.safeParse(params);
  if (parsed.success) return parsed.data;
  const errors = parsed.error.issues.map(({ path, message }) => ({ path: path.join('.'), message }));
  throw new DomainError('invalid', 'invalid_id', errors.map(({ path, message }) => `${path}: ${message}`).join('; '), { errors });
};
