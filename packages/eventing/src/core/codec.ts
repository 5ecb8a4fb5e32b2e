import { readAttributes } from './attributes.js';
import {
  type Catalog,
  type CloudEvent,
  dataSchemaOf,
  type EventDefinition,
  ownerOf,
  upcast,
  type VersionedSchema,
  versionOf,
} from './event.js';
import { toMessage } from './thrown.js';
import { isNestedTooDeep, maxNesting, type Schema, validateNow } from './validation.js';

// Twice the limit of HTTP bodies, so that every accepted body fits with its envelope.
const maximumBytes = 2 * 1024 * 1024;

/** The message cannot be read. Only `unknown_type` is retried, because a newer replica may know the type. */
export class UnreadableMessage extends Error {
  override readonly name = 'UnreadableMessage';

  constructor(
    readonly reason: 'unparseable' | 'too_large' | 'invalid' | 'unknown_type',
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** CloudEvents structured JSON as bytes. */
export const encodeEvent = (event: CloudEvent): Buffer => Buffer.from(JSON.stringify(event));

/**
 * Reads CloudEvents structured JSON of any type, keeps unknown extensions and adds defaults for missing attributes. Only types of the catalog need a
 * subject, and digits as their sequence.
 * Throws UnreadableMessage when the body has more than 2 MiB, is not JSON, has more than 1,000 levels, is not a CloudEvent, or has a type
 * that belongs to another source.
 */
export const decodeEnvelope = (catalog: Catalog, body: Uint8Array): CloudEvent => {
  const json = withoutNulls(parseJson(body));
  // Each level of nesting takes at least one byte, so a short body need not be searched.
  const mayBeTooDeep = body.length > maxNesting;
  if (mayBeTooDeep && isNestedTooDeep(json)) throw new UnreadableMessage('invalid', `nested deeper than ${maxNesting} levels`);
  const faults = readAttributes(json);
  if (faults.length > 0) throw new UnreadableMessage('invalid', `not a CloudEvent: ${faults.join('; ')}`);
  const event = json as Pick<CloudEvent, 'specversion' | 'id' | 'type' | 'source'> & Partial<CloudEvent>;
  const { id, type, source } = event;
  const owner = ownerOf(catalog, type);
  if (owner !== undefined && owner !== source)
    throw new UnreadableMessage('invalid', `source: only ${owner} may publish ${type}, not ${source}`);
  const definition = definitionIn(catalog, type);
  if (definition && !('subject' in event)) throw new UnreadableMessage('invalid', `subject: is required for ${type}`);
  if (definition && !/^\d+$/.test(event.sequence ?? '0'))
    throw new UnreadableMessage('invalid', `sequence: must be digits for ${type}`);
  return {
    time: event.time ?? new Date().toISOString(),
    datacontenttype: 'application/json',
    dataschema: definition ? dataSchemaOf(type, definition.version) : 'about:blank',
    correlationid: id,
    sequence: '0',
    subject: id,
    data: null,
    ...event,
  };
};

/** Returns undefined if the body is not an event, for example because an operator has edited it. */
export const readEnvelope = (body: Uint8Array): CloudEvent | undefined => {
  try {
    return decodeEnvelope({}, body);
  } catch {
    return undefined;
  }
};

/**
 * Reads CloudEvents structured JSON and converts its data to the newest version of the catalog. Throws UnreadableMessage like `decodeEnvelope`,
 * for a type or version that the catalog does not know (`unknown_type`), and for a subject or data that does not fit its schema.
 */
export const decodeEvent = (catalog: Catalog, body: Uint8Array): CloudEvent => {
  const event = decodeEnvelope(catalog, body);
  const definition = definitionIn(catalog, event.type);
  if (!definition) throw new UnreadableMessage('unknown_type', `no definition of "${event.type}"`);
  if (definition.subject) check('subject', definition.subject, event.subject);
  const newest = upcastEvent(definition, event);
  return { ...newest, data: check(`data of ${event.type}`, definition.data, newest.data) };
};

const definitionIn = (catalog: Catalog, type: string): EventDefinition | undefined =>
  Object.hasOwn(catalog, type) ? catalog[type] : undefined;

/**
 * Converts an event to the newest version of its type, without validating it. An event that names no version counts as the newest. Throws
 * UnreadableMessage for a newer version (`unknown_type`), and if an upcaster is missing or fails.
 */
export const upcastEvent = (schema: VersionedSchema, event: CloudEvent): CloudEvent => {
  const { type } = event;
  const version = versionOf(event.dataschema, schema.version);
  if (version > schema.version)
    throw new UnreadableMessage('unknown_type', `${type} v${version} is newer than v${schema.version}`);
  try {
    // An upcaster may change its argument, and the next attempt needs the original.
    const data = version === schema.version ? event.data : upcast({ ...schema, type }, version, structuredClone(event.data));
    return { ...event, dataschema: dataSchemaOf(type, schema.version), data };
  } catch (error) {
    const message = `data of ${type} v${version} cannot be converted to v${schema.version}`;
    throw new UnreadableMessage('invalid', message, { cause: error });
  }
};

const check = (what: string, schema: Schema, value: unknown): unknown => {
  try {
    return validateNow(schema, value);
  } catch (error) {
    throw new UnreadableMessage('invalid', `${what}: ${toMessage(error)}`, { cause: error });
  }
};

/** In a CloudEvent, an attribute that is null counts as missing. */
const withoutNulls = (json: unknown): unknown =>
  typeof json === 'object' && json !== null && !Array.isArray(json) && Object.values(json).includes(null)
    ? Object.fromEntries(Object.entries(json).filter(([name, value]) => value !== null || name === 'data'))
    : json;

const utf8 = new TextDecoder('utf-8', { fatal: true });

const parseJson = (body: Uint8Array): unknown => {
  if (body.length > maximumBytes)
    throw new UnreadableMessage('too_large', `the body has ${body.length} bytes, the limit is ${maximumBytes}`);
  try {
    return JSON.parse(utf8.decode(body));
  } catch (error) {
    throw new UnreadableMessage('unparseable', 'the body is not JSON in UTF-8', { cause: error });
  }
};

/** Every integer with fewer digits is exact as a JavaScript number. */
const unsafeDigits = 16;
const maxReported = 10;

/** The first integers of a JSON body whose digits change when they are read as JavaScript numbers. */
export const roundedNumbersIn = (body: Uint8Array): readonly string[] => {
  if (!hasLongDigits(body)) return [];
  const rounded = [];
  const withoutEscapes = Buffer.from(body).toString('latin1').replaceAll(/\\./g, '');
  // Strings are matched too, so that the digits inside them are not taken for numbers.
  for (const [token] of withoutEscapes.matchAll(/"[^"]*"|-?\d[\d.e+-]*/gi)) {
    if (token.length < unsafeDigits || !/^-?\d+$/.test(token) || String(Number(token)) === token) continue;
    if (rounded.push(token.length > 80 ? `${token.slice(0, 80)}…` : token) === maxReported) break;
  }
  return rounded;
};

const isDigit = (byte = 0): boolean => byte >= 0x30 && byte <= 0x39;

/**
 * Whether the body has 16 digits in a row. It counts digits backwards from the first position at which such a run could end. When it meets another
 * byte, the next run can end 16 bytes after that byte at the earliest, so most of the body is skipped.
 */
const hasLongDigits = (body: Uint8Array): boolean => {
  for (let end = unsafeDigits - 1; end < body.length;) {
    let digits = 0;
    while (digits < unsafeDigits && isDigit(body[end - digits])) digits += 1;
    if (digits === unsafeDigits) return true;
    end += unsafeDigits - digits;
  }
  return false;
};

/** A field is null if the body has no string for it. */
interface MessageIdentity {
  readonly type: string | null;
  readonly subject: string | null;
  readonly eventId: string | null;
}

/** Reads type, subject and id from any body, even if it is not a valid event. */
export const identityOf = (body: Uint8Array): MessageIdentity => {
  let event: unknown;
  try {
    event = JSON.parse(new TextDecoder().decode(body));
  } catch {
    event = undefined;
  }
  const attributes = new Map(Object.entries(event ?? {}));
  const textOf = (name: string): string | null => {
    const value: unknown = attributes.get(name);
    return typeof value === 'string' ? value : null;
  };
  return { type: textOf('type'), subject: textOf('subject'), eventId: textOf('id') };
};
