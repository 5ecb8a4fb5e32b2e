import { DomainError, type FieldError } from './domain-error.js';

/**
 * Parses the input of a request with a schema of Zod, such as those of `@ordermill/contracts`. Throws `invalid_request` with
 * every invalid field, at most 20. After an unknown field, the message lists the known fields.
 */
export const parseInput = <Output>(schema: Schema<Output>, value: unknown): Output => {
  const parsed = schema.safeParse(value, { error: messageOf });
  if (!parsed.success) throw invalid(parsed.error.issues.flatMap(fieldErrors), adviceFor(parsed.error.issues));
  const unstorable = unstorableStrings(parsed.data);
  if (unstorable.length > 0) throw invalid(unstorable);
  return parsed.data;
};

/**
 * Parses the input of an exported use case. Throws `unauthenticated` if the input has a field for its user that names nobody, as
 * `userId: ctx.state.user?.id` does for a visitor. Only an input without that field can act for the shop.
 */
export const parseCall = <Output>(schema: Schema<Output>, input: unknown): Output => {
  const fields = Object(input) as Readonly<Record<string, unknown>>;
  const emptyField = ['userId', 'requestedBy'].find((field) => field in fields && !fields[field]);
  if (emptyField) throw unauthenticated(`Sign in first. The call has ${emptyField}, but it names no user.`);
  return parseInput(schema, input);
};

/** The id of the signed-in customer. Throws `unauthenticated` for a visitor, however the caller's own sign-in represents one. */
export const requireCustomer = (userId: unknown): string => {
  if (typeof userId === 'string' && userId !== '') return userId;
  const message = userId ? `The id of the signed-in user must be a string, but its type is ${typeof userId}.` : 'Sign in first.';
  throw unauthenticated(message);
};

const unauthenticated = (message: string): DomainError => new DomainError('unauthenticated', 'unauthenticated', message);

// The parts of Zod that this file uses. They are written out because the kernel has no dependencies.

interface Schema<Output> {
  safeParse(
    value: unknown,
    options: { readonly error: (issue: RawIssue) => string | undefined },
  ):
    | { readonly success: true; readonly data: Output }
    | { readonly success: false; readonly error: { readonly issues: readonly Issue[] } };
}

interface Issue {
  readonly code: string;
  readonly path: readonly PropertyKey[];
  readonly message: string;
  readonly keys?: readonly string[];
}

interface Limit {
  readonly origin: string;
  readonly inclusive?: boolean | undefined;
}

/** An issue before it has a message. */
type RawIssue =
  | { readonly code: 'invalid_type'; readonly input?: unknown; readonly expected: string }
  | { readonly code: 'invalid_value'; readonly values: readonly unknown[] }
  | { readonly code: 'invalid_format'; readonly format: string }
  | ({ readonly code: 'too_small'; readonly minimum: number | bigint } & Limit)
  | ({ readonly code: 'too_big'; readonly maximum: number | bigint } & Limit)
  | { readonly code: 'not_multiple_of' | 'unrecognized_keys' | 'invalid_union' | 'invalid_key' | 'invalid_element' | 'custom' };

const invalid = (all: readonly FieldError[], advice?: string): DomainError => {
  const errors = all.slice(0, 20);
  const message = errors.map((error) => `${error.path}: ${error.message}`).join('; ');
  return new DomainError('invalid', 'invalid_request', advice ? `${message}. ${advice}` : message, { errors });
};

/** Only the first object with an unknown field gets the advice, which keeps the message short. */
const adviceFor = (issues: readonly Issue[]): string | undefined =>
  issues.find(({ code }) => code === 'unrecognized_keys')?.message;

const listKnownFields = (schema: unknown): string | undefined => {
  if (typeof schema !== 'object' || schema === null || !('shape' in schema)) return undefined;
  if (typeof schema.shape !== 'object' || schema.shape === null) return undefined;
  const names = Object.keys(schema.shape);
  return names.length > 0 ? `The known fields are: ${names.join(', ')}.` : 'No fields are expected.';
};

const fieldErrors = (issue: Issue): FieldError[] =>
  issue.code === 'unrecognized_keys' && issue.keys
    ? issue.keys.map((key) => ({ path: pathOf([...issue.path, withoutCardNumber(key)]), message: 'is not a known field' }))
    : [{ path: pathOf(issue.path), message: issue.message }];

const pathOf = (keys: readonly PropertyKey[]): string => keys.map(String).join('.').slice(0, 200) || 'body';

/** A client may send a card number as the name of a field. */
const withoutCardNumber = (key: string): string => key.replaceAll(/\d(?:[ -]?\d){11,}/g, '…');

/** PostgreSQL cannot store NUL and unpaired surrogates. */
const unstorableStrings = (value: unknown, path: readonly PropertyKey[] = []): FieldError[] => {
  if (typeof value === 'string')
    return /[\0\p{Surrogate}]/u.test(value)
      ? [{ path: pathOf(path), message: 'must not contain NUL or an unpaired surrogate' }]
      : [];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, child]) => [
    ...unstorableStrings(key, path),
    ...unstorableStrings(child, [...path, key]),
  ]);
};

/** Messages for schemas that define none. */
const messageOf = (issue: RawIssue): string | undefined => {
  if (issue.code === 'unrecognized_keys') return 'inst' in issue ? listKnownFields(issue.inst) : undefined;
  if (issue.code === 'invalid_type')
    return issue.input === undefined ? 'is required' : `must be of type ${issue.expected === 'int' ? 'integer' : issue.expected}`;
  if (issue.code === 'invalid_value')
    return `must be ${issue.values.length > 1 ? 'one of ' : ''}${issue.values.map(String).join(', ')}`;
  if (issue.code === 'too_small') return limit(issue.inclusive === false ? 'more than' : 'at least', issue.minimum, issue.origin);
  if (issue.code === 'too_big') return limit(issue.inclusive === false ? 'less than' : 'at most', issue.maximum, issue.origin);
  return issue.code === 'invalid_format' ? formats[issue.format] : undefined;
};

/** `must have at least 2 characters`, `must be at most 10`. */
const limit = (comparison: string, amount: number | bigint, origin: string): string => {
  const unit = units[origin];
  return unit ? `must have ${comparison} ${amount} ${unit[Number(amount) === 1 ? 0 : 1]}` : `must be ${comparison} ${amount}`;
};

const units: Readonly<Record<string, readonly [one: string, many: string]>> = {
  string: ['character', 'characters'],
  array: ['entry', 'entries'],
};

const formats: Readonly<Record<string, string>> = {
  uuid: 'must be a UUID',
  datetime: 'must be a time with its offset, such as 2026-11-21T05:53:17Z',
  date: 'must be a date, such as 2026-11-21',
};
