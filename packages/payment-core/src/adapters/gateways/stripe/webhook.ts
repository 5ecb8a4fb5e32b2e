import Router from '@koa/router';
import { stripeOperations } from '@ordermill/contracts/internal';
import { Database } from '@ordermill/eventing/event-sourcing';
import { Clock, DomainError } from '@ordermill/kernel';
import { HttpProblem, parseInput, type PrincipalState, readBytes, type Resolve } from '@ordermill/service-kit';
import { Stripe } from 'stripe';
import { z } from 'zod';
import { pageOfOtherProvider } from '../../../application/collecting/pay-on-page.js';
import { SyncPayment } from '../../../application/sync-payment.js';
import { isInvalid, withSafeErrors } from './errors.js';
import type { HandleEvent } from './sweep.js';
import { UnknownPayments } from './unknown-payments.js';

export abstract class StripeWebhookSettings {
  /** The secret with which Stripe signs its events. Without it, there is no webhook. */
  abstract readonly secret: string | undefined;
}

// Anybody can send a wrong signature, so the warnings must not fill the log.
const warnEveryMs = 60_000;
const refusedSignature =
  "refused a Stripe webhook because of its signature. If Stripe's dashboard shows failed deliveries, check STRIPE_WEBHOOK_SECRET and this server's clock";
const refusedThinEvent = 'Stripe sent a thin event. In its dashboard, replace the webhook with one that sends snapshot events.';
const refusals = {
  invalid_signature: { detail: 'The signature does not match the body, or is too old.', warning: refusedSignature },
  thin_event: { detail: refusedThinEvent, warning: refusedThinEvent },
};

/**
 * Receives Stripe's events. The service does not trust them: after each, it asks Stripe for the current state.
 * Timers do the same for whatever is in progress.
 */
export const stripeWebhook = (get: Resolve): Router<PrincipalState> => {
  const router = new Router<PrincipalState>({ sensitive: true });
  const { secret } = get(StripeWebhookSettings);
  if (secret === undefined) return router;
  const handleEvent = eventHandler(get);
  const clock = get(Clock);
  const warnedAt = { invalid_signature: -Infinity, thin_event: -Infinity };
  router.post(stripeOperations.receiveStripeEvent.path, async (ctx) => {
    const body = await readBytes(ctx);
    const signature = ctx.get('Stripe-Signature');
    const event = verified(() => Stripe.webhooks.constructEvent(body, signature, secret));
    if (!event) {
      const thinEvent = verified(() => get(Stripe).parseEventNotification(body, signature, secret));
      const code = thinEvent ? 'thin_event' : 'invalid_signature';
      const now = clock.now().getTime();
      if (now - warnedAt[code] >= warnEveryMs) {
        warnedAt[code] = now;
        ctx.state.log.warn(refusals[code].warning);
      }
      throw new HttpProblem(400, code, refusals[code].detail);
    }
    parseInput(withObject, event);
    await handleEvent(event, (err) => ctx.state.log.error({ err }, 'a Stripe event needs attention'));
    ctx.body = { received: true };
  });
  return router;
};

/** Undefined if the signature is wrong, or if the event is not of the kind that `parse` reads. */
const verified = <Event>(parse: () => Event): Event | undefined => {
  try {
    return parse();
  } catch {
    // Drops the library's error, which contains the body.
    return undefined;
  }
};

/** What an event is about: a card attempt, a payment page, or the refunds and disputes that a report lists. */
const topicOf = (type: string): 'attempt' | 'page' | 'report' | undefined => {
  if (/^payment_intent\.(succeeded|processing|payment_failed)$/.test(type)) return 'attempt';
  if (type.startsWith('checkout.session.')) return 'page';
  if (/^(refund\.|charge\.(refund|dispute))/.test(type)) return 'report';
  return undefined;
};

/** Stripe's library checks the signature of an event, but not its fields. */
const withObject = z.object({ type: z.string(), data: z.object({ object: z.object({}) }) });
const withMetadata = z.object({
  id: z.string().optional(),
  metadata: z.object({ orderId: z.uuid(), attemptId: z.uuid().optional(), checkoutId: z.uuid().optional() }),
});
const withIntent = z.object({ payment_intent: z.string() });
const paidObject = z.union([z.object({ status: z.literal('succeeded') }), z.object({ payment_status: z.literal('paid') })]);

const moneyWithoutOrder = (orderId: string, stripeId: string | undefined): Error =>
  new Error(
    `Stripe has received money for the order ${orderId} (${stripeId}), which this shop does not have. If the order was lost when a backup was restored, refund the payment in Stripe's dashboard.`,
  );

/** Ignores events of other types, and payments without our metadata: another program created them. */
export const eventHandler = (get: Resolve): HandleEvent => {
  const stripe = get(Stripe);
  const syncPayment = get(SyncPayment);
  const unknownPayments = new UnknownPayments(stripe, get(Database));
  return async ({ type, data: { object } }, report) => {
    const topic = topicOf(type);
    if (topic === undefined) return;
    const ours = withMetadata.safeParse(object).data ?? (topic === 'report' ? await readIntent(stripe, object) : undefined);
    if (!ours) return;
    const { orderId, attemptId, checkoutId } = ours.metadata;
    const page = topic === 'page' && checkoutId && ours.id ? { checkoutId, pageId: ours.id } : undefined;
    try {
      const payment = await syncPayment.execute({ orderId, provider: 'stripe', page, attemptId });
      if (payment) return;
    } catch (error) {
      // Another provider of this shop may use the same Stripe account. Repeating its event would not help.
      if (!(error instanceof DomainError) || error.code !== pageOfOtherProvider) throw error;
      report(error);
      return;
    }

    // This shop does not have the order.
    if (topic === 'report') {
      await unknownPayments.update(orderId);
    } else if (paidObject.safeParse(object).success) {
      report(moneyWithoutOrder(orderId, ours.id));
      await unknownPayments.add(orderId, object);
    }
  };
};

/** Disputes, and refunds from Stripe's dashboard, have no metadata. Their payment has. */
const readIntent = (stripe: Stripe, object: unknown): Promise<z.infer<typeof withMetadata> | undefined> =>
  withSafeErrors(async () => {
    const id = withIntent.safeParse(object).data?.payment_intent;
    try {
      return id === undefined ? undefined : withMetadata.safeParse(await stripe.paymentIntents.retrieve(id)).data;
    } catch (error) {
      if (isInvalid(error)) return undefined;
      throw error;
    }
  });
