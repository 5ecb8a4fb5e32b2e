import { setTimeout as sleep } from 'node:timers/promises';
import type { Stripe } from 'stripe';

type HttpClient = NonNullable<Stripe.StripeConfig['httpClient']>;

const maxAttempts = 4;
const pauseMs = { first: 250, longest: 4_000 };
/** After this long without a refusal, a request starts with the first pause again. */
const forgetAfterMs = 10_000;

/**
 * Repeats a request that Stripe answers with 429, after growing pauses. That status stands for a rate limit or a `lock_timeout`, and Stripe has carried
 * out nothing. The library's own retries would not cover a rate limit, and would also repeat requests without an answer.
 * https://docs.stripe.com/rate-limits
 *
 * The pauses belong to the address and not to one call, so they keep growing when a timer asks again straight after a call has given up.
 */
export const withBackoff = (client: HttpClient, wait: (ms: number) => Promise<unknown> = sleep): HttpClient => {
  const refusals = new Map<string, { readonly count: number; readonly at: number }>();

  const pauseBefore = async (address: string): Promise<void> => {
    for (const [other, { at }] of refusals) if (Date.now() - at > forgetAfterMs) refusals.delete(other);
    const refused = refusals.get(address);
    if (!refused) return;
    const pause = Math.min(pauseMs.first * 2 ** (refused.count - 1), pauseMs.longest);
    // The random part keeps requests that were refused together from returning together.
    await wait(pause * (0.75 + Math.random() / 4));
  };

  return {
    getClientName: () => client.getClientName(),
    makeRequest: async (...request) => {
      const [, , path, method] = request;
      const address = `${method} ${path}`;
      for (let attempt = 1; ; attempt += 1) {
        await pauseBefore(address);
        const response = await client.makeRequest(...request);
        if (response.getStatusCode() !== 429) {
          refusals.delete(address);
          return response;
        }
        refusals.set(address, { count: (refusals.get(address)?.count ?? 0) + 1, at: Date.now() });
        if (attempt === maxAttempts) return response;
        response.dispose?.();
      }
    },
  };
};
