import { defaultRetryPolicy, longestRetryMs } from '@ordermill/eventing/event-sourcing';
import { normalizeDatabaseUrl, parseBrokerUrls } from '@ordermill/eventing/internal';
import { type LogLevel, logLevels } from '@ordermill/http-kit';
import { z } from 'zod';

export const dayMs = 86_400_000;

/** `Number` alone would also accept "0x50" and "1e3". */
export const numberSetting = (pattern: RegExp, isInRange: (value: number) => boolean, message: string) =>
  z
    .string()
    .refine((value) => pattern.test(value) && isInRange(Number(value)), message)
    .transform(Number);

const port = numberSetting(/^\d{1,5}$/, (value) => value <= 65_535, 'must be a port number from 0 to 65535');
// A comma before three digits could also separate thousands.
const withDecimalPoint = z.string().transform((value) => value.replace(/,(?=\d{1,2}$)/, '.'));
const days = withDecimalPoint.pipe(
  numberSetting(/^\d{1,4}(\.\d{1,3})?$/, (value) => value > 0, 'must be a number of days from 0.001, such as 30 or 0.5'),
);
const milliseconds = numberSetting(/^\d{1,11}$/, (value) => value <= 365 * dayMs, 'must be whole milliseconds, at most a year');

export const millisecondsSetting = (byDefault: number) => milliseconds.default(byDefault);

export const logSettings = (byDefault: LogLevel) =>
  z.object({ LOG_LEVEL: z.enum(logLevels, `must be one of ${logLevels.join(', ')}`).default(byDefault) });

export const listenSettings = z.object({ HOST: z.string().default('127.0.0.1'), PORT: port.default(8000) });

const escaping = 'in a password, / ? # and @ are written %2F %3F %23 and %40';

/** Never quotes the URL, because it may hold a password. */
const findDatabaseUrlFault = (url: string): string | undefined => {
  if (/^["']/.test(url)) return 'remove the quotes, which have become part of the value';
  if (!/^postgres(?:ql)?:\/\//.test(url)) return 'it does not begin with postgres:// or postgresql://';
  // Drivers would read part of such a password as the host.
  if (/[/?#].*@/.test(url.replace('://', ''))) return escaping;
  if (!URL.canParse(url)) return 'it needs one host with an optional port number, or ?host=/path for a socket';
  return findTlsFault(new URL(url).searchParams);
};

const findTlsFault = (parameters: URLSearchParams): string | undefined => {
  if (parameters.get('sslkey') && parameters.get('sslpassword'))
    return 'sslpassword is not supported, so remove it, and decrypt the file in sslkey with "openssl pkey"';
  // The driver takes any other text, even "false", for a request for TLS, and crashes in the handshake. The other parameters override `ssl`.
  const isOverridden = ['sslmode', 'sslrootcert', 'sslcert', 'sslkey'].some((name) => parameters.get(name));
  if (!isOverridden && !/^(true|1|0|no-verify|)$/.test(parameters.get('ssl') ?? ''))
    return 'replace the parameter ssl with sslmode=verify-full, or with sslmode=disable';
  return undefined;
};

const parseDatabaseUrl = (value: string, expected: string, context: z.RefinementCtx): string => {
  const url = normalizeDatabaseUrl(value);
  const fault = findDatabaseUrlFault(url);
  if (fault) context.addIssue(`${expected}; ${fault}`);
  return url;
};

const postgresUrl = 'must be the URL of a PostgreSQL server, such as postgres://user:password@localhost:5432/postgres';
export const databaseSettings = z.object({
  DATABASE_URL: z.string(postgresUrl).transform((value, context) => parseDatabaseUrl(value, postgresUrl, context)),
});

export const wakeupSettings = z.object({
  DATABASE_LISTEN_URL: z
    .string()
    .transform((value, context) =>
      value === 'off' ? value : parseDatabaseUrl(value, `${postgresUrl}, or it must be off`, context),
    )
    .optional(),
});

const amqpUrl = `must be the URL of a RabbitMQ server, such as amqp://localhost:5672, or several of one cluster separated by commas; ${escaping}`;
export const brokerSettings = z.object({
  AMQP_URL: z
    .string(amqpUrl)
    .transform((value, context) => {
      try {
        return [...parseBrokerUrls(value)];
      } catch (error) {
        context.addIssue(`${amqpUrl} (${String((error as Error).cause)})`);
        return z.NEVER;
      }
    })
    // In amqp://user:12/34@host, "user" would be the host.
    .refine((urls) => !urls.some((url) => /^\w+:\/\/[^/?@[]+:\d*[/?][^=]*@/.test(url)), amqpUrl),
});

/** Settings of a service that runs in its own process. */
export const runnerSettings = z.object({
  ...listenSettings.shape,
  ...databaseSettings.shape,
  ...brokerSettings.shape,
  ...logSettings('info').shape,
});

const longestRetryDays = longestRetryMs(defaultRetryPolicy) / dayMs;

/** The inbox must remember a message for as long as it can be delivered again, or the message would be handled twice. */
export const retentionSettings = z
  .object({ INBOX_RETENTION_DAYS: days.default(30), REDRIVE_WINDOW_DAYS: days.default(14) })
  .refine((settings) => settings.INBOX_RETENTION_DAYS > settings.REDRIVE_WINDOW_DAYS + longestRetryDays, {
    path: ['INBOX_RETENTION_DAYS'],
    message: `must be more than REDRIVE_WINDOW_DAYS plus all retries (${longestRetryDays.toFixed(4)} days), or a redriven message could be handled twice`,
  });

/** The key of the HMAC that fingerprints requests with an Idempotency-Key. */
export const idempotencySettings = z
  .object({ NODE_ENV: z.string().optional(), IDEMPOTENCY_SECRET: z.string().optional() })
  .refine(({ NODE_ENV, IDEMPOTENCY_SECRET }) => NODE_ENV !== 'production' || IDEMPOTENCY_SECRET !== undefined, {
    path: ['IDEMPOTENCY_SECRET'],
    message: 'must be a random text, the same for all replicas, while NODE_ENV is production; `openssl rand -hex 32` makes one',
  });
