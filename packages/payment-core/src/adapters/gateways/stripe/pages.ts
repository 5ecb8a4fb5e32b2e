import { orderNumberOf } from '@ordermill/contracts';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Stripe } from 'stripe';
import { type GatewayCheckout, type PaymentPages, shopProblem } from '../../../application/ports/payment-gateway.js';
import type { PageState } from '../../../domain/collecting/checkout.js';
import { failures } from '../../../domain/refunds/refund.js';
import { fromStripeAmount, stripeAmount } from './amounts.js';
import { isInvalid, isKeyBusy, isKeySpent, isMissing, isRejected, withSafeErrors } from './errors.js';
import { labelled } from './labels.js';
import type { RefusedPages } from './refusal-watch.js';

const whileBusy = { tries: 10, pauseMs: 300 };
const clockDifferenceSeconds = 300;
const shortestLifetimeMs = 30 * 60_000;

/**
 * Stripe Checkout. A page is a session, and its idempotency key is the id of the checkout. If the parameters change between two requests
 * for a checkout, as with other `methods` or another release, Stripe refuses the key, and the first session is looked up.
 */
export class StripePages implements PaymentPages {
  constructor(
    private readonly stripe: Stripe,
    private readonly methods: readonly string[],
    private readonly watch?: RefusedPages,
  ) {}

  open(checkout: GatewayCheckout): Promise<PageState> {
    return withSafeErrors(async () => {
      const units = stripeAmount(checkout.amount, checkout.currency);
      if (units === undefined) return { status: 'refused', code: 'amount_not_chargeable' };
      try {
        const session = await this.createFor(checkout, units);
        // A repeated answer shows the session as it was at first.
        return session.lastResponse.headers['idempotent-replayed'] === 'true' ? await this.read(session.id) : stateOf(session);
      } catch (error) {
        if (isKeySpent(error)) return this.find(checkout);
        if (!isRejected(error)) throw error;
        const { requestId, code, param } = error;
        if (belongsToOrder(error, checkout)) return { status: 'refused', code: code ?? `invalid ${param ?? 'request'}` };
        this.watch?.recordRefusedPage(`request ${requestId ?? 'unknown'}, code ${code ?? 'none'}, parameter ${param ?? 'none'}`);
        return { status: 'refused', code: shopProblem };
      }
    });
  }

  read(pageId: string): Promise<PageState> {
    return withSafeErrors(async () => {
      try {
        return stateOf(await this.stripe.checkout.sessions.retrieve(pageId, { expand: ['payment_intent'] }));
      } catch (error) {
        // If the key was wrong and the page is paid, the sweep finds the money later.
        if (isMissing(error)) return { status: 'expired' };
        throw error;
      }
    });
  }

  close(pageId: string): Promise<PageState> {
    return withSafeErrors(async () => {
      try {
        return stateOf(await this.stripe.checkout.sessions.expire(pageId));
      } catch (error) {
        // Stripe expires only open sessions.
        const state = isInvalid(error) ? await this.read(pageId) : undefined;
        if (!state || state.status === 'open') throw error;
        return state;
      }
    });
  }

  /** An email address that Stripe finds invalid must not keep the order from being paid. The page then asks for one. */
  private async createFor(checkout: GatewayCheckout, units: number): Promise<Stripe.Response<Stripe.Checkout.Session>> {
    const { checkoutId, label } = checkout;
    const parameters = parametersOf(checkout, units, this.methods);
    if (label?.email === undefined) return this.create(parameters, checkoutId);
    try {
      return await this.create({ ...parameters, customer_email: label.email }, checkoutId);
    } catch (error) {
      const isEmailRefused = isInvalid(error) && (error.param === 'customer_email' || error.code === 'email_invalid');
      if (!isEmailRefused) throw error;
      return this.create(parameters, `${checkoutId}-without-email`);
    }
  }

  /** Waits for another request with the same key, as after a double click. */
  private async create(
    parameters: Stripe.Checkout.SessionCreateParams,
    idempotencyKey: string,
  ): Promise<Stripe.Response<Stripe.Checkout.Session>> {
    for (let tries = 1; ; tries += 1) {
      try {
        return await this.stripe.checkout.sessions.create(parameters, { idempotencyKey });
      } catch (error) {
        if (!isKeyBusy(error) || tries === whileBusy.tries) throw error;
        await sleep(whileBusy.pauseMs);
      }
    }
  }

