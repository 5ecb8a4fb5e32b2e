import { defaultRetryPolicy, longestRetryMs } from '@ordermill/eventing/event-sourcing';
import { type Environment, readEnvironment } from '@ordermill/http-kit';
import { z } from 'zod';
import { dayMs, numberSetting, retentionSettings } from './settings.js';

type RetryPolicy = typeof defaultRetryPolicy;

/** The limits of the library's option `retry`. */
const limits = { maxAttempts: 100, maxDelays: 100, maxDelayMs: 14 * dayMs };

const attempts = numberSetting(
  /^[1-9]\d*$/,
  (count) => count <= limits.maxAttempts,
  `must be a number of attempts from 1 to ${limits.maxAttempts}`,
).prefault('3');

/** Leading zeros are refused, because "60,000" would otherwise mean two delays. */
const isDelay = (value: string): boolean => /^(0|[1-9]\d*)$/.test(value) && Number(value) <= limits.maxDelayMs;

const delays = z
  .string()
  .transform((value) => (value.toLowerCase() === 'none' ? [] : value.split(/\s*[,;]\s*/)))
  .refine(
    (list) => list.length <= limits.maxDelays && list.every(isDelay),
    `must be none, or up to ${limits.maxDelays} delays in whole milliseconds with commas between them, each at most 14 days, such as 1000,10000,60000`,
  )
  .transform((list) => list.map(Number))
  .prefault('1000,10000,60000');

const toPolicy = (immediateTries: number, delaysMs: readonly number[]): RetryPolicy => ({
  ...defaultRetryPolicy,
  immediateTries,
  delays: delaysMs,
});

const policies = new Map<string, z.ZodType<RetryPolicy>>([
  [
    'order',
    z
      .object({ ORDER_HANDLER_ATTEMPTS: attempts, ORDER_HANDLER_DELAYS_MS: delays })
      .transform((env) => toPolicy(env.ORDER_HANDLER_ATTEMPTS, env.ORDER_HANDLER_DELAYS_MS)),
  ],
  [
    'payment',
    z
      .object({ PAYMENT_HANDLER_ATTEMPTS: attempts, PAYMENT_HANDLER_DELAYS_MS: delays })
      .transform((env) => toPolicy(env.PAYMENT_HANDLER_ATTEMPTS, env.PAYMENT_HANDLER_DELAYS_MS)),
  ],
  [
    'voucher',
    z
      .object({ VOUCHER_HANDLER_ATTEMPTS: attempts, VOUCHER_HANDLER_DELAYS_MS: delays })
      .transform((env) => toPolicy(env.VOUCHER_HANDLER_ATTEMPTS, env.VOUCHER_HANDLER_DELAYS_MS)),
  ],
]);

/** The retries of a built-in service's handlers. Throws for invalid settings, and if the inbox would forget an event that can still return. */
export const readHandlerPolicy = (service: string, env: Environment): RetryPolicy => {
  const schema = policies.get(service);
  if (!schema) return defaultRetryPolicy;
  const policy = readEnvironment(env, schema);
  const retryDays = longestRetryMs(policy) / dayMs;
  const outlastingInbox = retentionSettings.refine((days) => days.INBOX_RETENTION_DAYS > days.REDRIVE_WINDOW_DAYS + retryDays, {
    path: ['INBOX_RETENTION_DAYS'],
    message:
      `must be more than REDRIVE_WINDOW_DAYS plus all retries of ${service.toUpperCase()}_HANDLER_DELAYS_MS ` +
      `(${retryDays.toFixed(4)} days), or a redriven message could be handled twice`,
  });
  readEnvironment(env, outlastingInbox);
  return policy;
};

/** The retry delays of each service that has settings for them. */
export const readHandlerDelays = (env: Environment): Readonly<Record<string, readonly number[]>> =>
  Object.fromEntries([...policies].map(([service, schema]) => [service, readEnvironment(env, schema).delays]));
