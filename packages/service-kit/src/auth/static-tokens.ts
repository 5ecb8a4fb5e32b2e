import { createHash, timingSafeEqual } from 'node:crypto';
import { Authenticator, type Principal } from '@ordermill/http-kit';

/** A fixed token for development. */
export interface StaticToken {
  readonly token: string;
  readonly principal: Principal;
}

const expected = 'must be token=user or token=user:role, several separated by commas';

/** Reads `token=user` or `token=user:role`, separated by commas. A token may end in `=`, as Base64 does. Reports every error to `refuse`. */
export const readStaticTokens = (value: string | undefined, refuse: (message: string) => void): readonly StaticToken[] => {
  const tokens = new Map<string, StaticToken>();
  if (value === undefined) refuse(expected);
  for (const [index, entry] of (value?.split(',') ?? []).entries()) {
    const [, token, userId, role] = /^([^\s,]+)=([^\s,=:]+)(?::([^\s,=:]+))?$/.exec(entry.trim()) ?? [];
    if (!token || !userId) refuse(`${expected}; entry ${index + 1} is not`);
    else if (userId.length > 255) refuse(`must have user ids of at most 255 characters; check entry ${index + 1}`);
    else if (tokens.has(token)) refuse('must not name a token twice');
    else tokens.set(token, { token, principal: { userId, roles: role ? [role] : [] } });
  }
  return [...tokens.values()];
};

/** Compares digests, and always all of them, so that the time taken does not depend on the token. */
export class StaticAuthenticator extends Authenticator {
  private readonly known: readonly { readonly digest: Buffer; readonly principal: Principal }[];

  constructor(tokens: readonly StaticToken[]) {
    super();
    this.known = tokens.map(({ token, principal }) => ({ digest: digest(token), principal }));
  }

  override authenticate(credential: string): Promise<Principal | undefined> {
    const presented = digest(credential);
    const match = this.known.find(({ digest: known }) => timingSafeEqual(known, presented));
    return Promise.resolve(match?.principal);
  }
}

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
