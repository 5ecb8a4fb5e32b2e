import type { Clock } from '@ordermill/kernel';
import { Stripe } from 'stripe';
import {
  type GatewayCharge,
  type GatewayRefund,
  gatewayUnavailable,
  PaymentGateway,
  type RefundOutcome,
} from '../../../application/ports/payment-gateway.js';
import type { ChargeOutcome } from '../../../domain/collecting/attempts.js';
import type { Card } from '../../../domain/collecting/card.js';
import type { Capture } from '../../../domain/payment.js';
import type { GatewayReport } from '../../../domain/reports/report.js';
import { stripeAmount } from './amounts.js';
import { withBackoff } from './backoff.js';
import { isInvalid, isKeySpent, isKeyTaken, withSafeErrors } from './errors.js';
import { labelled } from './labels.js';
import type { StripePageSettings } from './methods.js';
import { StripePages } from './pages.js';
import { readReport, sendRefund } from './refunds.js';
import type { RefusedPages } from './refusal-watch.js';

export interface StripeOptions {
  readonly secretKey: string;
  /** `https://api.stripe.com`, or a server for tests. */
  readonly url: URL;
  /** Milliseconds until a request without an answer fails, default 10 s. Its outcome is unknown then. */
  readonly timeoutMs?: number;
}

/** The version of Stripe's API that this adapter was written for. Without it, an update of the package `stripe` would choose another. */
const stripeApiVersion: string = '2026-10-28.endive';

/** Repeats only requests that Stripe turned away. Timers repeat those without an answer, with the same idempotency key. */
export const stripeClient = ({ secretKey, url, timeoutMs = 10_000 }: StripeOptions): Stripe => {
  const protocol = url.protocol === 'http:' ? 'http' : 'https';
  const port = url.port || (protocol === 'http' ? 80 : 443);
  return new Stripe(secretKey, {
    apiVersion: stripeApiVersion as Stripe.LatestApiVersion,
    httpClient: withBackoff(Stripe.createNodeHttpClient()),
    host: url.hostname,
    port,
    protocol,
    timeout: timeoutMs,
    maxNetworkRetries: 0,
    telemetry: false,
  });
};

type IntentAnswer = { readonly type: 'exists'; readonly id: string } | { readonly type: 'refused'; readonly code: string };

// Stripe may forget an idempotency key after 24 hours, so this leaves a margin of one hour.
const keyIsKnownForMs = 23 * 3_600_000;

/**
 * Charges cards through Stripe. An attempt is a PaymentIntent, created without a card and confirmed with one by a second request. Its
 * idempotency key is the id of the attempt, so that another process finds the same intent. That process can cancel the intent, so that
 * a late request charges nothing.
 */
export class StripeGateway extends PaymentGateway {
  override readonly pages: StripePages;

  constructor(
    private readonly stripe: Stripe,
    private readonly clock: Clock,
    { methods = ['card'] }: StripePageSettings = {},
    watch?: RefusedPages,
  ) {
    super();
    this.pages = new StripePages(stripe, methods, watch);
  }

  override charge(charge: GatewayCharge, card: Card): Promise<ChargeOutcome> {
    return this.finish(charge, (intent) => this.confirm(intent, charge.attemptId, card));
  }

  override resolve(charge: GatewayCharge): Promise<ChargeOutcome> {
    return this.finish(charge, async (intent) => this.settle(await this.stripe.paymentIntents.retrieve(intent)));
  }

  override refund(refund: GatewayRefund): Promise<RefundOutcome> {
    return withSafeErrors(() => sendRefund(this.stripe, refund));
  }

  override report(capture: Capture): Promise<GatewayReport> {
    return withSafeErrors(() => readReport(this.stripe, capture));
  }

  override supportsAmount({ amount, currency }: Pick<GatewayCharge, 'amount' | 'currency'>): boolean {
    return stripeAmount(amount, currency) !== undefined;
  }

  private finish(charge: GatewayCharge, work: (intent: string) => Promise<ChargeOutcome>): Promise<ChargeOutcome> {
    return withSafeErrors(async () => {
      const ageMs = this.clock.now().getTime() - Date.parse(charge.startedAt);
      if (ageMs > keyIsKnownForMs) return this.resolveOld(charge);
      const intent = await this.createOrFindIntent(charge);
      return intent.type === 'refused' ? declined(intent.code) : work(intent.id);
    });
  }

