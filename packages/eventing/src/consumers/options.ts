import {
  aFlag,
  allFields,
  type Check,
  checkFunction,
  type Checks,
  dayMs,
  listOf,
  mustBe,
  onlyFields,
  wholeNumber,
} from '../core/checks.js';
import { checkExtensionName } from '../core/extensions.js';
import type { RetryPolicy } from '../core/ports.js';
import { checkText } from '../core/validation.js';
import type { ConsumerOptions, GroupOptions, HandlingOptions } from '../engine/consumer-types.js';
import { defaultRetryPolicy } from '../engine/retry-policy.js';

export const defaults = {
  namespace: 'ordermill',
  concurrency: 6,
  timeoutMs: 60_000,
  stopMs: 10_000,
  batchSize: 100,
  eventsMs: 7 * dayMs,
  inboxMs: 30 * dayMs,
};

/** Each attempt counts against a group's rate limit, so by default a consumer with such a limit has no immediate retries. */
export const policyOf = ({ retry, group }: HandlingOptions & Pick<ConsumerOptions, 'group'>): RetryPolicy => ({
  ...defaultRetryPolicy,
  immediateTries: retry?.attempts ?? (group?.rateLimit ? 1 : defaultRetryPolicy.immediateTries),
  delays: retry?.delays ?? defaultRetryPolicy.delays,
});

export const handlingChecks: Checks<HandlingOptions> = {
  concurrency: wholeNumber(1, 10_000),
  retry: onlyFields({ attempts: wholeNumber(1, 100), delays: listOf(100, wholeNumber(0, 14 * dayMs)) }),
  timeoutMs: wholeNumber(1, 14 * dayMs),
  prefetch: wholeNumber(1, 20_000),
  rateLimit: allFields({ max: wholeNumber(1, 1_000_000_000), perMs: wholeNumber(1, 31 * dayMs) }),
};

const groupBy: Check = (option, value) => (value === 'subject' ? undefined : checkExtensionName(option, value));

const group: Check = (option, value) => {
  onlyFields({ by: groupBy, concurrency: handlingChecks.concurrency, rateLimit: handlingChecks.rateLimit })(option, value);
  // `onlyFields` skips missing fields, but `by` is required.
  groupBy(`${option}.by`, (value as GroupOptions).by);
};

const trackJobs: Check = (option, value) =>
  typeof value === 'object' && value !== null
    ? allFields({ keepMs: wholeNumber(1, 36_500 * dayMs) })(option, value)
    : mustBe('true, false or { keepMs }', () => typeof value === 'boolean')(option, value);

export const consumerChecks: Checks<ConsumerOptions> = {
  ...handlingChecks,
  transaction: aFlag,
  batchSize: wholeNumber(1, 10_000),
  batchBy: listOf(32, checkExtensionName),
  ordered: aFlag,
  group,
  priorityBy: checkExtensionName,
  trackJobs,
  exchange: checkText,
  decode: checkFunction,
};
