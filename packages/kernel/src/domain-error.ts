/** What went wrong. HTTP maps it to a status; a consumer maps it to a retry or a dead letter. */
export type ErrorKind =
  | 'invalid'
  | 'unauthenticated'
  | 'payment-required'
  | 'forbidden'
  | 'not-found'
  | 'conflict'
  | 'precondition-failed'
  | 'unprocessable'
  | 'unavailable';

/** An invalid field of the input. `path` has names and indexes: `items.0.price`. */
export interface FieldError {
  readonly path: string;
  readonly message: string;
}

/** An expected failure. Clients rely on its `code`. */
export class DomainError extends Error {
  override readonly name = 'DomainError';
  readonly errors: readonly FieldError[];

  constructor(
    readonly kind: ErrorKind,
    readonly code: string,
    message: string,
    options: { readonly errors?: readonly FieldError[]; readonly cause?: unknown } = {},
  ) {
    super(message, { cause: options.cause });
    this.errors = options.errors ?? [];
  }

  /** Whether a retry would fail too. By default, only `unavailable` is temporary. */
  get permanent(): boolean {
    return this.kind !== 'unavailable';
  }
}

export const invalidField = (path: string, message: string): DomainError =>
  new DomainError('invalid', 'invalid_request', `${path}: ${message}`, { errors: [{ path, message }] });

/** Use it instead of `instanceof Error`, which is false for Node's own errors under Jest, because they come from another realm. */
export const isError = (value: unknown): value is Error => {
  if (value instanceof Error) return true;
  const tag = Object.prototype.toString.call(value);
  return tag === '[object Error]' || tag === '[object DOMException]';
};
