import { type CloudEvent, type Extensions, timerSource } from './event.js';
import { isPromise } from './realms.js';
import { InvalidValue } from './validation.js';

/** The value of an extension: a string of up to 1,024 bytes, a boolean, or a 32-bit integer. */
export type ExtensionValue = string | number | boolean;

/**
 * The extensions of a new event, at most 32. Each name consists of 1 to 20 lower-case letters and digits. Values that are
 * `undefined` are left out.
 */
export type NewExtensions = [keyof Extensions] extends [never]
  ? Readonly<Record<string, ExtensionValue | undefined>>
  : { readonly [Name in keyof Extensions]?: Extensions[Name] | undefined };

/**
 * An event as a handler receives it. Until you declare your extensions in `Extensions`, any other field has the type `unknown`.
 */
export type WithExtensions<Event> = [keyof Extensions] extends [never] ? Event & Readonly<Record<string, unknown>> : Event;

export type ExtensionValues = Readonly<Record<string, ExtensionValue>>;

const max = { extensions: 32, bytes: 1_024, integer: 2 ** 31 - 1 };
const validName = /^[a-z\d]{1,20}$/;

/** The attributes of CloudEvents, and the extensions that the library sets. */
const reserved: ReadonlySet<string> = new Set([
  ...'specversion id source type subject time datacontenttype dataschema data'.split(' '),
  ...'correlationid causationid sequence actor traceparent timerkey eventid'.split(' '),
]);

export const checkExtensionName = (field: string, name: unknown): void => {
  if (typeof name !== 'string' || !validName.test(name))
    throw new InvalidValue(`${field}: the name of an extension must have 1 to 20 lower-case letters and digits`);
  if (reserved.has(name)) throw new InvalidValue(`${field}: "${name}" is reserved; choose another name`);
};

/** Returns a copy of `others` with the given extensions added, or undefined for none. Throws InvalidValue for a bad name or value. */
export const addExtensions = (field: string, given: unknown, others?: ExtensionValues): ExtensionValues | undefined => {
  if (given === undefined) return others;
  if (isPromise(given)) given.catch(() => undefined); // reported in the next line
  if (Object.prototype.toString.call(given) !== '[object Object]')
    throw new InvalidValue(`${field}: must be a plain object such as { tenant: 'acme' }, not a promise`);
  const all = { ...others };
  for (const [name, value] of Object.entries(given as Record<string, unknown>)) {
    checkExtensionName(`${field}.${name}`, name);
    if (value === undefined) continue;
    if (!isValue(value))
      throw new InvalidValue(
        `${field}.${name}: must be a boolean, an integer of 32 bits, or text of up to ${max.bytes} bytes without NUL or half of a surrogate pair`,
      );
    all[name] = value;
  }
  const { length } = Object.keys(all);
  if (length > max.extensions) throw new InvalidValue(`${field}: an event can have at most ${max.extensions} extensions`);
  return length > 0 ? all : undefined;
};

const isValue = (value: unknown): value is ExtensionValue => {
  if (typeof value === 'string') return Buffer.byteLength(value) <= max.bytes && !/[\0\p{Cs}]/u.test(value);
  if (typeof value === 'number') return Number.isInteger(value) && value >= -max.integer - 1 && value <= max.integer;
  return typeof value === 'boolean';
};

/** The extensions of a received event that `publish` would accept. */
export const extensionsOf = (event: object): ExtensionValues =>
  Object.fromEntries(
    Object.entries(event)
      .filter(([name, value]) => !reserved.has(name) && validName.test(name) && isValue(value))
      .slice(0, max.extensions),
  );

/**
 * Returns a function that gives equal keys to the events that may share a batch. Without `batchBy`, all their extensions must be equal,
 * because middleware may apply the first event's tenant to the whole batch. A batch never spans groups.
 */
export const batchKeyBy =
  (batchBy: readonly string[] | undefined, groupBy: string | undefined) =>
  (event: CloudEvent): string => {
    const names = batchBy ?? listExtensionNames(event);
    if (names.length === 0 && groupBy === undefined) return '';
    const all = groupBy === undefined ? names : [...names, groupBy];
    return JSON.stringify(all.map((name): unknown => [name, Reflect.get(event, name)]));
  };

/** Unlike `extensionsOf`, this includes the extensions of other publishers that `publish` would refuse. */
const listExtensionNames = (event: CloudEvent): readonly string[] =>
  Object.keys(event)
    .filter((name) => !reserved.has(name))
    .toSorted();

/**
 * Returns the event with the id that the user gave it. Inside the library, a timer has the id of its row, which changes each time
 * its key is set, and the `eventId` passed to `schedule` travels as the extension `eventid`.
 */
export const withGivenId = (event: CloudEvent): CloudEvent => {
  if (event.source !== timerSource || !('eventid' in event)) return event;
  const { eventid, ...others } = event;
  return typeof eventid === 'string' ? { ...others, id: eventid } : event;
};
