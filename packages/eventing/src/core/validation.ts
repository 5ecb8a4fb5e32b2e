import { types } from 'node:util';
import { isPromise } from './realms.js';

/** A schema of any library that follows https://standardschema.dev, such as zod, valibot or arktype. */
export interface Schema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => SchemaResult<Output> | Promise<SchemaResult<Output>>;
    /** For the compiler only; absent at run time. */
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

/** The result of validating a value with a schema. */
export type SchemaResult<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

/** Why a value does not fit a schema. */
export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** The input type of a schema. */
export type InputOf<Of extends Schema> = NonNullable<Of['~standard']['types']>['input'];
/** The output type of a schema. */
export type OutputOf<Of extends Schema> = NonNullable<Of['~standard']['types']>['output'];

/** Thrown for an invalid option or argument, and for data that does not match its schema. The message names the invalid fields. */
export class InvalidValue extends Error {
  override readonly name = 'InvalidValue';
}

/** An InvalidValue that is about one option, so that a form can show `reason` beside its field. */
export class InvalidOption extends InvalidValue {
  constructor(
    readonly option: string,
    readonly reason: string,
  ) {
    super(`${option}: ${reason}`);
  }
}

/** The value as the schema returns it; rejects with InvalidValue. */
export const validate = async <Output>(schema: Schema<unknown, Output>, value: unknown): Promise<Output> =>
  outputOf(await schema['~standard'].validate(value));

/** Like `validate`, for synchronous schemas. */
export const validateNow = <Output>(schema: Schema<unknown, Output>, value: unknown): Output => {
  const result = schema['~standard'].validate(value);
  if (isPromise(result)) throw new TypeError('the schema of a catalog must not be asynchronous');
  return outputOf(result);
};

const outputOf = <Output>(result: SchemaResult<Output>): Output => {
  if (!result.issues) return result.value;
  throw new InvalidValue(result.issues.map((issue) => `${pathOf(issue) || 'value'}: ${issue.message}`).join('; '));
};

const pathOf = ({ path = [] }: SchemaIssue): string =>
  path.map((part) => String(typeof part === 'object' ? part.key : part)).join('.');

const shopNamespace = 'ordermill';
/** Each shop of `startTestShop` has a namespace of its own, so that the shops of one process do not receive each other's events. */
export const testShopPrefix = 'ordermill-test-shop-';
/** Names are reserved only in the namespace of a shop. */
const isOfShop = (namespace: string): boolean => namespace === shopNamespace || namespace.startsWith(testShopPrefix);

/** Services of Ordermill. Only `/order` may publish types that begin with `order.`. */
const ordermillServices: ReadonlySet<string> = new Set(['order', 'payment', 'voucher']);

/** The service of Ordermill that a type is reserved for, or undefined. */
export const reservedFor = (type: string, namespace = shopNamespace): string | undefined => {
  if (!isOfShop(namespace)) return undefined;
  const [owner = '', ...rest] = type.split('.');
  return rest.length > 0 && ordermillServices.has(owner) ? owner : undefined;
};

/** Throws InvalidValue unless a service outside Ordermill can have this name. */
export const checkService = (service: unknown, namespace = shopNamespace): void => {
  if (typeof service !== 'string' || !/^[a-z\d][a-z\d_-]{0,62}$/i.test(service))
    throw new InvalidValue('service: must be a name of letters, digits, "-" and "_", such as "billing"');
  if (isOfShop(namespace) && (ordermillServices.has(service) || service === 'event-store'))
    throw new InvalidValue(
      `service: "${service}" is a service of Ordermill; choose another name, or set the option namespace to a name of your own`,
    );
};

export const checkText = (field: string, value: unknown): void => {
  if (typeof value !== 'string' || value === '' || Buffer.byteLength(value) > 255 || /[\0\p{Cs}]/u.test(value))
    throw new InvalidOption(field, 'must be text of 1 to 255 bytes, without NUL or half of a surrogate pair');
};

const maxBytes = 1024 * 1024;
/** JSON escapes of NUL and of half a surrogate pair, but not the text of such an escape. */
const unstorable = /(?<!\\)(?:\\\\)*\\u(?:0000|d[89a-f]..)/;

/**
 * Rejects with InvalidValue unless PostgreSQL can store the event and its data fits the schema of its type. Resolves with a copy of the event as it
 * was at the call, because the caller may use its objects again.
 */
