import { setTimeout as sleep } from 'node:timers/promises';
import { keyRoles, userIdPrefixes } from '@ordermill/contracts/internal';
import { pauseBefore } from '@ordermill/eventing/internal';
import { Authenticator, explainFailure, isSafeUrl, type Logger, type Principal } from '@ordermill/http-kit';
import { DomainError } from '@ordermill/kernel';
import {
  createRemoteJWKSet,
  customFetch,
  errors,
  type JWTPayload,
  jwtVerify,
  type JWTVerifyGetKey,
  type RemoteJWKSet,
} from 'jose';
import { z } from 'zod';

export interface OidcSettings {
  readonly issuer: string;
  readonly audience: string;
  /** The name of a claim, or a path such as `realm_access.roles`. */
  readonly rolesClaim: string;
  /** The role of the provider that becomes our role `admin`, or several separated by commas. */
  readonly adminRole: string;
  /** The same for our role `warehouse`. Without it, nobody who signs in gets that role. */
  readonly warehouseRole?: string;
}

// Asymmetric algorithms only: with a shared secret, or without a signature, anyone who can check a token could forge one.
const algorithms = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA', 'Ed25519'];

const clockTolerance = 5; // seconds

const isPlainText = (value: unknown): value is string => typeof value === 'string' && /^[^\p{Cc}\p{Cs}]{1,255}$/u.test(value);

const reservedPrefixes = Object.values(userIdPrefixes);

const isUserId = (value: unknown): value is string =>
  isPlainText(value) && !reservedPrefixes.some((prefix) => value.startsWith(prefix));

/** Accepts JSON web tokens that an OpenID provider signed for this audience. */
export class OidcAuthenticator extends Authenticator {
  private readonly keys: ProviderKeys;

  constructor(private readonly settings: OidcSettings) {
    super();
    this.keys = new ProviderKeys(settings.issuer);
  }

  override async authenticate(credential: string, onRefusal?: (reason: string) => void): Promise<Principal | undefined> {
    const claims = await this.verify(credential).catch((error: unknown) => {
      if (error instanceof DomainError) throw error;
      onRefusal?.(explainRefusal(error));
      return undefined;
    });
    if (!claims) return undefined;
    if (!isUserId(claims.sub)) {
      onRefusal?.(`the "sub" claim must have 1 to 255 printable characters, and not begin with ${reservedPrefixes.join(' or ')}`);
      return undefined;
    }
    const { rolesClaim, adminRole, warehouseRole } = this.settings;
    const { name, email } = claims;
    return {
      userId: claims.sub,
      roles: rolesIn(claims, rolesClaim, adminRole, warehouseRole),
      expiresAt: new Date(claims.exp * 1_000),
      ...(isPlainText(name) && { name }),
      ...(isPlainText(email) && isEmailVerified(claims) !== false && { email }),
    };
  }

  private async verify(credential: string): Promise<JWTPayload & { exp: number }> {
    const { issuer, audience } = this.settings;
    const expected = { issuer, audience, algorithms, clockTolerance, requiredClaims: ['sub', 'exp'] };
    return (await jwtVerify<{ exp: number }>(credential, this.keys.find, expected)).payload;
  }
}

const settingsByClaim: Readonly<Record<string, string>> = { aud: 'OIDC_AUDIENCE', iss: 'OIDC_ISSUER' };

/** Quotes only claims that the provider has signed. Other messages of jose can repeat text that the sender chose, so their code is used. */
const explainRefusal = (error: unknown): string => {
  if (error instanceof errors.JWTExpired) return 'the token has expired, according to its "exp" claim';
  if (error instanceof errors.JWTClaimValidationFailed) {
    const setting = settingsByClaim[error.claim];
    if (setting === undefined || error.reason === 'missing') return error.message;
    return `the "${error.claim}" claim is ${JSON.stringify(error.payload[error.claim])}, which does not match ${setting}`;
  }
  if (error instanceof errors.JWSInvalid) return 'the token is not a signed JWT';
  const code = error instanceof errors.JOSEError ? error.code : 'the key is not usable';
  return `the signature cannot be verified with the public keys of OIDC_ISSUER (${code})`;
};

/** Tries to fetch the provider's keys until that works or the process stops, and logs each failure. Never rejects. */
export const reachProvider = async (issuer: string, log: Logger, stopping: AbortSignal): Promise<void> => {
  const keys = new ProviderKeys(issuer);
  for (let attempt = 0; !stopping.aborted; attempt += 1) {
    try {
      await keys.load();
      return;
    } catch (error) {
      log.warn({ setting: 'OIDC_ISSUER', reason: explainFailure(error) }, 'waiting for the OpenID provider');
    }
    await sleep(pauseBefore(attempt, 1, { first: 2_000, longest: 60_000 }), undefined, { ref: false });
  }
};

type Claims = Readonly<Record<string, unknown>>;

/**
 * The roles in a claim, which is a string or a list of strings. Only those in `adminRole` become `admin`, and only those in `warehouseRole`
 * become `warehouse`. An admin never gets `warehouse` too, because that role cannot have orders of its own.
 */
export const rolesIn = (claims: Claims, path: string, adminRole: string, warehouseRole = ''): readonly string[] => {
  // An address that is not verified may belong to another user.
  if (path === 'email' && isEmailVerified(claims) !== true) return [];
  const roles = [claimAt(claims, path)].flat().filter((role) => typeof role === 'string');
  const makesAdmin = (role: string): boolean => isListed(role, path, adminRole);
  const makesWarehouse = (role: string): boolean => isListed(role, path, warehouseRole);
  const harmless = roles.filter((role) => !makesAdmin(role) && !makesWarehouse(role) && !keyRoles.some((ours) => ours === role));
  if (roles.some(makesAdmin)) return ['admin', ...harmless];
  return roles.some(makesWarehouse) ? ['warehouse', ...harmless] : harmless;
};

