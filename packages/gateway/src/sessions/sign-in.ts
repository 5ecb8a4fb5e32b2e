import type { Router, RouterContext } from '@koa/router';
import { type SessionResponse, signInBody } from '@ordermill/contracts';
import { invalidField } from '@ordermill/kernel';
import { parseRequestBody, type PrincipalState } from '@ordermill/service-kit';
import { readBody, type StaticAuth } from '@ordermill/service-kit/internal';
import type { SecretCookie } from './secrets.js';
import { type Session, type Sessions, type SignedInUser, staffRoleOf, type Tokens } from './sessions.js';

/** One way to sign in: by name in development, or at an OpenID provider. */
export interface SignInMethod {
  readonly mode: SessionResponse['mode'];
  /** The users that can sign in without a password. */
  readonly accounts: SessionResponse['accounts'];
  /** Adds `/auth/sign-in` and the other routes of this method. */
  addRoutes(router: Router<PrincipalState>): void;
  /** Returns the bearer token that services get, or undefined if the session has ended. */
  tokenFor(id: string, session: Session): Promise<string | undefined>;
  /** Revokes the tokens of an ended session. Returns the URL where the browser signs out of the provider, if there is one. */
  signOut(tokens: Tokens): Promise<string | undefined>;
}

export type BeginSession = (ctx: Pick<RouterContext, 'cookies' | 'append'>, user: SignedInUser) => Promise<void>;

/** Begins a session with a new id and ends the previous one. An attacker may know the previous id (session fixation). */
export const beginSession =
  (sessions: Sessions, cookie: SecretCookie): BeginSession =>
  async (ctx, user) => {
    const previous = cookie.read(ctx);
    if (previous !== undefined) await sessions.end(previous);
    cookie.set(ctx, await sessions.begin(user));
  };

/** Development: users sign in by name, without a password. */
export const staticSignIn = ({ tokens }: StaticAuth, begin: BeginSession): SignInMethod => {
  const accounts = tokens.map(({ principal: { userId, roles } }) => ({
    name: userId,
    role: staffRoleOf(roles),
  }));
  return {
    mode: 'static',
    accounts,
    addRoutes: (router) =>
      void router.post('/sign-in', readBody, async (ctx) => {
        const { name: given } = parseRequestBody(signInBody, ctx);
        const account = accounts.find(({ name }) => name === given);
        if (!account) throw invalidField('name', `must be one of ${accounts.map(({ name }) => name).join(', ')}`);
        await begin(ctx, { userId: account.name, ...account, tokens: null, expiresAt: null });
        ctx.status = 204;
      }),
    tokenFor: (_id, { userId }) => Promise.resolve(tokens.find(({ principal }) => principal.userId === userId)?.token),
    signOut: () => Promise.resolve(undefined),
  };
};

/** Without OIDC_CLIENT_ID, clients must send bearer tokens: browsers cannot sign in. */
export const withoutSignIn: SignInMethod = {
  mode: 'oidc',
  accounts: [],
  addRoutes: () => undefined,
  tokenFor: () => Promise.resolve(undefined),
  signOut: () => Promise.resolve(undefined),
};
