// Users' code can throw any value, and even a look at that value can throw: through a getter, a proxy or a missing `toString`.
// No function in this file throws.
import { inspect, types } from 'node:util';
import { isError, isObject } from './realms.js';
import { gap, shorten, shortenStack } from './shorten.js';

/** A thrown value as text. */
export interface Description {
  /** Such as `TypeError: fetch failed`. Dead letters are grouped by this text, and programs compare it, so it has no causes. */
  readonly error: string;
  /** The stack of the value, followed by its causes and inner errors, the innermost last. Each begins with a line `caused by …`. */
  readonly stack: string;
}

const causedBy = '\ncaused by ';
/** With these limits, all parts fit into the 8 KiB that a dead letter on RabbitMQ has for its stack. */
const limits = { visitedCauses: 100, keptCauses: 6, ownStackBytes: 2_500, causeBytes: 900, causeLineLength: 400 };

/** A message can quote a whole response or statement. */
const maxMessageLength = 8_000;
const maxStackBytes = 32 * 1024;

export const shortenMessage = (message: string): string => shorten(message, maxMessageLength);

export const describeError = (value: unknown): Description => {
  const headline = headlineOf(value);
  const error = shortenMessage(headline);
  const stackWithShortMessage = isErrorSafely(value) ? readText(value, 'stack').replace(headline, () => error) : '';
  const stack = shortenStack(stackWithShortMessage, error, maxStackBytes);
  const causes = findCauses(value).map(describeCause).filter(Boolean);
  if (causes.length === 0) return { error, stack };
  // Leave out the middle of a long list, because the last cause is the one that says why.
  causes.splice(limits.keptCauses - 1, Math.max(0, causes.length - limits.keptCauses));
  return { error, stack: [shortenStack(stack || error, error, limits.ownStackBytes), ...causes].join(causedBy) };
};

/** The line of the innermost cause, such as `Error: connect ECONNREFUSED`. Undefined if there is none, or if `error` repeats its message. */
export const rootCauseOf = ({ error, stack }: Description): string | undefined => {
  const start = stack.lastIndexOf(causedBy);
  if (start < 0) return undefined;
  const [line = ''] = stack.slice(start + causedBy.length).split('\n', 1);
  const message = line.replace(/^[^:]*: /, '');
  const errorLine = toOneLine(error);
  const isRepeated = message.split(gap).every((part) => errorLine.includes(part));
  return isRepeated ? undefined : shorten(line, limits.causeLineLength);
};

/** Like `String(value)`. */
export const toText = (value: unknown): string => orElse(() => String(value), undefined) ?? headlineOf(value);

/** The message of an error, without its name. Any other value is converted to text. */
export const toMessage = (value: unknown): string => (isErrorSafely(value) ? readText(value, 'message') : toText(value));

/** The properties at which the library looks to decide what a failure means. */
const inspectedKeys = ['code', 'originalCode', 'permanent', 'cause', 'driverError', 'driverAdapterError', 'meta'];

/** Whether the library can look at the value without an exception. A promise does not count, because passing it on would await it. */
export const isReadable = (value: unknown): boolean =>
  orElse(() => {
    if (!isObject(value) && typeof value !== 'function') return true;
    for (const key of inspectedKeys) if (key in value) Reflect.get(value, key);
    const { name, message, stack, then } = value as Readonly<Record<string, unknown>>;
    if (isError(value)) [name, message, stack].join();
    return typeof then !== 'function';
  }, false);

/** Returns the value itself if it is readable, and otherwise an ordinary error with as much of it as can be read. */
export const toReadable = (value: unknown): unknown => {
  if (isReadable(value)) return value;
  // A thrown promise that rejects would otherwise end the process.
  if (types.isPromise(value)) value.catch(() => undefined);
  const message = readText(value, 'message') || 'a value was thrown that cannot be read';
  const error = new Error(message, { cause: read(value, 'cause') });
  const name = readText(value, 'name') || error.name;
  const stack = readText(value, 'stack') || error.stack;
  return Object.assign(error, { name, stack, code: readText(value, 'code'), permanent: read(value, 'permanent') });
};

const orElse = <Result, Fallback>(work: () => Result, fallback: Fallback): Result | Fallback => {
  try {
    return work();
  } catch {
    return fallback;
  }
};

const read = (value: unknown, key: string): unknown =>
  orElse<unknown, undefined>(() => Reflect.get(Object(value), key), undefined);

const readText = (value: unknown, key: string): string => {
  const text = read(value, key);
  return typeof text === 'string' || typeof text === 'number' ? `${text}` : '';
};

const isErrorSafely = (value: unknown): boolean => orElse(() => isError(value), false);

const headlineOf = (value: unknown): string => {
  if (typeof value === 'string') return value;
  const format = (): string => (isError(value) ? `${value.name}: ${value.message}` : inspect(value));
  return orElse(format, 'a value was thrown that cannot be read');
};

/** The causes and inner errors of a value, depth first. A cycle is followed only once. */
const findCauses = (value: unknown): readonly unknown[] => {
  const seen = new Set<unknown>();
  const visit = (one: unknown): void => {
    if (one === undefined || one === null || seen.has(one) || seen.size > limits.visitedCauses) return;
    seen.add(one);
    const errors = read(one, 'errors');
    const listInner = (): unknown[] => (Array.isArray(errors) ? errors.slice(0, limits.keptCauses) : []);
    for (const inner of orElse(listInner, [])) visit(inner);
    visit(read(one, 'cause'));
  };
  visit(value);
  return [...seen].slice(1);
};

/** Keeps only the name, code, message and stack, because other properties can hold credentials. Empty if the cause has none of them. */
const describeCause = (cause: unknown): string => {
  const message = toOneLine(shortenMessage(typeof cause === 'string' ? cause : readText(cause, 'message')));
  const code = readText(cause, 'code');
  const label = [readText(cause, 'name'), message.includes(code) ? '' : `[${code}]`].filter(Boolean).join(' ');
  const line = shorten(toOneLine([label, message].filter(Boolean).join(': ')), limits.causeLineLength);
  const frames = readText(cause, 'stack').match(/^ +at .*/gm) ?? [];
  return line && shortenStack([line, ...frames].join('\n'), line, limits.causeBytes);
};

const toOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();
