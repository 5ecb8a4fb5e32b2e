import type { ServerResponse } from 'node:http';
import type { GatewayDatabase } from '../database.js';
import { decrypt, digestOf, encrypt, newSecret } from './secrets.js';

/** The tokens of an OpenID provider. Services get `passed`. */
export interface Tokens {
  readonly passed: string;
  readonly refresh: string | null;
  readonly id: string | null;
}

/** The roles that the portal has pages for. */
export type StaffRole = 'admin' | 'warehouse';

/** Null for a customer. */
export const staffRoleOf = (roles: readonly string[]): StaffRole | null =>
  (['admin', 'warehouse'] as const).find((role) => roles.includes(role)) ?? null;

export interface SignedInUser {
  readonly userId: string;
  readonly name: string;
  readonly role: StaffRole | null;
  /** Null with static tokens. */
  readonly tokens: Tokens | null;
  /** When `tokens.passed` expires. */
  readonly expiresAt: Date | null;
}

export interface Session extends SignedInUser {
  /** Increases when the tokens are replaced. */
  readonly version: number;
}

interface Row {
  readonly user_id: string;
  readonly name: string;
  readonly role: StaffRole | null;
  readonly tokens: Buffer | null;
  readonly tokens_version: number;
  readonly tokens_expire_at: Date | null;
}

// A request updates `used_at` only if it is older than the idle time divided by this number.
const idleTimeParts = 20;

const isValid = `created_at > now() - $2 * interval '1 ms' and used_at > now() - $3 * interval '1 ms'`;

/**
 * Sessions in the database, shared by all gateways. The id of a session is a secret that only its browser keeps: the database has its
 * digest, and the tokens are encrypted with it.
 */
export class Sessions {
  constructor(
    private readonly database: GatewayDatabase,
    private readonly limits: { readonly idleMs: number; readonly lifetimeMs: number },
  ) {}

  /** Returns the id of the new session. */
  async begin({ userId, name, role, tokens, expiresAt }: SignedInUser): Promise<string> {
    const id = newSecret();
    await this.database.query({
      text: `insert into sessions (id_digest, user_id, name, role, tokens, tokens_expire_at, created_at, used_at)
             values ($1, $2, $3, $4, $5, $6, now(), now())`,
      values: [digestOf(id), userId, name, role, encryptTokens(id, tokens), expiresAt],
    });
    return id;
  }

  async find(id: string): Promise<Session | undefined> {
    const { lifetimeMs, idleMs } = this.limits;
    const [row] = await this.database.query<Row & { readonly untouched: boolean }>({
      name: 'find-session',
      text: `select user_id, name, role, tokens, tokens_version, tokens_expire_at,
                    used_at < now() - $3 / ${idleTimeParts} * interval '1 ms' as untouched
             from sessions where id_digest = $1 and ${isValid}`,
      values: [digestOf(id), lifetimeMs, idleMs],
    });
    if (!row) return undefined;
    if (row.untouched)
      await this.database.query({ text: 'update sessions set used_at = now() where id_digest = $1', values: [digestOf(id)] });
    return {
      userId: row.user_id,
      name: row.name,
      role: row.role,
      tokens: decryptTokens(id, row.tokens),
      expiresAt: row.tokens_expire_at,
      version: row.tokens_version,
    };
  }

  /** Returns the ids of the sessions that are still valid. Does not count as use of the sessions. */
  async findValid(ids: readonly string[]): Promise<ReadonlySet<string>> {
    const { lifetimeMs, idleMs } = this.limits;
    const rows = await this.database.query<{ readonly digest: string }>({
      text: `select encode(id_digest, 'hex') as digest from sessions where id_digest = any($1) and ${isValid}`,
      values: [ids.map(digestOf), lifetimeMs, idleMs],
    });
    const digests = new Set(rows.map(({ digest }) => digest));
    return new Set(ids.filter((id) => digests.has(digestOf(id).toString('hex'))));
  }

  /** Deletes the session and returns its latest tokens. */
  async end(id: string): Promise<Tokens | undefined> {
    const [row] = await this.database.query<Pick<Row, 'tokens'>>({
      text: 'delete from sessions where id_digest = $1 returning tokens',
      values: [digestOf(id)],
    });
    return decryptTokens(id, row?.tokens ?? null) ?? undefined;
  }

  /** Reserves the refresh of these tokens for `ms`. Returns false if another request has it, or if the tokens were replaced. */
  async claimRefresh(id: string, version: number, ms: number): Promise<boolean> {
    const rows = await this.database.query({
      text: `update sessions set refreshing_until = now() + $3 * interval '1 ms'
             where id_digest = $1 and tokens_version = $2 and (refreshing_until is null or refreshing_until < now())
             returning 1`,
      values: [digestOf(id), version, ms],
    });
    return rows.length > 0;
  }

  async releaseRefresh(id: string): Promise<void> {
    await this.database.query({
      text: 'update sessions set refreshing_until = null where id_digest = $1',
      values: [digestOf(id)],
    });
  }

  /** Stores refreshed tokens. Returns false if the session has ended. */
  async replaceTokens(id: string, { name, role, tokens, expiresAt }: SignedInUser): Promise<boolean> {
    const rows = await this.database.query({
      text: `update sessions set name = $2, role = $3, tokens = $4, tokens_expire_at = $5,
                    tokens_version = tokens_version + 1, refreshing_until = null
             where id_digest = $1 returning 1`,
      values: [digestOf(id), name, role, encryptTokens(id, tokens), expiresAt],
    });
    return rows.length > 0;
  }

  /** Deletes expired sessions, and attempts to sign in that were not finished in time. */
  async deleteExpired(): Promise<void> {
    const { lifetimeMs, idleMs } = this.limits;
    await this.database.query({
      text: `delete from sessions where not (${isValid.replaceAll('$2', '$1').replaceAll('$3', '$2')})`,
      values: [lifetimeMs, idleMs],
    });
    await this.database.query({ text: 'delete from sign_ins where expires_at < now()' });
  }
}

const encryptTokens = (id: string, tokens: Tokens | null): Buffer | null => tokens && encrypt(id, JSON.stringify(tokens));

const decryptTokens = (id: string, tokens: Buffer | null): Tokens | null => tokens && (JSON.parse(decrypt(id, tokens)) as Tokens);

/** Ends event streams when the session that opened them ends. */
export class SessionStreams {
  /** Session ids by open response. Not only event streams, because the Content-Type is not known when a response is added. */
  private readonly responses = new Map<ServerResponse, string>();

  constructor(private readonly sessions: Sessions) {}

  add(response: ServerResponse, sessionId: string): void {
    if (response.destroyed) return;
    this.responses.set(response, sessionId);
    response.once('close', () => this.responses.delete(response));
  }

  /** Ends the streams of sessions that have ended, on this gateway or another. Rejects when the database is unavailable. */
  async endWithSessions(): Promise<void> {
    const streams = [...this.responses].filter(([response]) => isEventStream(response));
    if (streams.length === 0) return;
    const valid = await this.sessions.findValid(streams.map(([, id]) => id));
    for (const [response, id] of streams) if (!valid.has(id)) response.end();
  }
}

const isEventStream = (response: ServerResponse): boolean =>
  String(response.getHeader('Content-Type')).startsWith('text/event-stream');