/** Undefined if the token does not say. Some providers, such as Amazon Cognito, can send the claim as a string. */
const isEmailVerified = ({ email_verified: claim }: Claims): boolean | undefined => {
  const value = typeof claim === 'string' ? claim.toLowerCase() : claim;
  if (value === true || value === 'true') return true;
  return value === false || value === 'false' ? false : undefined;
};

const isListed = (role: string, path: string, list: string): boolean => {
  if (role === '') return false;
  if (role === list) return true;
  // The commas in the name of an LDAP group, such as `cn=admins,dc=example`, separate no roles.
  if (/^\w+=[^,]*,\s*\w+=/.test(list)) return false;
  const comparable = path === 'email' ? toLowerAscii : (text: string): string => text;
  return list.split(/[,\n]/).some((entry) => comparable(entry.trim()) === comparable(role));
};

/** `toLowerCase` alone would turn the Kelvin sign into `k`, and so one address into another. */
const toLowerAscii = (text: string): string => text.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());

/** Looks for the whole name first, because a claim's name may be a URL with dots. */
const claimAt = (claims: Claims, path: string): unknown => {
  if (Object.hasOwn(claims, path)) return claims[path];
  let value: unknown = claims;
  for (const name of path.split('.')) value = isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
  return value;
};

const isObject = (value: unknown): value is Claims => typeof value === 'object' && value !== null;

/** Shortest time between two requests for unknown keys. */
const cooldownMs = 30_000;
/** Age at which keys are fetched again. */
const freshMs = 600_000;
const timeoutMs = 5_000;
const pauseAfterFailureMs = 1_000;

const discovery = z.object({ issuer: z.string(), jwks_uri: z.string().refine(isSafeUrl, 'must be https') });

/** The public keys of an OpenID provider. Known keys stay valid while the provider is unavailable. */
class ProviderKeys {
  private keys: Promise<RemoteJWKSet> | undefined;
  private fetchedAt = 0;
  private failure: { readonly at: number; readonly error: unknown } | undefined;

  constructor(private readonly issuer: string) {}

  /** Finds the key of a token. Rejects with `identity_provider_unavailable` when the key is unknown and cannot be fetched. */
  readonly find: JWTVerifyGetKey = async (header, token) => {
    try {
      const keys = await (this.keys ??= this.discover());
      if (keys.jwks() && Date.now() - this.fetchedAt > freshMs) this.refresh(keys);
      return await keys(header, token);
    } catch (error) {
      throw isProviderFailure(error) ? unavailable(error) : error;
    }
  };

  async load(): Promise<void> {
    const keys = await (this.keys ??= this.discover());
    await keys.reload();
  }

  private refresh(keys: RemoteJWKSet): void {
    this.fetchedAt = Date.now();
    keys.reload().catch(() => undefined); // the known keys are used until the next attempt
  }

  private async discover(): Promise<RemoteJWKSet> {
    try {
      const url = `${this.issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
      const response = await this.fetch(url, { signal: AbortSignal.timeout(timeoutMs) });
      const { issuer, jwks_uri: uri } = discovery.parse(await response.json());
      if (issuer !== this.issuer) throw new IssuerMismatch(this.issuer, issuer);
      this.fetchedAt = Date.now();
      return createRemoteJWKSet(new URL(uri), {
        cooldownDuration: cooldownMs,
        cacheMaxAge: Infinity,
        timeoutDuration: timeoutMs,
        [customFetch]: (keysUrl, init) => this.fetch(keysUrl, init),
      });
    } catch (error) {
      this.keys = undefined;
      throw error;
    }
  }

  /** After a failure, rejects with the same error for a second, so that requests do not all wait for the provider. */
  private async fetch(url: string, init: RequestInit): Promise<Response> {
    if (this.failure && Date.now() - this.failure.at < pauseAfterFailureMs) throw this.failure.error;
    try {
      const response = await fetch(url, init);
      if (!response.ok) throw new Error(`${url} answered ${response.status}`);
      this.failure = undefined;
      return response;
    } catch (error) {
      this.failure = { at: Date.now(), error };
      throw error;
    }
  }
}

const providerFailures: ReadonlySet<string> = new Set([errors.JOSEError.code, errors.JWKSTimeout.code, errors.JWKSInvalid.code]);

/** Every other error of jose means that the token is not valid. A DomainError names its cause already. */
const isProviderFailure = (error: unknown): boolean =>
  error instanceof errors.JOSEError ? providerFailures.has(error.code) : !(error instanceof DomainError);

const unavailable = (cause: unknown): DomainError =>
  new DomainError(
    'unavailable',
    'identity_provider_unavailable',
    'The token cannot be checked now, because the OpenID provider does not answer. Try again in a moment.',
    { cause },
  );

/** The provider answers, but under another name than OIDC_ISSUER. */
export class IssuerMismatch extends DomainError {
  constructor(configured: string, actual: string) {
    super(
      'unavailable',
      'identity_provider_unavailable',
      `OIDC_ISSUER is "${configured}", but the issuer of the OpenID provider is "${actual.slice(0, 255)}". They must match exactly, a final slash too.`,
    );
  }
}