export const checkEvent = async (
  event: { readonly type: string; readonly subject: string; readonly data: object },
  schemaOf: (type: string) => Schema | undefined,
  namespace = shopNamespace,
): Promise<typeof event> => {
  if (!isObject(event)) throw new InvalidValue('event: must be an object with type, subject and data');
  const { type, subject, data } = event;
  checkText('type', type);
  checkText('subject', subject);
  const owner = reservedFor(type, namespace);
  if (owner)
    throw new InvalidValue(
      `type: "${owner}." is reserved for the service ${owner} of Ordermill; choose another type. To test an added service with this event, use given() of startTestShop. If your service is not part of a shop, set the option namespace to a name of your own`,
    );
  const json = storableJsonOf('data', data);
  // Validate the data as the handler will receive it, when a Date has become a string.
  const schema = schemaOf(type);
  if (schema)
    await validate(schema, JSON.parse(json)).catch((error: unknown) => {
      throw error instanceof InvalidValue ? new InvalidValue(`data of ${type}: ${error.message}`) : error;
    });
  return { type, subject, data: JSON.parse(json) as object };
};

/** Copies an object through JSON. Throws InvalidValue unless it would be valid as the data of an event. */
export const jsonObjectOf = (field: string, value: object): object => JSON.parse(storableJsonOf(field, value)) as object;

const storableJsonOf = (field: string, data: object): string => {
  const json = jsonOf(field, data);
  if (unstorable.test(json))
    throw new InvalidValue(`${field}: has characters that PostgreSQL cannot store: NUL or half of a surrogate pair`);
  return json;
};

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null && !Array.isArray(value);

const jsonOf = (field: string, data: object): string => {
  try {
    const json = stringifyWithin(field, data, maxBytes, () => new InvalidValue(`${field}: must have at most 1 MiB as JSON`));
    if (json?.startsWith('{')) return json;
  } catch (error) {
    if (error instanceof InvalidValue) throw error;
    const advice = String(error).includes('circular')
      ? '\nPass the fields that subscribers need, or give the entity a toJSON method.'
      : '';
    throw new InvalidValue(`${field}: cannot be written as JSON: ${String(error)}${advice}`);
  }
  throw new InvalidValue(`${field}: must be a JSON object`);
};

/**
 * Like `JSON.stringify`, but throws `tooLarge()` for more than `limit` bytes. It stops early, because JSON repeats an object for each reference to
 * it, so a few objects can fill all memory.
 */
export const stringifyWithin = (field: string, whole: unknown, limit: number, tooLarge: () => Error): string | undefined => {
  const parents: unknown[] = [];
  let minBytes = 0;
  // A Buffer turns itself into an array of numbers before the replacer sees it, so its parent is checked.
  const isLargeBuffer = (value: unknown): boolean => Buffer.isBuffer(value) && value.length > limit;
  const isPlainlyTooLarge = (value: object): boolean => {
    if (types.isTypedArray(value)) return value.length > limit;
    if (Array.isArray(value)) return value.length > limit || value.some(isLargeBuffer);
    // Reading the properties themselves would run their getters twice.
    return Object.keys(value).some((key) => isLargeBuffer(Object.getOwnPropertyDescriptor(value, key)?.value));
  };
  function replacer(this: unknown, key: string, value: unknown): unknown {
    if (typeof value === 'bigint') throw new TypeError(`"${key || field}" is a BigInt; pass it as text`);
    // A lower bound of the size: an element needs a character and a comma, and a field needs its name in quotes, unless JSON omits it.
    if (Array.isArray(this)) minBytes += 2;
    else if (value !== undefined && typeof value !== 'function' && typeof value !== 'symbol') minBytes += key.length + 2;
    if (typeof value === 'string') minBytes += value.length;
    if (minBytes > limit) throw tooLarge();
    if (typeof value !== 'object' || value === null) return value;
    if (isPlainlyTooLarge(value)) throw tooLarge();
    // The replacer is not told when an object ends, so this drops the ended ones. What remains is the path to `value`.
    while (parents.length > 0 && parents.at(-1) !== this) parents.pop();
    // The envelope is one more level.
    if (parents.push(value) >= maxNesting) throw new InvalidValue(`${field}: is nested too deeply`);
    return value;
  }
  if (isLargeBuffer(whole)) throw tooLarge();
  const json = JSON.stringify(whole, replacer) as string | undefined;
  if (Buffer.byteLength(json ?? '') > limit) throw tooLarge();
  return json;
};

/** JSON parsers are recursive and limited in depth. All of them can read this many levels. */
export const maxNesting = 1_000;

/** For parsed JSON only, which has no shared or circular references. */
export const isNestedTooDeep = (value: unknown, levels = maxNesting): boolean => {
  if (typeof value !== 'object' || value === null) return false;
  if (levels === 0) return true;
  return (Array.isArray(value) ? value : Object.values(value)).some((inner) => isNestedTooDeep(inner, levels - 1));
};