  /** If the attempt has an intent already, Stripe answers its idempotency key with that intent. */
  private async createOrFindIntent({ attemptId, orderId, amount, currency, label }: GatewayCharge): Promise<IntentAnswer> {
    const units = stripeAmount(amount, currency);
    if (units === undefined) return { type: 'refused', code: 'amount_not_chargeable' };
    try {
      const { id } = await this.stripe.paymentIntents.create(
        {
          amount: units,
          currency: currency.toLowerCase(),
          allowed_payment_method_types: ['card'],
          ...labelled({ attemptId, orderId }, label),
        },
        { idempotencyKey: attemptId },
      );
      return { type: 'exists', id };
    } catch (error) {
      // If the key was used with other parameters, the intent exists and may be charged.
      if (isRefusal(error) && !isKeyTaken(error)) return { type: 'refused', code: error.code ?? 'not_processed' };
      throw error;
    }
  }

  private async confirm(intent: string, attemptId: string, card: Card): Promise<ChargeOutcome> {
    const { number, securityCode: cvc, month, year } = card.details();
    try {
      const { id } = await this.stripe.paymentMethods.create(
        { type: 'card', card: { number, cvc, exp_month: month, exp_year: year } },
        { idempotencyKey: `${attemptId}-card` },
      );
      const confirmed = await this.stripe.paymentIntents.confirm(
        intent,
        { payment_method: id, error_on_requires_action: true },
        { idempotencyKey: `${attemptId}-confirm` },
      );
      return await this.settle(confirmed);
    } catch (error) {
      if (isDecline(error)) return declined(declineCode(error));
      if (!isRefusal(error)) throw error;
    }
    return this.settle(await this.stripe.paymentIntents.retrieve(intent));
  }

  /** Returns the outcome of an intent. Cancels an unfinished intent, so that it can no longer be charged. */
  private async settle(intent: Stripe.PaymentIntent): Promise<ChargeOutcome> {
    const { id, status } = intent;
    if (status === 'succeeded' || status === 'canceled') return chargeOutcome(intent);
    if (status === 'processing') throw gatewayUnavailable();
    return chargeOutcome(await this.stripe.paymentIntents.cancel(id));
  }

  /** Searches by metadata, because Stripe may have forgotten the key. The index is only minutes behind. */
  private async resolveOld({ attemptId }: GatewayCharge): Promise<ChargeOutcome> {
    const { data } = await this.stripe.paymentIntents.search({ query: `metadata['attemptId']:'${attemptId}'` });
    const [intent] = data;
    return intent ? this.settle(await this.stripe.paymentIntents.retrieve(intent.id)) : declined('not_processed');
  }
}

const declined = (code: string): ChargeOutcome => ({ status: 'declined', code });

const chargeOutcome = ({ id, status, last_payment_error: error }: Stripe.PaymentIntent): ChargeOutcome =>
  status === 'succeeded' ? { status: 'captured', reference: id } : declined(error ? declineCode(error) : 'not_processed');

// Stripe's codes, and the codes of our API: https://docs.stripe.com/error-codes
const ourCodes: ReadonlyMap<string, string> = new Map([
  ['invalid_number', 'incorrect_number'],
  ['invalid_cvc', 'incorrect_cvc'],
  ['invalid_expiry_month', 'expired_card'],
  ['invalid_expiry_year', 'expired_card'],
]);

interface Decline {
  readonly code?: string | undefined;
  readonly decline_code?: string | undefined;
}

/** Why a card was declined. Hides other reasons of the bank, such as a stolen card, from the person who pays. */
const declineCode = ({ code = 'card_declined', decline_code: reason }: Decline): string =>
  code === 'card_declined' && reason === 'insufficient_funds' ? reason : (ourCodes.get(code) ?? code);

/** The library creates a card error for every status 402, also if the account may not send card numbers. */
const isDecline = (error: unknown): error is Stripe.errors.StripeCardError =>
  error instanceof Stripe.errors.StripeCardError && error.rawType === 'card_error';

/** Repeating the request would give the same error. */
const isRefusal = (error: unknown): error is Stripe.errors.StripeError => isInvalid(error) || isKeySpent(error);
