import Router from '@koa/router';
import { withDeadline } from '@ordermill/eventing/internal';
import type { PrincipalState } from './authentication.js';

/** The result of each check: `ok` or a short description of the fault. */
export interface Readiness {
  readonly ok: boolean;
  readonly checks: Readonly<Record<string, string>>;
}

/** Resolves with `ok` or a short description of the fault. */
export type Check = () => Promise<string>;

/** Runs all checks at the same time, each for at most `timeoutMs`. */
export const runChecks = async (checks: Readonly<Record<string, Check>>, { timeoutMs = 2_000 } = {}): Promise<Readiness> => {
  const results = await Promise.all(
    Object.entries(checks).map(async ([name, check]) => {
      const answer = check().catch(() => 'unreachable');
      return [name, await withDeadline(answer, timeoutMs, () => 'no answer')] as const;
    }),
  );
  return { ok: results.every(([, result]) => result === 'ok'), checks: Object.fromEntries(results) };
};

const sharedForMs = 200;

/**
 * Requests share one run of the checks, because anyone may send many. A good result is kept for 200 ms. A stopping server stays open longer, so clients
 * see its 503.
 */
const shared = (ready: () => Promise<Readiness>): (() => Promise<Readiness>) => {
  let last: Promise<Readiness> | undefined;
  return () => {
    if (last) return last;
    const running = ready();
    const forget = (): void => void (last = undefined);
    running.then(({ ok }) => (ok ? void setTimeout(forget, sharedForMs).unref() : forget()), forget);
    return (last = running);
  };
};

export const healthRoutes = (check: () => Promise<Readiness>) => {
  const ready = shared(check);
  return new Router<PrincipalState>({ sensitive: true })
    .get('/health/live', (ctx) => {
      ctx.set('Cache-Control', 'no-store');
      ctx.body = { status: 'live' };
    })
    .get('/health/ready', async (ctx) => {
      const { ok, checks } = await ready();
      ctx.set('Cache-Control', 'no-store');
      ctx.status = ok ? 200 : 503;
      ctx.body = { status: ok ? 'ready' : 'unavailable', checks };
    })
    .routes();
};
