import type { Problem } from '@ordermill/contracts';
import { queryOptions } from '@tanstack/react-query';
import { useState } from 'react';

/** The server refused the request. */
export class ApiProblem extends Error {
  override readonly name = 'ApiProblem';
  readonly status: number;
  readonly code: string;
  /** The message for each invalid field, by its path in the body: `items.0.price`. */
  readonly fields: Readonly<Record<string, string>>;

  constructor({ status, code, detail, title, errors = [] }: Problem) {
    super(detail || title);
    this.status = status;
    this.code = code;
    this.fields = Object.fromEntries(errors.map(({ path, message }) => [path, message]));
  }
}

/** The server did not answer. */
export class NetworkError extends Error {
  override readonly name = 'NetworkError';
}

const transient = new Set([408, 425, 429]);

/** Whether the same request may succeed later. */
export const isTransient = (error: unknown): boolean =>
  error instanceof NetworkError || (error instanceof ApiProblem && (error.status >= 500 || transient.has(error.status)));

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

/** Calls the gateway. Rejects with ApiProblem if it refuses, and with NetworkError if it does not answer. */
export const request = async <Body>(path: string, options: RequestOptions = {}): Promise<Body> => {
  const { method = 'GET', body, signal } = options;
  const init = {
    method,
    headers: headersOf(options),
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    ...(signal ? { signal } : {}),
  };
  const response = await fetch(path, init).catch((cause: unknown) => {
    if (signal?.aborted) throw cause;
    throw new NetworkError('Ordermill cannot be reached. Check your connection.', { cause });
  });
  if (!response.ok) throw await problemIn(response);
  return (response.status === 204 ? undefined : await response.json()) as Body;
};

const headersOf = ({ body, idempotencyKey, ifVersion }: RequestOptions): Record<string, string> => ({
  Accept: 'application/json',
  ...(body === undefined ? {} : { 'Content-Type': 'application/json' }),
  ...(idempotencyKey === undefined ? {} : { 'Idempotency-Key': idempotencyKey }),
  ...(ifVersion === undefined ? {} : { 'If-Match': `"${ifVersion}"` }),
});

const contentType = ({ headers }: Response): string => headers.get('Content-Type') ?? '';

const problemIn = async (response: Response): Promise<ApiProblem> => {
  if (contentType(response).includes('json')) return new ApiProblem((await response.json()) as Problem);
  const { status, statusText } = response;
  return new ApiProblem({ type: 'about:blank', title: statusText || `Error ${status}`, status, detail: '', code: 'unknown' });
};

/** A query that reads a path. */
export const queryOf = <Body>(queryKey: readonly unknown[], path: string) =>
  queryOptions({ queryKey, queryFn: ({ signal }) => request<Body>(path, { signal }) });

/** Adds the parameters that have a value to a path. */
export const withQuery = (path: string, parameters: Readonly<Record<string, string | undefined>>): string => {
  const given = Object.entries(parameters).filter((entry): entry is [string, string] => Boolean(entry[1]));
  return given.length === 0 ? path : `${path}?${new URLSearchParams(given).toString()}`;
};

type Post<Body, Answer> = (body: Body) => Promise<Answer>;

/** Returns a function that posts a body, and that the user can repeat after a lost answer without repeating its effect. */
export const useIdempotentPost = <Body, Answer>(
  path: string,
  options?: Pick<RequestOptions, 'ifVersion'>,
): Post<Body, Answer> => {
  const [action] = useState(() => new IdempotentAction());
  return (body) =>
    action.run(body, (idempotencyKey) => request<Answer>(path, { ...options, method: 'POST', body, idempotencyKey }));
};

/**
 * Sends one action of a user at most once. The idempotency key stays the same while the outcome is unknown, so a retry cannot repeat the
 * action. After a definite answer, or with another body, the next call is a new action with a new key.
 */
export class IdempotentAction {
  #body: string | undefined;
  #key = '';

  async run<Answer>(body: unknown, send: (idempotencyKey: string) => Promise<Answer>): Promise<Answer> {
    const text = JSON.stringify(body);
    if (this.#body !== text) this.#key = crypto.getRandomValues(new Uint32Array(4)).join('-');
    this.#body = text;
    try {
      const answer = await send(this.#key);
      this.#body = undefined;
      return answer;
    } catch (error) {
      if (error instanceof ApiProblem && !isTransient(error)) this.#body = undefined;
      throw error;
    }
  }
}
