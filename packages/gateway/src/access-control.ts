import { DomainError } from '@ordermill/kernel';
import { type AppMiddleware, type Environment, readEnvironment, shopSettings } from '@ordermill/service-kit';
import {
  authSettings,
  clientHeader,
  createAuthenticator,
  createClientSigner,
  preventDnsRebinding,
  readShopSettings,
  warnAboutShopSettings,
} from '@ordermill/service-kit/internal';
import { findClient } from './client.js';
import { GatewayDatabase, type GatewayDatabaseOptions } from './database.js';
import { openIdSignIn } from './oidc/sign-in.js';
import { RateLimits } from './rate-limits.js';
import { authRoutes } from './sessions/routes.js';
import { SecretCookie } from './sessions/secrets.js';
import { Sessions, SessionStreams } from './sessions/sessions.js';
import { describeShop } from './sessions/shop.js';
import { beginSession, type SignInMethod, staticSignIn, withoutSignIn } from './sessions/sign-in.js';
import { identifyUser } from './sessions/user.js';
import { accessSettings } from './settings.js';

/** Protects the routes of the gateway that are not public. */
export interface AccessControl {
  /** Whether clients reach the gateway over HTTPS only. */
  readonly https: boolean;
  /** Whether the gateway serves `/metrics`. */
  readonly metrics: boolean;
  readonly middleware: readonly AppMiddleware[];
  readonly checks: Readonly<Record<string, () => Promise<string>>>;
  /** Rejects with the server's reason unless sessions can be written. */
  readonly checkDatabase?: () => Promise<unknown>;
}

export interface AccessControlOptions extends GatewayDatabaseOptions {
  readonly env: Environment;
}

export interface RunningAccessControl extends AccessControl {
  /** Resolves when the database of sessions is open. Rejects if waiting cannot open it. */
  readonly connected: Promise<void>;
  close(): Promise<void>;
}

const deleteExpiredMs = 60_000;
const endStreamsMs = 1_000;

/** Creates rate limits, sessions and sign-in from the environment. */
export const createAccessControl = (options: AccessControlOptions): RunningAccessControl => {
  const { env, log } = options;
  const settings = readEnvironment(env, accessSettings);
  const auth = readEnvironment(env, authSettings);
  const shop = readShopSettings(env);
  warnAboutShopSettings(shop, log);
  const { PUBLIC_URL: publicUrl, SESSION_IDLE_MS: idleMs, SESSION_LIFETIME_MS: lifetimeMs } = settings;
  const https = publicUrl?.startsWith('https:') ?? false;

  const database = new GatewayDatabase(options);
  const limits = settings.RATE_LIMIT_PER_MINUTE > 0 ? new RateLimits(settings, database, log) : undefined;
  const authenticator = createAuthenticator(auth);
  const sessions = new Sessions(database, { idleMs, lifetimeMs });
  const streams = new SessionStreams(sessions);
  const cookie = new SecretCookie('ordermill', { https, maxAgeMs: lifetimeMs });
  const begin = beginSession(sessions, cookie);

  const signInMethod = (): SignInMethod => {
    if (auth.mode === 'static') return staticSignIn(auth, begin);
    const { OIDC_CLIENT_ID: clientId } = settings;
    if (clientId === undefined || publicUrl === undefined) return withoutSignIn;
    const { issuer, audience } = auth;
    return openIdSignIn({ issuer, audience, clientId, publicUrl, settings, authenticator, database, sessions, begin, log });
  };
  const signIn = signInMethod();
  const identify = identifyUser({ authenticator, sessions, cookie, signIn, publicUrl });
  const shopFor = describeShop(shop, readEnvironment(env, shopSettings).PORTAL_LINKS ?? [], authenticator);

  const signClient = createClientSigner(env);
  const admitClient: AppMiddleware = async (ctx, next) => {
    const client = findClient(ctx.req, settings.TRUST_PROXY, https);
    ctx.req.headers[clientHeader] = signClient(client);
    await limits?.countAddress(ctx, client.ip);
    await next();
  };

  /** Limits requests by user, and gives services a bearer token in place of the session cookie. */
  const authorize: AppMiddleware = async (ctx, next) => {
    // Services check bearer tokens themselves, so the gateway reads them only to limit users.
    const user = limits || ctx.get('Authorization') === '' ? await identify(ctx) : undefined;
    if (user) await limits?.countUser(ctx, user.id);
    if (user?.session) {
      ctx.req.headers.authorization = `Bearer ${user.session.token}`;
      streams.add(ctx.res, user.session.id);
    }
    await next();
  };

  const stopCleanup = [
    repeat(
      deleteExpiredMs,
      () => sessions.deleteExpired(),
      (err) => log.warn({ err }, 'expired sessions cannot be deleted now'),
    ),
    repeat(
      endStreamsMs,
      () => streams.endWithSessions(),
      (err) => log.debug({ err }, 'event streams stay open while sessions cannot be read'),
    ),
  ];
  return {
    https,
    metrics: settings.NODE_ENV !== 'production',
    middleware: [
      ...preventDnsRebinding(env),
      admitClient,
      authRoutes({ sessions, cookie, signIn, identify, publicUrl, shopFor }),
      authorize,
    ],
    checks: {
      sessions: () =>
        database.query({ text: 'select 1' }).then(
          () => 'ok',
          (error: unknown) => (error instanceof DomainError ? 'no database' : 'unreachable'),
        ),
    },
    checkDatabase: () => database.query({ text: 'delete from sessions where false' }),
    connected: database.connected,
    close: async () => {
      await Promise.all(stopCleanup.map((stop) => stop()));
      await database.close();
    },
  };
};

/** Runs `work` every `ms` milliseconds, one run at a time. The returned function stops this and waits for the last run. */
const repeat = (ms: number, work: () => Promise<void>, onError: (error: unknown) => void): (() => Promise<void>) => {
  let running: Promise<void> | undefined;
  const timer = setInterval(() => {
    running ??= work()
      .catch(onError)
      .finally(() => (running = undefined));
  }, ms).unref();
  return async () => {
    clearInterval(timer);
    await running;
  };
};
