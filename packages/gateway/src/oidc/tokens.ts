import { setTimeout as sleep } from 'node:timers/promises';
import { DomainError } from '@ordermill/kernel';
import type { Authenticator } from '@ordermill/service-kit/internal';
import { type Session, type Sessions, type SignedInUser, staffRoleOf } from '../sessions/sessions.js';
import { ProviderRefusal } from './failures.js';
import type { TokenResponse } from './provider.js';

const maxNameLength = 200;

/** Reads the user from a token response. The id and the role are those that services read from the token that they get. */
export const readUser =
  (authenticator: Authenticator, passed: 'access_token' | 'id_token') =>
  async (response: TokenResponse, previous?: SignedInUser): Promise<SignedInUser> => {
    const token = response[passed];
    let reason = 'the provider sent none';
    const onRefusal = (given: string): void => {
      reason = given;
    };
    const principal = token === undefined ? undefined : await authenticator.authenticate(token, onRefusal);
    if (token === undefined || !principal)
      throw new ProviderRefusal(`services cannot use the ${passed}, which OIDC_PASSED_TOKEN selects: ${reason}`);
    const { userId, roles } = principal;
    if (previous && previous.userId !== userId) throw new ProviderRefusal('the refreshed token belongs to another user');
    return {
      userId,
      name: nameIn(response.claims()) ?? previous?.name ?? userId,
      role: staffRoleOf(roles),
      tokens: {
        passed: token,
        refresh: response.refresh_token ?? previous?.tokens?.refresh ?? null,
        id: response.id_token ?? previous?.tokens?.id ?? null,
      },
      expiresAt: principal.expiresAt ?? null,
    };
  };

const nameIn = (claims: Readonly<Record<string, unknown>> = {}): string | undefined =>
  [claims['name'], claims['preferred_username'], claims['email']]
    .find((value): value is string => typeof value === 'string' && value !== '')
    ?.slice(0, maxNameLength);

/** Only reads the claim, because the tokens of a session were verified when they arrived. */
export const audiencesOf = (token: string): readonly string[] => {
  const [, payload = ''] = token.split('.');
  const { aud } = JSON.parse(Buffer.from(payload, 'base64url').toString()) as { readonly aud: string | readonly string[] };
  return [aud].flat();
};

// A token is refreshed this long before it expires. One gateway claims the refresh, for at most `claimMs`.
const aheadMs = 30_000;
const claimMs = 10_000;
const retryMs = 100;

interface TokenRefresherOptions {
  readonly sessions: Pick<Sessions, 'find' | 'claimRefresh' | 'replaceTokens' | 'releaseRefresh' | 'end'>;
  /** Rejects with ProviderRefusal, or with a DomainError `unavailable`. */
  readonly refresh: (refreshToken: string, session: Session) => Promise<SignedInUser>;
  /** Never rejects. */
  readonly revoke: (refreshToken: string) => Promise<void>;
}

/** Keeps the tokens of sessions valid. When many requests, on any gateway, find a token expired, one of them refreshes it. */
export class TokenRefresher {
  private readonly refreshing = new Map<string, Promise<string | undefined>>();

  constructor(private readonly options: TokenRefresherOptions) {}

  /** Returns the token for services, or undefined if the session has ended. */
  async tokenFor(id: string, session: Session): Promise<string | undefined> {
    const { tokens } = session;
    if (!tokens) return undefined;
    const leftMs = leftOf(session);
    if (leftMs > aheadMs) return tokens.passed;
    if (tokens.refresh === null) return leftMs > 0 ? tokens.passed : this.end(id);
    const running = this.refreshing.get(id) ?? this.refreshOnce(id, session).finally(() => this.refreshing.delete(id));
    this.refreshing.set(id, running);
    return running;
  }

  /** Refreshes the token, or waits until another gateway has done it. */
  private async refreshOnce(id: string, session: Session): Promise<string | undefined> {
    const { sessions } = this.options;
    const deadline = Date.now() + 2 * claimMs;
    for (let current: Session | undefined = session; ; current = await sessions.find(id)) {
      if (!current?.tokens) return undefined;
      if (current.version !== session.version) return current.tokens.passed;
      if (await sessions.claimRefresh(id, current.version, claimMs)) return this.refresh(id, current, current.tokens);
      if (leftOf(current) > 0) return current.tokens.passed;
      if (Date.now() > deadline) throw notRefreshed();
      await sleep(retryMs);
    }
  }

  private async refresh(
    id: string,
    session: Session,
    { passed, refresh }: NonNullable<Session['tokens']>,
  ): Promise<string | undefined> {
    const { sessions, revoke } = this.options;
    try {
      const user = await this.options.refresh(refresh ?? '', session);
      if (await sessions.replaceTokens(id, user)) return user.tokens?.passed;
      // The user has signed out in the meantime. That revoked only the previous refresh token.
      if (user.tokens?.refresh) await revoke(user.tokens.refresh);
      return undefined;
    } catch (error) {
      if (error instanceof ProviderRefusal) return this.end(id);
      await sessions.releaseRefresh(id);
      if (leftOf(session) > 0) return passed;
      throw error;
    }
  }

  private async end(id: string): Promise<undefined> {
    await this.options.sessions.end(id);
    return undefined;
  }
}

const leftOf = ({ expiresAt }: Session): number => (expiresAt ? expiresAt.getTime() - Date.now() : Infinity);

const notRefreshed = (): DomainError =>
  new DomainError('unavailable', 'identity_provider_unavailable', 'The session cannot be renewed now. Try again in a moment.');
