import { createHash } from 'node:crypto';
import { apiKeyName, apiKeyPrefix, keyRoles, userIdPrefixes } from '@ordermill/contracts/internal';
import { Authenticator, type Principal } from '@ordermill/http-kit';

/** Principals by the SHA-256 of their key, in lower-case hex. */
export type ApiKeys = ReadonlyMap<string, Principal>;

/**
 * Reads `name:role:sha256`, separated by commas or line ends. Keys may share a name, so that one can replace another without a pause. Reports every
 * error to `refuse`, without the entry: it may hold a key by mistake.
 */
export const readApiKeys = (value: string, refuse: (message: string) => void): ApiKeys => {
  const keys = new Map<string, Principal>();
  const entries = value.split(/[,\n]/).filter((entry) => entry.trim() !== '');
  for (const [index, entry] of entries.entries()) {
    const parts = entry.split(':').map((part) => part.trim());
    const [name = ''] = parts;
    const [, role = '', digest = ''] = parts.map((part) => part.toLowerCase());
    const nameFault = apiKeyName.safeParse(name).error?.issues[0]?.message;
    const which = `entry ${index + 1}`;
    if (parts.length !== 3) refuse(`${which} must be name:role:sha256, as \`ordermill keys new NAME ROLE\` prints it`);
    else if (nameFault) refuse(`the name in ${which} ${nameFault}`);
    else if (!keyRoles.some((known) => known === role)) refuse(`the role in ${which} must be one of ${keyRoles.join(', ')}`);
    else if (!/^[\da-f]{64}$/.test(digest))
      refuse(`${which} must end with the SHA-256 of the key in 64 hex digits, not with the key`);
    else if (keys.has(digest)) refuse(`${which} has the same key as an earlier entry`);
    else keys.set(digest, { userId: `${userIdPrefixes.key}${name}`, roles: [role] });
  }
  return keys;
};

/** Accepts API keys, and passes other credentials on. It looks up digests, so the time taken says nothing about a key. */
export class ApiKeyAuthenticator extends Authenticator {
  constructor(
    private readonly keys: ApiKeys,
    private readonly others: Authenticator,
  ) {
    super();
  }

  override authenticate(credential: string, onRefusal?: (reason: string) => void): Promise<Principal | undefined> {
    if (!credential.startsWith(apiKeyPrefix)) return this.others.authenticate(credential, onRefusal);
    const principal = this.keys.get(createHash('sha256').update(credential).digest('hex'));
    if (principal) return Promise.resolve(principal);
    return this.others.authenticate(credential, () => onRefusal?.('the key is not in API_KEYS'));
  }
}
