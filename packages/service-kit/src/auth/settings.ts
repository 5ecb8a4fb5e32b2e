import { type Authenticator, isLoopback, isSafeUrl } from '@ordermill/http-kit';
import type { Logger } from 'pino';
import { z } from 'zod';
import { listenSettings } from '../config/settings.js';
import { ApiKeyAuthenticator, type ApiKeys, readApiKeys } from './api-keys.js';
import { OidcAuthenticator, type OidcSettings, reachProvider } from './oidc.js';
import { readStaticTokens, StaticAuthenticator, type StaticToken } from './static-tokens.js';

export interface StaticAuth {
  readonly mode: 'static';
  readonly tokens: readonly StaticToken[];
}

export interface OidcAuth extends OidcSettings {
  readonly mode: 'oidc';
}

export type AuthSettings = (StaticAuth | OidcAuth) & { readonly apiKeys?: ApiKeys };

export const createAuthenticator = (settings: AuthSettings): Authenticator => {
  const ofUsers = settings.mode === 'static' ? new StaticAuthenticator(settings.tokens) : new OidcAuthenticator(settings);
  return settings.apiKeys ? new ApiKeyAuthenticator(settings.apiKeys, ofUsers) : ofUsers;
};

const variables = z.object({
  NODE_ENV: z.string().optional(),
  HOST: listenSettings.shape.HOST,
  PUBLIC_URL: z.string().optional(),
  ALLOW_STATIC_AUTH: z.enum(['true', 'false'], 'must be true or false').default('false'),
  AUTH_MODE: z.enum(['static', 'oidc'], 'must be static, for development, or oidc').default('static'),
  AUTH_STATIC_TOKENS: z.string().optional(),
  API_KEYS: z.string().optional(),
  OIDC_ISSUER: z.string().default(''),
  OIDC_AUDIENCE: z.string().default(''),
  OIDC_ROLES_CLAIM: z.string().max(255, 'must have at most 255 characters').default('roles'),
  OIDC_ADMIN_ROLE: z.string().max(10_000, 'must have at most 10,000 characters').default('admin'),
  OIDC_WAREHOUSE_ROLE: z.string().max(10_000, 'must have at most 10,000 characters').optional(),
});

type Variables = z.output<typeof variables>;
type Refuse = (name: keyof Variables, message: string) => void;

export const authSettings = variables.transform((values, context): AuthSettings => {
  const refuse: Refuse = (name, message) => context.addIssue({ code: 'custom', path: [name], message });
  // Production allows only oidc, so a wrong AUTH_MODE is reported together with any missing OIDC settings.
  const mode = values.NODE_ENV === 'production' ? 'oidc' : values.AUTH_MODE;
  if (mode !== values.AUTH_MODE)
    refuse('AUTH_MODE', 'must not be static, which is for development, while NODE_ENV is production: set it to oidc');
  const ofUsers = mode === 'static' ? staticAuth(values, refuse) : oidcAuth(values, refuse);
  if (values.API_KEYS === undefined) return ofUsers;
  return { ...ofUsers, apiKeys: readApiKeys(values.API_KEYS, (message) => refuse('API_KEYS', message)) };
});

/** An invalid URL counts as local: the gateway refuses it, and a host application may use the name for something else. */
const isLocalUrl = (url: string): boolean => {
  const hostname = URL.parse(url)?.hostname;
  return !hostname || isLoopback(hostname) || hostname.endsWith('.localhost');
};

const staticAuth = ({ HOST, PUBLIC_URL, ALLOW_STATIC_AUTH, AUTH_STATIC_TOKENS }: Variables, refuse: Refuse): StaticAuth => {
  const refuseUnlessAllowed = (reason: string, remedy: string): void => {
    if (ALLOW_STATIC_AUTH === 'true') return;
    refuse(
      'AUTH_MODE',
      `must not be static, which is for development, while ${reason}, where other machines can connect: set ${remedy}, or ALLOW_STATIC_AUTH=true in a network that you trust`,
    );
  };
  if (!isLoopback(HOST)) refuseUnlessAllowed(`HOST is ${HOST}`, 'HOST=127.0.0.1');
  if (PUBLIC_URL && !isLocalUrl(PUBLIC_URL))
    refuseUnlessAllowed(`PUBLIC_URL names ${new URL(PUBLIC_URL).hostname}`, 'AUTH_MODE=oidc');
  return { mode: 'static', tokens: readStaticTokens(AUTH_STATIC_TOKENS, (message) => refuse('AUTH_STATIC_TOKENS', message)) };
};

const oidcAuth = (values: Variables, refuse: Refuse): OidcAuth => {
  const { OIDC_ISSUER: issuer, OIDC_AUDIENCE: audience, OIDC_ROLES_CLAIM: rolesClaim, OIDC_ADMIN_ROLE: adminRole } = values;
  if (!isSafeUrl(issuer) || /[?#]/.test(issuer))
    refuse(
      'OIDC_ISSUER',
      'must be the issuer of an OpenID provider, such as https://accounts.google.com; http is for loopback only',
    );
  if (audience === '') refuse('OIDC_AUDIENCE', 'must be the audience (claim "aud") of your tokens');
  const { OIDC_WAREHOUSE_ROLE: warehouseRole } = values;
  return { mode: 'oidc', issuer, audience, rolesClaim, adminRole, ...(warehouseRole !== undefined && { warehouseRole }) };
};

export const warnAboutStaticTokens = ({ mode }: AuthSettings, log: Logger): void => {
  if (mode === 'static') log.warn('AUTH_MODE is static: anyone who knows a development token can sign in; never expose this');
};

/** Logs why the OpenID provider cannot be used, until it can. The start does not wait, because API keys and events need no provider. */
export const warnAboutProvider = (settings: AuthSettings, log: Logger, stopping: AbortSignal): void => {
  if (settings.mode === 'oidc') void reachProvider(settings.issuer, log, stopping);
};