  private async find({ checkoutId, startedAt }: GatewayCheckout): Promise<PageState> {
    const created = { gte: secondsOf(startedAt) - clockDifferenceSeconds };
    for await (const session of this.stripe.checkout.sessions.list({ created, limit: 100 }))
      if (session.metadata?.['checkoutId'] === checkoutId) return this.read(session.id);
    return { status: 'refused', code: failures.unknown };
  }
}

/** Every other refusal counts as a problem of the shop, so that one which we did not foresee reaches the operator. */
const belongsToOrder = ({ rawType, code, param }: Stripe.errors.StripeError, { expiresAt }: GatewayCheckout): boolean => {
  if (rawType === 'card_error' || code === 'amount_too_small' || code === 'amount_too_large') return true;
  // A checkout that is repeated late has too little time left.
  if (param === 'expires_at') return Date.parse(expiresAt) - Date.now() < shortestLifetimeMs;
  return /\b(unit_amount|currency)\b/.test(param ?? '');
};

const parametersOf = (
  { checkoutId, orderId, currency, returnUrl, expiresAt, label }: GatewayCheckout,
  units: number,
  methods: readonly string[],
): Stripe.Checkout.SessionCreateParams => {
  const intent = labelled({ orderId, checkoutId }, label);
  const name = `Order #${orderNumberOf(orderId)}`;
  return {
    mode: 'payment',
    line_items: [{ quantity: 1, price_data: { currency: currency.toLowerCase(), unit_amount: units, product_data: { name } } }],
    // This is only a filter: Stripe leaves out the methods that do not suit the account, the currency or the amount.
    allowed_payment_method_types: [...methods],
    adaptive_pricing: { enabled: false },
    // Some accounts default to Managed Payments, where Stripe is the seller, adds tax and refuses a list of methods.
    managed_payments: { enabled: false },
    success_url: returnUrl,
    cancel_url: returnUrl,
    expires_at: secondsOf(expiresAt),
    client_reference_id: orderId,
    metadata: intent.metadata,
    payment_intent_data: intent,
  };
};

const secondsOf = (time: string): number => Math.floor(Date.parse(time) / 1_000);

const stateOf = (session: Stripe.Checkout.Session): PageState => {
  const { id, url, status, payment_intent: intent, amount_total: units } = session;
  const currency = session.currency?.toUpperCase();
  if (session.payment_status === 'paid' && intent && units && currency) {
    const reference = typeof intent === 'string' ? intent : intent.id;
    return { status: 'paid', capture: { reference, amount: fromStripeAmount(units, currency), currency } };
  }
  if (status === 'expired') return { status: 'expired' };
  if (status === 'complete' && intent && typeof intent !== 'string') return stateOfSlowPayment(id, intent);
  return status === 'open' && url ? { status: 'open', pageId: id, url } : { status: 'processing', pageId: id };
};

/**
 * A session stays complete and unpaid both while a debit is under way and after it has failed, so only its intent shows the failure.
 * Nobody can pay a complete session again. In an open session, the same status of the intent only means that a card was declined.
 */
const stateOfSlowPayment = (pageId: string, intent: Stripe.PaymentIntent): PageState => {
  const { status, last_payment_error: error, next_action: action } = intent;
  if (status === 'canceled') return { status: 'expired', reason: 'canceled' };
  if (status === 'requires_payment_method')
    return { status: 'expired', reason: error?.decline_code ?? error?.code ?? 'payment_failed' };
  const instructionsUrl = action && findInstructions(action);
  return { status: 'processing', pageId, ...(instructionsUrl && { instructionsUrl }) };
};

const findInstructions = (action: Stripe.PaymentIntent.NextAction): string | null | undefined => {
  const slip =
    action.multibanco_display_details ??
    action.boleto_display_details ??
    action.oxxo_display_details ??
    action.konbini_display_details;
  return (
    slip?.hosted_voucher_url ??
    action.verify_with_microdeposits?.hosted_verification_url ??
    action.display_bank_transfer_instructions?.hosted_instructions_url
  );
};
