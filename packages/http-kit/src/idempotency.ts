import { createHash, createHmac, randomUUID } from 'node:crypto';
import type { RouterContext, RouterMiddleware } from '@koa/router';
import type { StoredResponse, IdempotentResponses } from '@ordermill/eventing/event-sourcing';
import { DomainError, invalidField } from '@ordermill/kernel';
import { v5 } from 'uuid';
import { principalOf, type PrincipalState } from './authentication.js';
import { problemOf } from './errors.js';
import { ResponseDraft } from './stored-responses.js';

type Context = RouterContext<PrincipalState>;

export interface IdempotencyOptions {
  readonly responses: Pick<IdempotentResponses, 'once'>;
  /** The key of the HMAC that makes fingerprints. With a plain hash, a card number in a request could be guessed from its fingerprint. */
  readonly secret: string;
}

/**
 * Runs a POST with an Idempotency-Key once, and repeats the stored response, byte for byte, when the request comes again.
 * `routes` runs on its own, without the middleware after it, because a transaction may have to run it again.
 */
export const idempotent =
  ({ responses, secret }: IdempotencyOptions, routes: RouterMiddleware<PrincipalState>): RouterMiddleware<PrincipalState> =>
  async (ctx, next) => {
    const key = keyOf(ctx);
    if (key === undefined) return void (await next());
    const draft = new ResponseDraft(ctx);
    const request = { id: idOf(ctx, key), fingerprint: fingerprintOf(ctx, key, secret) };
    const run = (): Promise<StoredResponse> => responseOf(ctx, draft, routes);
    try {
      const outcome = await responses.once(request, run, () => formerFingerprintOf(ctx, key), isFinal);
      if (outcome.type === 'reused') throw keyReused();
      draft.write(outcome.response);
      if (outcome.type === 'replayed') ctx.set('Idempotent-Replayed', 'true');
    } catch (error) {
      if (!(error instanceof PassedOn)) throw error;
      await next();
    }
  };

const namespace = '6d1f3f0e-5d0e-4b6e-9a53-5c8a4f6f0d11';

/** A UUID that is the same for every repetition of a request with an Idempotency-Key, and random without one. */
export const idempotentId = (ctx: Context): string => {
  const key = keyOf(ctx);
  return key === undefined ? randomUUID() : v5(`${idOf(ctx, key)} ${ctx.path}`, namespace);
};

const longestKey = 255;

const keyOf = (ctx: Context): string | undefined => {
  const key = ctx.method === 'POST' ? ctx.req.headers['idempotency-key'] : undefined;
  if (key === undefined) return undefined;
  if (typeof key === 'string' && key.length > 0 && key.length <= longestKey) return key;
  throw invalidField('Idempotency-Key', `must have 1 to ${longestKey} characters`);
};

const idOf = (ctx: Context, key: string): string =>
  createHash('sha256')
    .update(JSON.stringify([principalOf(ctx).userId, key]))
    .digest('base64url');

const fingerprintOf = (ctx: Context, key: string, secret: string): string =>
  createHmac('sha256', secret)
    .update(JSON.stringify([key, ctx.url, withSortedMembers(ctx.request.body)]))
    .digest('base64url');

/** As the first 0.1.0 stored it. It is only compared, never stored. */
const formerFingerprintOf = (ctx: Context, key: string): string =>
  createHmac('sha256', key)
    .update(JSON.stringify([ctx.url, withSortedMembers(ctx.request.body)]))
    .digest('base64url');

/** The order of the members of a JSON object has no meaning. */
const withSortedMembers = (value: unknown): unknown => {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withSortedMembers);
  return Object.entries(value)
    .toSorted(([a], [b]) => Number(a > b) - Number(a < b))
    .map(([name, member]) => [name, withSortedMembers(member)]);
};

// After any other error the same request may succeed later, so it runs again.
const storedErrors: ReadonlySet<number> = new Set([402, 409, 422]);

const isFinal = ({ status }: StoredResponse): boolean => status < 400 || storedErrors.has(status);

/** No route of this service has answered. Their changes are rolled back, and they run again without the key, before those of other services. */
class PassedOn extends Error {}

const responseOf = async (
  ctx: Context,
  draft: ResponseDraft,
  routes: RouterMiddleware<PrincipalState>,
): Promise<StoredResponse> => {
  const route = { hasPassedOn: false };
  const next = (): Promise<void> => {
    // What the route does after this call would edit a response that does not exist yet.
    route.hasPassedOn ||= draft.isBlank;
    return Promise.resolve();
  };
  draft.reset();
  try {
    await draft.guard(async () => void (await routes(ctx, next)));
  } catch (error) {
    const { status, headers, body } = problemOf(error);
    if (!storedErrors.has(status) && !route.hasPassedOn) throw error;
    ctx.status = status;
    ctx.body = body;
    ctx.set(headers);
  }
  try {
    if (route.hasPassedOn) throw new PassedOn();
    return await draft.read();
  } finally {
    // The commit may still fail, and its error must not have the headers of this response.
    draft.reset();
  }
};

const keyReused = (): DomainError =>
  new DomainError('unprocessable', 'idempotency_key_reused', 'The Idempotency-Key was used for another request. Use a new key.');
