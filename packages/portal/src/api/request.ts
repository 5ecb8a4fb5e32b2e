import type { Problem } from '@ordermill/contracts';
import { queryOptions, useMutation, type UseMutationOptions } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { useLeaveQuestion } from '../components/leave-question.js';
import { toast } from '../components/toasts.js';

/** The server refused the request. */
export class ApiProblem extends Error {
  override readonly name = 'ApiProblem';
  readonly status: number;
  readonly code: string;
  /** The message for each invalid field, by its path in the body: `items.0.price`. */
  readonly fields: Readonly<Record<string, string>>;

  constructor({ status, code, detail, title, errors = [] }: Problem) {
    super(errors.reduce((text, { path }) => text.replace(`${path}: `, `${nameField(path)}: `), detail || title));
    this.status = status;
    this.code = code;
    this.fields = Object.fromEntries(errors.map(({ path, message }) => [path, message]));
  }
}

/** `shippingAddress.name` becomes `Shipping address name`, and `items.0.price` becomes `Item 1 price`. */
const nameField = (path: string): string =>
  path
    .replaceAll(/s?\.(\d+)\b/g, (_, index: string) => ` ${Number(index) + 1}`)
    .replaceAll(/\.|(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .replace(/^./, (first) => first.toUpperCase());

/** The server did not answer. */
export class NetworkError extends Error {
  override readonly name = 'NetworkError';
}

/** A change got no definite answer, so it may have happened or not. The message says why the answer is missing. */
export class UnknownOutcome extends Error {
  override readonly name = 'UnknownOutcome';

  constructor(override readonly cause: Error) {
    super(cause.message);
  }
}

export const isUnknown = (error: unknown): error is UnknownOutcome => error instanceof UnknownOutcome;

const transient = new Set([408, 425, 429]);

/** Whether the same request may succeed later. */
export const isTransient = (error: unknown): error is Error =>
  error instanceof NetworkError || (error instanceof ApiProblem && (error.status >= 500 || transient.has(error.status)));

/** Whether a retry may have failed before the service handled it. If so, the first request's outcome is still unknown. */
export const isTurnedAway = (error: unknown): error is Error =>
  isTransient(error) || (error instanceof ApiProblem && (error.status === 401 || error.status === 403));

export const isNotFound = (error: unknown): error is ApiProblem => error instanceof ApiProblem && error.status === 404;

export const isSessionEnded = (error: unknown): boolean => error instanceof ApiProblem && error.status === 401;

interface RequestOptions {
  readonly method?: 'GET' | 'POST' | 'DELETE';
  readonly body?: unknown;
  readonly idempotencyKey?: string;
  /** The version of the order that the user has seen. */
  readonly ifVersion?: number;
  readonly signal?: AbortSignal;
}

/**
 * Calls the gateway. Rejects with ApiProblem if it refuses. Without an answer, a read rejects with NetworkError, and a change with
 * UnknownOutcome.
 */
export const request = async <Body>(path: string, options: RequestOptions = {}): Promise<Body> => {
  const { method = 'GET', body, signal = null } = options;
  const init = { method, headers: headersOf(options), body: body === undefined ? null : JSON.stringify(body), signal };
  try {
    const response = await fetch(path, init);
    if (!response.ok) throw await problemIn(response);
    return (response.status === 204 ? undefined : await response.json()) as Body;
  } catch (cause) {
    if (signal?.aborted) throw cause;
    const error = cause instanceof ApiProblem ? cause : new NetworkError(unreachable, { cause });
    throw method !== 'GET' && mayHaveActed(error) ? new UnknownOutcome(error) : error;
  }
};

const unreachable = 'Ordermill cannot be reached. Check your connection.';

const definiteFailures = new Set(['internal_error', 'starting', 'identity_provider_unavailable']);

/**
 * A server error that is not in `definiteFailures` may come after the change was made. A failed check of the order policy or the sign-in
 * changes nothing, but shares its code with a dropped connection, so it is recognised by its message.
 */
const mayHaveActed = (error: Error): boolean =>
  !(error instanceof ApiProblem) ||
  (error.status >= 500 &&
    !definiteFailures.has(error.code) &&
    !/^The (shop's rules|sign-in) could not be checked/.test(error.message));

const headersOf = ({ body, idempotencyKey, ifVersion }: RequestOptions): Record<string, string> => ({
  Accept: 'application/json',
  ...(body === undefined ? {} : { 'Content-Type': 'application/json' }),
  ...(idempotencyKey === undefined ? {} : { 'Idempotency-Key': idempotencyKey }),
  ...(ifVersion === undefined ? {} : { 'If-Match': `"${ifVersion}"` }),
});

/** A proxy may answer with a page, or with JSON of its own. */
const problemIn = async (response: Response): Promise<ApiProblem> => {
  const { status, statusText, headers } = response;
  const body = (headers.get('Content-Type')?.includes('json') ? await response.json() : {}) as Partial<Problem>;
  const title = statusText || `Error ${status}`;
  return new ApiProblem({ type: 'about:blank', title, detail: '', code: 'unknown', ...body, status });
};

/** A query that reads a path. */
export const queryOf = <Body>(queryKey: readonly unknown[], path: string) =>
  queryOptions({ queryKey, queryFn: ({ signal }) => request<Body>(path, { signal }) });

/** Adds the parameters that have a value to a path. */
export const withQuery = (path: string, parameters: Readonly<Record<string, string | undefined>>): string => {
  const given = Object.entries(parameters).filter((entry): entry is [string, string] => Boolean(entry[1]));
  return given.length === 0 ? path : `${path}?${new URLSearchParams(given).toString()}`;
};

type Send<Body, Answer> = (body: Body, idempotencyKey: string, isRepetition?: boolean) => Promise<Answer>;

export const postTo =
  <Body, Answer>(path: string): Send<Body, Answer> =>
  (body, idempotencyKey) =>
    request(path, { method: 'POST', body, idempotencyKey });

/**
 * A mutation that happens at most once. After a lost answer, its error stays an UnknownOutcome, even through `reset`, until `mutate` has
 * repeated the same request and got a definite answer. Show `NoAnswer` in place of the input meanwhile, as `Confirm` does.
 */
export const useAction = <Body, Answer>(
  send: Send<Body, Answer>,
  options: Omit<UseMutationOptions<Answer, Error, Body>, 'mutationFn'>,
) => {
  const [action] = useState(() => new IdempotentAction<Answer>());
  const mutationFn = (body: Body): Promise<Answer> => action.run((key) => send(body, key, !!action.unanswered));
  const mutation = useMutation({ ...options, mutationFn });
  useLeaveQuestion((isUnloading) => !!(action.unanswered ?? (isUnloading && action.running)) && `${notKnown} Leave anyway?`);
  // The page can also close without asking, for example when the session ends.
  useEffect(() => () => action.unanswered && toast(`${notKnown} Check that before you repeat it.`), [action]);
  const reset = (): void => {
    // A reset in flight would hide the outcome too.
    if (!action.unanswered && !mutation.isPending) mutation.reset();
  };
  return { ...mutation, error: action.unanswered?.error ?? mutation.error, reset };
};

const notKnown = 'Your last change got no answer, but it may have gone through.';

type Attempt<Answer> = (idempotencyKey: string) => Promise<Answer>;

/** While the outcome of a request is unknown, `run` repeats that request with its key, instead of sending a new one. */
export class IdempotentAction<Answer> {
  unanswered: { readonly attempt: Attempt<Answer>; readonly key: string; readonly error: UnknownOutcome } | undefined;
  running: Promise<Answer> | undefined;

  /** The second click of a double click can come before the button is disabled. It then shares the request of the first. */
  run(next: Attempt<Answer>): Promise<Answer> {
    return (this.running ??= this.send(next).finally(() => (this.running = undefined)));
  }

  private async send(next: Attempt<Answer>): Promise<Answer> {
    const { attempt, key } = this.unanswered ?? { attempt: next, key: crypto.getRandomValues(new Uint32Array(4)).join('-') };
    try {
      const answer = await attempt(key);
      this.unanswered = undefined;
      return answer;
    } catch (cause) {
      const error = this.unanswered && isTurnedAway(cause) ? new UnknownOutcome(cause) : cause;
      this.unanswered = isUnknown(error) ? { attempt, key, error } : undefined;
      throw error;
    }
  }
}
