import { DomainError } from '@ordermill/kernel';
import type { Context, Middleware } from 'koa';
import { HttpProblem } from './errors.js';
import type { RequestState } from './log.js';

/** The user who makes a request. */
export interface Principal {
  readonly userId: string;
  readonly roles: readonly string[];
  /** Name and email address, if the credential has them. */
  readonly name?: string;
  readonly email?: string;
  /** When the credential expires, if it does. */
  readonly expiresAt?: Date;
}

/** `ctx.state` of an authenticated request. */
export interface PrincipalState extends RequestState {
  principal: Principal;
}

export abstract class Authenticator {
  /**
   * Resolves with undefined when the credential is not valid, and may pass the reason to `onRefusal`. The reason is logged, so it must not
   * contain the credential. Rejects when the credential cannot be checked now.
   */
  abstract authenticate(credential: string, onRefusal?: (reason: string) => void): Promise<Principal | undefined>;
}

/** Returns the user who makes a request. Undefined is answered with 401. */
export type Authenticate = (ctx: Context) => Principal | undefined | Promise<Principal | undefined>;

export const authenticated =
  (authenticate: Authenticate): Middleware<PrincipalState> =>
  async (ctx, next) => {
    ctx.set('Cache-Control', 'private, no-cache'); // a proxy must not store the response for other users
    const principal = await authenticate(ctx);
    if (!principal) throw new DomainError('unauthenticated', 'unauthenticated', 'Sign in first.');
    ctx.state.principal = parsePrincipal(principal);
    await next();
  };

/**
 * Checks what a host's function returned. Use cases take a missing `userId` for full access, and `includes` would find "admin" in the string
 * "not-admin".
 */
const parsePrincipal = (principal: Principal): Principal => {
  const { userId, roles: givenRoles }: { readonly userId?: unknown; readonly roles?: unknown } = principal;
  const roles = givenRoles ?? [];
  const id = Number.isSafeInteger(userId) ? String(userId) : userId;
  if (typeof id !== 'string' || id === '' || id.length > 255)
    throw new TypeError('authenticate must return a userId of 1 to 255 characters, or undefined if nobody is signed in');
  if (!Array.isArray(roles)) throw new TypeError('authenticate must return roles as an array of strings');
  // The same object, if possible, because a host may return an instance of its own class.
  return id === userId && roles === principal.roles ? principal : { ...principal, userId: id, roles };
};

/** Authenticates requests by the token in `Authorization`. */
export const authenticateByToken = (authenticator: Authenticator): Authenticate => {
  const isNew = oncePerMinute();
  return async (ctx) => {
    const { log } = ctx.state as Partial<RequestState>;
    const onRefusal = (reason: string): void => {
      if (isNew(reason)) log?.warn({ reason }, 'a bearer token was refused');
    };
    const authorization = ctx.get('Authorization');
    const credential = credentialOf(authorization);
    const principal = credential === undefined ? undefined : await authenticator.authenticate(credential, onRefusal);
    if (principal) return principal;
    // RFC 6750, section 3.1: no error code for a request without a token.
    throw new HttpProblem(401, 'unauthenticated', 'Send a valid token: Authorization: Bearer TOKEN.', {
      'WWW-Authenticate': authorization === '' ? 'Bearer' : 'Bearer error="invalid_token"',
    });
  };
};

/** Anybody can send invalid tokens, so each reason is logged only once per minute. */
const oncePerMinute = (): ((reason: string) => boolean) => {
  const recent = new Set<string>();
  return (reason) => {
    if (recent.has(reason)) return false;
    recent.add(reason);
    setTimeout(() => recent.delete(reason), 60_000).unref();
    return true;
  };
};

/** The token in `Bearer TOKEN`, in any case, or the bare token. */
export const credentialOf = (authorization: string): string | undefined =>
  /^(?:bearer +)?(\S+)$/i.exec(authorization.trim())?.[1];

export const principalOf = (ctx: { readonly state: PrincipalState }): Principal => ctx.state.principal;

/** Whether the caller has one of these roles. A role can be Ordermill's, such as `admin`, or one of your own. */
export const hasRole = (ctx: { readonly state: PrincipalState }, ...roles: readonly string[]): boolean =>
  roles.some((role) => principalOf(ctx).roles.includes(role));

/** Throws `forbidden` (403) unless the caller has one of these roles. */
export const requireAnyRole = (ctx: { readonly state: PrincipalState }, ...roles: readonly string[]): void => {
  if (!hasRole(ctx, ...roles)) throw new DomainError('forbidden', 'forbidden', `The role "${roles.join('" or "')}" is needed.`);
};

export const isAdmin = (ctx: { readonly state: PrincipalState }): boolean => hasRole(ctx, 'admin');

/** Throws `forbidden` (403) unless the user is an admin. */
export const requireAdmin = (ctx: { readonly state: PrincipalState }): void => requireAnyRole(ctx, 'admin');
