import { DomainError, isError } from '@ordermill/kernel';
import * as client from 'openid-client';
import { z } from 'zod';

/** The provider has answered, and refuses the sign-in or the refresh. */
export class ProviderRefusal extends Error {}

/** The provider refused one method of sending the secret, and then the grant. If the secret is right, a new grant will work. */
export class GrantUsedUp extends ProviderRefusal {}

/** A failed request to the provider, with as much of its answer as there is. */
export interface Failure {
  readonly cause: unknown;
  readonly status?: number;
  /** The OAuth error, such as `invalid_grant`. */
  readonly code?: string | undefined;
  readonly description?: unknown;
}

const errorBody = z.object({ error: z.string(), error_description: z.unknown().optional() });

/** openid-client keeps the provider's answer in a different place for each class of error, and never in the message. */
export const readFailure = async (cause: unknown): Promise<Failure> => {
  if (cause instanceof client.AuthorizationResponseError)
    return { cause, code: cause.error, description: cause.error_description };
  if (cause instanceof client.ResponseBodyError)
    return { cause, status: cause.status, code: cause.error, description: cause.error_description };
  if (cause instanceof client.WWWAuthenticateChallengeError) {
    const body: unknown = await cause.response.json().catch(() => undefined);
    const answer = errorBody.safeParse(body).data ?? cause.cause[0]?.parameters;
    return { cause, status: cause.status, code: answer?.error, description: answer?.error_description };
  }
  return isError(cause) && cause.cause instanceof Response ? { cause, status: cause.cause.status } : { cause };
};

const tryAgainCodes: ReadonlySet<string | undefined> = new Set(['temporarily_unavailable', 'server_error', 'slow_down']);

/** RFC 6749 prescribes `invalid_client`, but some providers send `unauthorized_client` or only a status. */
export const refusesClient = ({ status, code }: Failure): boolean => {
  if (status === undefined || code === 'invalid_grant' || tryAgainCodes.has(code)) return false;
  return status === 401 || status === 403 || code === 'invalid_client' || code === 'unauthorized_client';
};

/** A refusal ends a session, so an error page without an OAuth error, which may come from a proxy, counts as an outage. */
export const isRefusal = ({ cause, status = 400, code }: Failure): boolean => {
  if (code !== undefined) return status < 500 && status !== 408 && status !== 429 && !tryAgainCodes.has(code);
  return cause instanceof client.ClientError && /INVALID_RESPONSE|CLAIM|JWT/.test(cause.code ?? '');
};

/** Returns a ProviderRefusal or `identity_provider_unavailable`. Removes `secrets`, because some providers repeat what they were sent. */
export const toError = (failure: Failure, secrets: readonly string[]): Error => {
  const { cause } = failure;
  const answer = describeAnswer(failure, secrets);
  if (isRefusal(failure)) return new ProviderRefusal(answer ?? 'the answer of the provider is not valid', { cause });
  const detail = 'The sign-in provider cannot be reached. Try again in a moment.';
  return new DomainError('unavailable', 'identity_provider_unavailable', detail, {
    cause: answer === undefined ? cause : new Error(answer, { cause }),
  });
};

export const toGrantUsedUp = (first: Failure, second: Failure, secrets: readonly string[]): GrantUsedUp => {
  const answers = [first, second].map((failure) => describeAnswer(failure, secrets));
  return new GrantUsedUp(answers.join('. With the other method of sending the secret, '), { cause: second.cause });
};

const maxAnswerLength = 400;

const describeAnswer = (failure: Failure, secrets: readonly string[]): string | undefined => {
  const { status, code, description } = failure;
  let answer = [status?.toString(), code, description].filter((part) => typeof part === 'string').join(', ');
  if (answer === '') return undefined;
  for (const secret of secrets.filter(Boolean))
    answer = answer.replaceAll(secret, '[hidden]').replaceAll(encodeURIComponent(secret), '[hidden]');
  const advice = refusesClient(failure) ? '; check OIDC_CLIENT_ID and OIDC_CLIENT_SECRET' : '';
  return `the provider answered ${answer.slice(0, maxAnswerLength)}${advice}`;
};
