import Router from '@koa/router';
import { stripeOperations } from '@ordermill/contracts';
import { Database } from '@ordermill/eventing/event-sourcing';
import { Clock, DomainError } from '@ordermill/kernel';
import { HttpProblem, type PrincipalState, readBytes, type Resolve } from '@ordermill/service-kit';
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
  let warnedAt = -Infinity;
  router.post(stripeOperations.receiveStripeEvent.path, async (ctx) => {
    const event = verifiedEvent(await readBytes(ctx), ctx.get('Stripe-Signature'), secret);
    if (!event) {
      const now = clock.now().getTime();
      if (now - warnedAt >= warnEveryMs) {
        warnedAt = now;
        ctx.state.log.warn(refusedSignature);
      }
      throw new HttpProblem(400, 'invalid_signature', 'The signature does not match the body, or is too old.');
    }
    await handleEvent(event, (err) => ctx.state.log.error({ err }, 'a Stripe event needs attention'));
    ctx.body = { received: true };
  });
  return router;
};

const verifiedEvent = (body: Buffer, signature: string, secret: string): Stripe.Event | undefined => {
  try {
    return Stripe.webhooks.constructEvent(body, signature, secret);
  } catch {
    // Drops the library's error, which contains the body.
    return undefined;
  }
};

const attemptEvents = /^payment_intent\.(succeeded|processing|payment_failed)$/;
const checkoutEvents = /^checkout\.session\./;
const reportEvents = /^(refund\.|charge\.(refund|dispute))/;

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
    const needsReport = reportEvents.test(type);
    if (!needsReport && !attemptEvents.test(type) && !checkoutEvents.test(type)) return;
    const ours = withMetadata.safeParse(object).data ?? (needsReport ? await intentOf(stripe, object) : undefined);
    if (!ours) return;
    const { orderId, attemptId, checkoutId } = ours.metadata;
    const pageId = checkoutEvents.test(type) ? ours.id : undefined;
    const isPaid = !needsReport && paidObject.safeParse(object).success;
    const page = checkoutId && pageId ? { checkoutId, pageId } : undefined;
    try {
      if (await syncPayment.execute({ orderId, provider: 'stripe', page, attemptId })) return;
    } catch (error) {
      // Another provider of this shop may use the same Stripe account. Repeating its event would not help.
      if (!(error instanceof DomainError) || error.code !== pageOfOtherProvider) throw error;
      report(error);
      return;
    }
    if (needsReport) await unknownPayments.update(orderId);
    if (isPaid) {
      report(moneyWithoutOrder(orderId, ours.id));
      await unknownPayments.add(orderId, object);
    }
  };
};

/** Disputes, and refunds from Stripe's dashboard, have no metadata. Their payment has. */
const intentOf = (stripe: Stripe, object: unknown): Promise<z.infer<typeof withMetadata> | undefined> =>
  withSafeErrors(async () => {
    const id = withIntent.safeParse(object).data?.payment_intent;
    try {
      return id === undefined ? undefined : withMetadata.safeParse(await stripe.paymentIntents.retrieve(id)).data;
    } catch (error) {
      if (isInvalid(error)) return undefined;
      throw error;
    }
  });
