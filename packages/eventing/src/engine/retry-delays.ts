import type { Delay, RetryPolicy } from '../core/ports.js';

/** The delay before the next delivery, or undefined after the last delay. `random` is in [0, 1). */
export const delayAfter = (policy: RetryPolicy, failedDeliveries: number, random: number): Delay | undefined => {
  const tier = policy.delays[failedDeliveries - 1];
  return tier === undefined ? undefined : varied(tier, policy.jitter, random);
};

/** The longest possible sum of a policy's delays, including jitter, in milliseconds. */
export const longestRetryMs = ({ delays, jitter }: RetryPolicy): number =>
  delays.reduce((total, delay) => total + delay * (1 + jitter), 0);

/** Varies the nominal delay `tier` by up to the fraction `jitter` in either direction. */
export const varied = (tier: number, jitter: number, random: number): Delay => ({
  tier,
  ms: Math.round(tier * (1 + jitter * (2 * random - 1))),
});
