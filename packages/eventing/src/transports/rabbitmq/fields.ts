import type { Options } from 'amqplib';

// What a message can carry: amqplib must be able to write it, and RabbitMQ to read it.

/** AMQP short strings have at most 255 bytes. */
export const shortString = 255;
const maxUtf8BytesPerCodeUnit = 3;
/** The buffer in which amqplib writes headers. */
const maxHeaderBytes = 65_536;
const maxDepth = 100;
/** Ten years, the limit of RabbitMQ. */
const longestExpiration = 315_360_000_000;

export const isShortText = (value: unknown): value is string =>
  typeof value === 'string' && (value.length * maxUtf8BytesPerCodeUnit <= shortString || Buffer.byteLength(value) <= shortString);

export const isSeconds = (value: unknown): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < 2 ** 64;

export const textProperties = [
  'contentType',
  'contentEncoding',
  'messageId',
  'type',
  'correlationId',
  'replyTo',
  'appId',
] as const;

type Test = (value: unknown) => boolean;

const isBetween =
  (min: number, max: number): Test =>
  (value) =>
    typeof value === 'number' && value >= min && value <= max;
const isOctet = isBetween(0, 255);
const isExpiration: Test = (value) => /^\d+$/.test(String(value)) && Number(value) <= longestExpiration;

/** Throws TypeError for a property or header that a message cannot carry. RabbitMQ closes the connection for some of them. */
export const checkProperties = (properties: Options.Publish): void => {
  const check = (name: keyof Options.Publish, isValid: Test, expected: string): void => {
    const value: unknown = properties[name];
    if (value !== undefined && value !== null && !isValid(value)) throw new TypeError(`${name}: must be ${expected}`);
  };
  for (const name of [...textProperties, 'userId'] as const) check(name, isShortText, `text of at most ${shortString} bytes`);
  check('priority', isOctet, 'a number from 0 to 255');
  check('timestamp', isSeconds, 'a whole number that is not negative');
  if (properties.expiration !== undefined && !isExpiration(properties.expiration))
    throw new TypeError('expiration: must be whole milliseconds, at most 10 years');
  const headers: unknown = properties.headers;
  if (!headers) return;
  if (typeof headers !== 'object') throw new TypeError('headers: must be an object');
  let room = maxHeaderBytes - 4; // the table of headers begins with its length
  for (const [name, value] of Object.entries(headers)) {
    if ((name === 'CC' || name === 'BCC') && value !== undefined && !Array.isArray(value))
      throw new TypeError(`headers.${name}: must be an array`);
    room -= sizeOfHeader(name, value, room);
    if (room < 0)
      throw new TypeError(
        `headers.${name.slice(0, shortString)}: must be text, bytes, a finite number, a boolean, null, or arrays and objects of these. ` +
          `A name can have ${shortString} bytes, and all headers 64 KiB`,
      );
  }
};

/**
 * An upper bound for the bytes that a header takes. It exceeds `room` if the header does not fit, or if a message cannot carry
 * it.
 */
export const sizeOfHeader = (name: string, value: unknown, room: number, depth = 0): number => {
  if (value === undefined) return 0;
  return isShortText(name) ? 1 + Buffer.byteLength(name) + sizeOf(value, room, depth) : Infinity;
};

/** A value takes 1 byte for its type. Text, bytes, arrays and objects add 4 for their length, a boolean 1, and a number at most 8. */
const sizeOf = (value: unknown, room: number, depth: number): number => {
  if (typeof value === 'string' || Buffer.isBuffer(value)) return 5 + Buffer.byteLength(value);
  if (typeof value === 'boolean' || value === null) return 2;
  if (typeof value === 'number') return isWritableNumber(value) ? 9 : Infinity;
  if (typeof value !== 'object' || depth > maxDepth) return Infinity;
  if (Object.hasOwn(value, '!')) return sizeOfTyped(value as Typed, room, depth);
  let size = 5;
  if (Array.isArray(value)) for (const item of value) size += size > room ? 0 : sizeOf(item, room - size, depth + 1);
  else
    for (const [name, field] of Object.entries(value))
      size += size > room ? 0 : sizeOfHeader(name, field, room - size, depth + 1);
  return size;
};

/** Erlang has no infinite numbers and no NaN. amqplib can write a large number as an integer of 64 bits, so it must be whole and not too low. */
const isWritableNumber = (value: number): boolean =>
  Number.isFinite(value) && value >= -(2 ** 63) && (Math.abs(value) < 2 ** 50 || Number.isInteger(value));

/** How amqplib names the AMQP type of a value. */
interface Typed {
  readonly '!': unknown;
  readonly value?: unknown;
}

const sizeOfTyped = ({ '!': type, value }: Typed, room: number, depth: number): number => {
  if (type === typeof value) return sizeOf(value, room, depth + 1);
  return typeof type === 'string' && types.get(type)?.(value) ? 9 : Infinity;
};

/** Also accepts a number as text, because amqplib converts it. */
const numeric =
  (isValid: (value: number) => boolean): Test =>
  (value) =>
    (typeof value === 'number' || typeof value === 'string') && isValid(Number(value));
const signed = (bits: number): Test => numeric(isBetween(-(2 ** (bits - 1)), 2 ** (bits - 1) - 1));
const unsigned = (bits: number): Test => numeric(isBetween(0, 2 ** bits - 1));
/** A test for integers of 64 bits: a value fits if cutting it to 64 bits does not change it. */
const wide =
  (cut: (bits: number, value: bigint) => bigint): Test =>
  (value) => {
    const isWhole = typeof value === 'bigint' || Number.isInteger(value) || (typeof value === 'string' && /^-?\d+$/.test(value));
    return isWhole && cut(64, BigInt(value as string)) === BigInt(value as string);
  };
const isDecimal: Test = (value) => {
  const { places, digits } = (value ?? {}) as Record<string, unknown>;
  return isOctet(places) && unsigned(32)(digits);
};

const types = new Map<string, Test>(
  Object.entries({
    'byte int8': signed(8),
    'short int16': signed(16),
    'int int32': signed(32),
    'unsignedbyte uint8': unsigned(8),
    'unsignedshort uint16': unsigned(16),
    'unsignedint uint32': unsigned(32),
    'long int64': wide((bits, value) => BigInt.asIntN(bits, value)),
    timestamp: wide((bits, value) => BigInt.asUintN(bits, value)),
    'double float64': numeric(Number.isFinite),
    float: numeric((value) => Number.isFinite(Math.fround(value))),
    decimal: isDecimal,
  }).flatMap(([names, test]) => names.split(' ').map((name) => [name, test] as const)),
);
