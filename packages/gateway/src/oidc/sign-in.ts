import { DomainError } from '@ordermill/kernel';
import type { AppMiddleware, Logger } from '@ordermill/service-kit';
import { type Authenticator, IssuerMismatch } from '@ordermill/service-kit/internal';
import * as client from 'openid-client';
import type { GatewayDatabase } from '../database.js';
import { digestOf, newSecret, SecretCookie } from '../sessions/secrets.js';
import type { Sessions } from '../sessions/sessions.js';
import type { BeginSession, SignInMethod } from '../sessions/sign-in.js';
import type { AccessSettings } from '../settings.js';
import { GrantUsedUp, ProviderRefusal } from './failures.js';
import { type Checks, Provider } from './provider.js';
import { audiencesOf, readUser, TokenRefresher } from './tokens.js';

interface OpenIdSignInOptions {
  readonly issuer: string;
  /** Services accept the provider's tokens for this audience. */
  readonly audience: string;
  readonly clientId: string;
  readonly publicUrl: string;
  readonly settings: AccessSettings;
  readonly authenticator: Authenticator;
  readonly database: GatewayDatabase;
  readonly sessions: Sessions;
  readonly begin: BeginSession;
  readonly log: Logger;
}

/** Signs in at an OpenID provider: authorization code with PKCE, state and nonce. */
export const openIdSignIn = (options: OpenIdSignInOptions): SignInMethod => {
  const { issuer, audience, clientId, publicUrl, settings, authenticator, database, sessions, begin, log } = options;
  const provider = new Provider({
    issuer,
    clientId,
    clientSecret: settings.OIDC_CLIENT_SECRET,
    scope: settings.OIDC_SCOPE,
    parameters: settings.OIDC_AUTHORIZATION_PARAMS,
    callbackUrl: `${publicUrl}/auth/callback`,
  });
  const userOf = readUser(authenticator, settings.OIDC_PASSED_TOKEN);
  const revoke = async (refreshToken: string): Promise<void> => {
    if (!revokesTokens(issuer, settings)) return;
    await provider
      .revoke(refreshToken)
      .catch((err: unknown) => log.warn({ err }, 'the refresh token of an ended session could not be revoked'));
  };
  const refresher = new TokenRefresher({
    sessions,
    refresh: async (refreshToken, session) => {
      try {
        return await userOf(await provider.refresh(refreshToken), session);
      } catch (err) {
        log.warn({ err }, 'the token of a session could not be refreshed');
        throw err;
      }
    },
    revoke,
  });
  const attempts = new SignInAttempts(database);
  const browserCookie = new SecretCookie('ordermill-sign-in', {
    https: publicUrl.startsWith('https:'),
    maxAgeMs: maxSignInMs,
  });

  // Learning how to send the secret can use up the code of a sign-in, which then begins again. Each process allows that only once,
  // because a wrong secret would otherwise send the browser in circles.
  let mayRestart = true;

  /** If the provider or the database fails, redirects to a page of the portal that shows the problem. */
  const redirectOnFailure = async (ctx: Context, returnTo: string | undefined, work: () => Promise<void>): Promise<void> => {
    try {
      await work();
    } catch (err) {
      if (err instanceof GrantUsedUp && mayRestart) {
        mayRestart = false;
        log.info({ reason: err.message }, 'a sign-in begins again');
        ctx.redirect(`/auth/sign-in?returnTo=${encodeURIComponent(returnTo ?? '/')}`);
        return;
      }
      const isUnavailable = err instanceof DomainError && err.kind === 'unavailable';
      if (!isUnavailable && !(err instanceof ProviderRefusal)) throw err;
      const problem = isUnavailable ? 'unavailable' : 'refused';
      log.warn({ err, problem }, 'a sign-in failed');
      ctx.redirect(problemPage(err instanceof IssuerMismatch ? 'issuer' : problem, returnTo));
    }
  };

  return {
    mode: 'oidc',
    accounts: [],
    addRoutes: (router) => {
      router.get('/sign-in', (ctx) => {
        const returnTo = localPath(ctx.query['returnTo']);
        return redirectOnFailure(ctx, returnTo, async () => {
          const browser = browserCookie.read(ctx) ?? newSecret();
          const checks = {
            state: client.randomState(),
            nonce: client.randomNonce(),
            codeVerifier: client.randomPKCECodeVerifier(),
          };
          const url = await provider.authorizationUrl(checks);
          await attempts.add(browser, { ...checks, returnTo });
          browserCookie.set(ctx, browser);
          ctx.redirect(url.href);
        });
      });

      router.get('/callback', (ctx) =>
        redirectOnFailure(ctx, undefined, async () => {
          const browser = browserCookie.read(ctx);
          const { state } = ctx.query;
          const attempt = browser !== undefined && typeof state === 'string' ? await attempts.take(browser, state) : undefined;
          if (!attempt) {
            const reason =
              browser === undefined
                ? 'the browser sent no cookie: it was too late, or began at another address than PUBLIC_URL'
                : 'its state is unknown, used or expired';
            // Not a warning, because anybody can send such a request.
            log.info({ reason, problem: 'expired' }, 'a sign-in failed');
            return ctx.redirect(problemPage('expired'));
          }
          await redirectOnFailure(ctx, attempt.returnTo, async () => {
            await begin(ctx, await userOf(await provider.exchangeCode(ctx.querystring, attempt)));
            ctx.redirect(attempt.returnTo);
          });
        }),
      );
    },
    tokenFor: (id, session) => refresher.tokenFor(id, session),
    signOut: async (tokens) => {
      if (tokens.refresh) await revoke(tokens.refresh);
      if (!tokens.id) return undefined;
      // The URL stays in the browser's history, so it must not contain a token that services accept.
      // A separately deployed service may accept any audience of the token that the gateway passes to it.
      const accepted = new Set([audience, ...audiencesOf(tokens.passed)]);
      const isAccepted = audiencesOf(tokens.id).some((each) => accepted.has(each));
      return provider.endSessionUrl(isAccepted ? undefined : tokens.id);
    },
  };
};

