import type { Database } from '@ordermill/eventing/event-sourcing';
import { WakeupsUnavailable } from '@ordermill/eventing/internal';
import { type Environment, readEnvironment } from '@ordermill/http-kit';
import type { Logger } from 'pino';
import { wakeupSettings } from '../config/settings.js';

/**
 * The URL of the connection on which the replicas of a service wake each other, or false if they only poll. Notifications stay within one
 * database, so this is always the service's own database.
 */
export const readListenUrl = (database: Database, env: Environment): string | false => {
  const { DATABASE_LISTEN_URL } = readEnvironment(env, wakeupSettings);
  if (DATABASE_LISTEN_URL === 'off') return false;
  if (DATABASE_LISTEN_URL === undefined) return database.url;
  const url = new URL(DATABASE_LISTEN_URL);
  url.pathname = new URL(database.url).pathname;
  return url.href;
};

const wakeupWarning =
  'replicas cannot wake each other, so events may wait for a poll; see DATABASE_LISTEN_URL in docs/scale.md#replicas';

/** Logs an error of a background task. An error about wake-ups gets its own text, because its message names an option of the library. */
export const warnAboutBackground = (log: Logger, err: unknown, text: string, context: object = {}): void => {
  if (err instanceof WakeupsUnavailable) log.warn({ reason: err.reason }, wakeupWarning);
  else log.warn({ err, ...context }, text);
};
