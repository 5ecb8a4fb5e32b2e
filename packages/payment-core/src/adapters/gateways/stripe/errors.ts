import { DomainError } from '@ordermill/kernel';
import { Stripe } from 'stripe';
import { gatewayUnavailable } from '../../../application/ports/payment-gateway.js';

/** Stripe has not carried out the request. */
export const isInvalid = (error: unknown): error is Stripe.errors.StripeError =>
  error instanceof Stripe.errors.StripeInvalidRequestError;

/** As `isInvalid`, or the request was valid and has failed. The library creates a card error for every status 402. */
export const isRejected = (error: unknown): error is Stripe.errors.StripeError =>
  isInvalid(error) || error instanceof Stripe.errors.StripeCardError;

/** The account does not have the object, for example after a change from a test key to a live key. */
export const isMissing = (error: unknown): boolean => isInvalid(error) && error.code === 'resource_missing';

/**
 * The idempotency key will not tell what happened: look it up. After an error of its own, Stripe repeats this error for the key, whether or not it has
 * carried out the request. https://docs.stripe.com/error-low-level
 */
export const isKeySpent = (error: unknown): boolean =>
  isKeyTaken(error) || (error instanceof Stripe.errors.StripeAPIError && error.headers?.['idempotent-replayed'] === 'true');

/** Another request with the key is still running. */
export const isKeyBusy = (error: unknown): boolean => error instanceof Stripe.errors.StripeError && error.statusCode === 409;

/** The key was used for another request, which Stripe may have carried out. */
export const isKeyTaken = (error: unknown): boolean => error instanceof Stripe.errors.StripeIdempotencyError;

const keyRefused = (cause: Error): DomainError =>
  new DomainError(
    'unavailable',
    'gateway_unavailable',
    'The payment gateway refused the key of this shop. Its operator must check STRIPE_SECRET_KEY.',
    { cause },
  );

/** Replaces errors of the library: they contain Stripe's answer, which may repeat card data. Keeps only what names the kind of error. */
export const withSafeErrors = async <Answer>(work: () => Promise<Answer>): Promise<Answer> => {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof Stripe.errors.StripeError)) throw error;
    const { type, statusCode, code, requestId } = error;
    const reason = error instanceof Stripe.errors.StripeConnectionError ? error.message : undefined;
    const cause = new Error([type, statusCode, code, requestId, reason].filter(Boolean).join(' '));
    throw statusCode === 401 || statusCode === 403 ? keyRefused(cause) : gatewayUnavailable(cause);
  }
};