/** Google revokes a user's whole grant with one token, which would end their sessions on other devices too. */
export const revokesTokens = (
  issuer: string,
  { OIDC_REVOKE_TOKENS: chosen }: Pick<AccessSettings, 'OIDC_REVOKE_TOKENS'>,
): boolean => (chosen === undefined ? new URL(issuer).hostname !== 'accounts.google.com' : chosen === 'true');

type Context = Parameters<AppMiddleware>[0];

const problemPage = (problem: 'expired' | 'refused' | 'unavailable' | 'issuer', returnTo?: string): string =>
  `/sign-in?${new URLSearchParams({ problem, ...(returnTo === undefined ? {} : { returnTo }) }).toString()}`;

const base = 'http://local.invalid';

/** Returns the value if it is a path of this site, or else `/`. */
export const localPath = (value: unknown): string => {
  if (typeof value !== 'string' || !value.startsWith('/') || !URL.canParse(value, base)) return '/';
  const { origin, pathname, search, hash } = new URL(value, base);
  // Browsers read //host and /\host as another site.
  return origin === base && !/^\/[/\\]/.test(pathname) ? pathname + search + hash : '/';
};

const maxSignInMs = 600_000;

interface SignInAttempt extends Checks {
  readonly returnTo: string;
}

/** Unfinished sign-ins. Only the browser that began one can finish it, once, within `maxSignInMs`. */
class SignInAttempts {
  constructor(private readonly database: GatewayDatabase) {}

  async add(browser: string, { state, nonce, codeVerifier, returnTo }: SignInAttempt): Promise<void> {
    await this.database.query({
      text: `insert into sign_ins (state_digest, browser_digest, nonce, code_verifier, return_to, expires_at)
             values ($1, $2, $3, $4, $5, now() + $6 * interval '1 ms')`,
      values: [digestOf(state), digestOf(browser), nonce, codeVerifier, returnTo, maxSignInMs],
    });
  }

  async take(browser: string, state: string): Promise<SignInAttempt | undefined> {
    const [row] = await this.database.query<{ nonce: string; code_verifier: string; return_to: string }>({
      text: `delete from sign_ins where state_digest = $1 and browser_digest = $2 and expires_at > now()
             returning nonce, code_verifier, return_to`,
      values: [digestOf(state), digestOf(browser)],
    });
    return row && { state, nonce: row.nonce, codeVerifier: row.code_verifier, returnTo: row.return_to };
  }
}
