import { createHash } from 'node:crypto';
import type { RouterContext } from '@koa/router';
import { HttpProblem, type Logger } from '@ordermill/service-kit';
import ipaddr from 'ipaddr.js';
import { RateLimiterMemory, RateLimiterPostgres, RateLimiterRes } from 'rate-limiter-flexible';
import type { GatewayDatabase } from './database.js';
import type { AccessSettings } from './settings.js';

const windowSeconds = 60;

type Settings = Pick<AccessSettings, 'RATE_LIMIT_PER_MINUTE' | 'RATE_LIMIT_STORE'>;
type Context = Pick<RouterContext, 'req' | 'res'>;

/** Each method counts one request, adds the RateLimit headers to the response, and throws `rate_limited` above the limit. */
export class RateLimits {
  private readonly count: Counter;

  constructor(
    private readonly settings: Settings,
    database: GatewayDatabase,
    log: Logger,
  ) {
    const { RATE_LIMIT_PER_MINUTE: limit, RATE_LIMIT_STORE: store } = settings;
    this.count = store === 'postgres' ? sharedCounter(limit, database, log) : memoryCounter(limit);
  }

  countAddress(ctx: Context, ip: string): Promise<void> {
    return this.limit(ctx, 'address', networkOf(ip));
  }

  countUser(ctx: Context, userId: string): Promise<void> {
    return this.limit(ctx, 'user', userId);
  }

  private async limit({ res }: Context, policy: 'user' | 'address', key: string): Promise<void> {
    const limit = this.settings.RATE_LIMIT_PER_MINUTE;
    const { exceeded, remaining, resetMs } = await this.count(`${policy}:${key}`);
    const seconds = Math.max(1, Math.ceil(resetMs / 1_000));
    // draft-ietf-httpapi-ratelimit-headers-10: each header is a list with one item for each policy.
    const append = (name: string, item: string) => res.setHeader(name, [res.getHeader(name) ?? [], item].flat().join(', '));
    append('RateLimit-Policy', `"${policy}";q=${limit};w=${windowSeconds}`);
    append('RateLimit', `"${policy}";r=${remaining};t=${seconds}`);
    if (!exceeded) return;
    const detail = `More than ${limit} requests within a minute from this ${policy}.`;
    throw new HttpProblem(429, 'rate_limited', detail, { 'Retry-After': String(seconds) });
  }
}

interface Count {
  readonly exceeded: boolean;
  readonly remaining: number;
  /** Milliseconds until the count starts again at 0. */
  readonly resetMs: number;
}

/** Counts one request for a key. */
type Counter = (key: string) => Promise<Count>;

const consume = async (limiter: RateLimiterMemory | RateLimiterPostgres, key: string): Promise<Count> => {
  const countOf = (result: RateLimiterRes, exceeded: boolean): Count => ({
    exceeded,
    remaining: result.remainingPoints,
    resetMs: result.msBeforeNext,
  });
  try {
    return countOf(await limiter.consume(key), false);
  } catch (error) {
    if (error instanceof RateLimiterRes) return countOf(error, true);
    throw error;
  }
};

/** Counts the requests of one gateway. */
const memoryCounter = (limit: number): Counter => {
  const limiter = new RateLimiterMemory({ points: limit, duration: windowSeconds });
  return (key) => consume(limiter, key);
};

const databaseTimeoutMs = 500;
const databasePauseMs = 5_000;

/** Counts the requests of all gateways on one database. While the database fails, each gateway counts its own. */
const sharedCounter = (limit: number, database: GatewayDatabase, log: Logger): Counter => {
  const countInMemory = memoryCounter(limit);
  let pausedUntil = 0;
  const limiter = new RateLimiterPostgres({
    // Not the pool itself, whose statements have no deadline.
    storeClient: { query: async (statement: { readonly text: string }) => ({ rows: await database.query(statement) }) },
    storeType: 'pool',
    tableName: 'rate_limits',
    tableCreated: true,
    points: limit,
    duration: windowSeconds,
    inMemoryBlockOnConsumed: limit + 1, // above the limit, requests cause no more statements
  });
  return async (key) => {
    if (Date.now() < pausedUntil) return countInMemory(key);
    try {
      const digest = createHash('sha256').update(key).digest('base64url');
      return await Promise.race([consume(limiter, digest), timeout(databaseTimeoutMs)]);
    } catch (err) {
      pausedUntil = Date.now() + databasePauseMs;
      log.warn({ err }, 'the database cannot count requests: this gateway counts its own');
      return countInMemory(key);
    }
  };
};

const timeout = (ms: number): Promise<never> =>
  new Promise((_resolve, reject) => setTimeout(reject, ms, new Error(`no answer within ${ms} ms`)).unref());

/** One IPv6 client usually has a whole /64 network, so it could otherwise change its address for every request. */
export const networkOf = (ip: string): string => {
  if (!ip.includes(':')) return ip;
  const groups = ipaddr.IPv6.parse(ip).parts.slice(0, 4);
  return `${groups.map((group) => group.toString(16)).join(':')}::/64`;
};
