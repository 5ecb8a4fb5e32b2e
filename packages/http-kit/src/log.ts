import { existsSync } from 'node:fs';
import { isError } from '@ordermill/kernel';
import { type Logger, pino, stdTimeFunctions } from 'pino';
import { formatLogLine, isReadByDeveloper } from './terminal-log.js';

export type { Logger };

export const logLevels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const;
export type LogLevel = (typeof logLevels)[number];

/** The part of `ctx.state` that every request has. `log` adds the request id to each line. */
export interface RequestState {
  requestId: string;
  log: Logger;
}

/** Logs to stderr, because programs print their results to stdout: JSON lines, or short lines if a developer reads them. Pass errors as `err`. */
export const createLogger = (level: LogLevel, bindings: object = {}): Logger => {
  // If stderr is closed, the process continues and can still stop in order.
  const stderr = pino.destination({ fd: 2, sync: true }).on('error', () => undefined);
  const destination = isReadByDeveloper() ? { write: (json: string) => stderr.write(`${formatLogLine(json).line}\n`) } : stderr;
  const serializers = { err: describeError };
  return pino({ level, base: { ...bindings }, timestamp: stdTimeFunctions.isoTime, serializers }, destination);
};

/** Logs only these fields, because libraries attach connections and tokens to errors. */
const describeError = (error: unknown): unknown => {
  if (!isError(error)) return error;
  const { name, message, stack, cause } = error;
  const code = 'code' in error ? error.code : undefined;
  return { name, message, code, stack, ...(isError(cause) ? { cause: describeError(cause) } : {}) };
};

/** Says why a server could not be used, in the words of the server or the driver, because outer errors say only "fetch failed". */
export const explainFailure = (error: unknown): string => {
  const reason = innermostMessage(error);
  if (!/certificate/i.test(reason)) return reason;
  return `${reason} (${adviseOnPrivateCa(process.env['NODE_EXTRA_CA_CERTS'] ?? '')})`;
};

/** Node.js reads this variable itself, before our code runs, so we cannot trim it as we do other settings. */
const adviseOnPrivateCa = (path: string): string => {
  if (path.trim() === '' || existsSync(path)) return 'to trust a private CA, set NODE_EXTRA_CA_CERTS to the path of its PEM file';
  if (path.endsWith('\r'))
    return 'NODE_EXTRA_CA_CERTS ends with a carriage return, so Node.js ignored it: save your settings with LF line ends instead of CRLF';
  return `NODE_EXTRA_CA_CERTS names the file ${JSON.stringify(path)}, which does not exist`;
};

const innermostMessage = (error: unknown): string => {
  if (!isError(error)) return String(error);
  // A host with several addresses fails with an AggregateError that has no message.
  const { name, errors } = error as Partial<AggregateError>;
  if (name === 'AggregateError' && Array.isArray(errors)) return errors.map(innermostMessage).join(', ');
  return isError(error.cause) ? innermostMessage(error.cause) : error.message;
};
