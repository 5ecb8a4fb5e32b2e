import type { RouterContext } from '@koa/router';
import { DomainError } from '@ordermill/kernel';
import { HttpProblem } from '@ordermill/service-kit';
import { type Authenticator, credentialOf } from '@ordermill/service-kit/internal';
import type { SecretCookie } from './secrets.js';
import { type Sessions, type StaffRole, staffRoleOf } from './sessions.js';
import type { SignInMethod } from './sign-in.js';

/** The user who makes a request. Only the gateway relies on it: services authenticate the token again. */
export interface RequestUser {
  readonly id: string;
  readonly name: string;
  readonly role: StaffRole | null;
  /** Set if the request has a bearer token. */
  readonly roles?: readonly string[];
  /** Set if the request has a session cookie. Services get the token in place of the cookie. */
  readonly session?: { readonly id: string; readonly token: string };
}

type Context = Pick<RouterContext, 'get' | 'method' | 'cookies' | 'append'>;

export type IdentifyUser = (ctx: Context) => Promise<RequestUser | undefined>;

interface IdentifyUserOptions {
  readonly authenticator: Authenticator;
  readonly sessions: Sessions;
  readonly cookie: SecretCookie;
  readonly signIn: SignInMethod;
  readonly publicUrl: string | undefined;
}

/** Identifies users by the Authorization header, or without one by the session cookie. */
export const identifyUser =
  ({ authenticator, sessions, cookie, signIn, publicUrl }: IdentifyUserOptions): IdentifyUser =>
  async (ctx) => {
    const authorization = ctx.get('Authorization');
    if (authorization !== '') return userOfToken(authenticator, authorization);
    const id = cookie.read(ctx);
    if (id === undefined) return undefined;
    requireSameOrigin(ctx, publicUrl);
    const session = await sessions.find(id);
    if (!session) return undefined;
    const token = await signIn.tokenFor(id, session);
    if (token === undefined) return undefined;
    return { id: session.userId, name: session.name, role: session.role, session: { id, token } };
  };

const userOfToken = async (authenticator: Authenticator, authorization: string): Promise<RequestUser | undefined> => {
  const token = credentialOf(authorization);
  try {
    const principal = token === undefined ? undefined : await authenticator.authenticate(token);
    if (!principal) return undefined;
    const { userId, roles } = principal;
    return { id: userId, name: userId, role: staffRoleOf(roles), roles };
  } catch (error) {
    if (error instanceof DomainError && error.kind === 'unavailable') return undefined; // the service reports the error
    throw error;
  }
};

const safeMethods: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);

/** Throws `csrf` unless the request only reads, or comes from a page of this site. */
export const requireSameOrigin = (ctx: Pick<RouterContext, 'get' | 'method'>, publicUrl: string | undefined): void => {
  if (safeMethods.has(ctx.method) || isSameOrigin(ctx, publicUrl)) return;
  throw new HttpProblem(403, 'csrf', 'With a session cookie, requests that change something must come from a page of this site.');
};

const isSameOrigin = (ctx: Pick<RouterContext, 'get'>, publicUrl: string | undefined): boolean => {
  const site = ctx.get('Sec-Fetch-Site');
  if (site !== '') return site === 'same-origin';
  const origin = ctx.get('Origin'); // older browsers send only this
  if (publicUrl !== undefined) return origin === publicUrl;
  return URL.canParse(origin) && new URL(origin).host === ctx.get('Host');
};
