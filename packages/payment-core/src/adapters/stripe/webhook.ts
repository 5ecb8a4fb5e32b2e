import Router from '@koa/router';
import { stripeOperations } from '@ordermill/contracts';
import { PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { HttpProblem, type PrincipalState, readBytes, type Resolve } from '@ordermill/service-kit';
import { Stripe } from 'stripe';
import { z } from 'zod';
import { ResolveAttempt } from '../../application/pay-by-card.js';
import { CarryOutRefunds } from '../../application/carry-out-refunds.js';
import { PayOnPage } from '../../application/pay-on-page.js';
import { PaymentRepository } from '../../application/ports.js';
import { isInvalid, withSafeErrors } from './errors.js';
import type { HandleEvent } from './sweep.js';

export abstract class StripeWebhookSettings {
  /** The secret with which Stripe signs its events. Without it, there is no webhook. */
  abstract readonly secret: string | undefined;
}

/**
 * Receives Stripe's events. The service does not trust them: after each, it asks Stripe for the current state.
 * Timers do the same for whatever is in progress.
 */
export const stripeWebhook = (get: Resolve): Router<PrincipalState> => {
  const router = new Router<PrincipalState>({ sensitive: true });
  const { secret } = get(StripeWebhookSettings);
  if (secret === undefined) return router;
  const handleEvent = eventHandler(get);
  router.post(stripeOperations.receiveStripeEvent.path, async (ctx) => {
    const event = verifiedEvent(await readBytes(ctx), ctx.get('Stripe-Signature'), secret);
    await handleEvent(event, (err) => ctx.state.log.error({ err }, 'a Stripe event needs attention'));
    ctx.body = { received: true };
  });
  return router;
};

const verifiedEvent = (body: Buffer, signature: string, secret: string): Stripe.Event => {
  try {
    return Stripe.webhooks.constructEvent(body, signature, secret);
  } catch {
    // Drops the library's error, which contains the body.
    throw new HttpProblem(400, 'invalid_signature', 'The signature does not match the body, or is too old.');
  }
};

const attemptEvents = /^payment_intent\.(succeeded|payment_failed)$/;
const checkoutEvents = /^checkout\.session\./;
const reportEvents = /^(refund\.|charge\.(refund|dispute))/;

const withMetadata = z.object({
  id: z.string().optional(),
  metadata: z.object({ orderId: z.uuid(), attemptId: z.uuid().optional(), checkoutId: z.uuid().optional() }),
});
const withIntent = z.object({ payment_intent: z.string() });
const paidObject = z.union([z.object({ status: z.literal('succeeded') }), z.object({ payment_status: z.literal('paid') })]);

/** Only reported, and never refunded, because the order may belong to another shop that uses the same Stripe account. */
const moneyWithoutOrder = (orderId: string, stripeId: string | undefined): Error =>
  new Error(
    `Stripe has received money for the order ${orderId} (${stripeId}), which this shop does not have. If the order was lost when a backup was restored, refund the payment in Stripe's dashboard.`,
  );

/** Ignores events of other types, and payments without our metadata: another program created them. */
export const eventHandler = (get: Resolve): HandleEvent => {
  const stripe = get(Stripe);
  const unitOfWork = get(PostgresUnitOfWork);
  const resolveAttempt = get(ResolveAttempt);
  const payOnPage = get(PayOnPage);
  const carryOutRefunds = get(CarryOutRefunds);
  const payments = get(PaymentRepository);
  return async ({ type, data: { object } }, report) => {
    const needsReport = reportEvents.test(type);
    if (!needsReport && !attemptEvents.test(type) && !checkoutEvents.test(type)) return;
    const ours = withMetadata.safeParse(object).data ?? (needsReport ? await intentOf(stripe, object) : undefined);
    if (!ours) return;
    const { orderId, attemptId, checkoutId } = ours.metadata;
    const pageId = checkoutEvents.test(type) ? ours.id : undefined;
    const isPaid = !needsReport && paidObject.safeParse(object).success;
    await unitOfWork.run(async () => {
      if (isPaid && !(await payments.read(orderId))) return report(moneyWithoutOrder(orderId, ours.id));
      // A refund or dispute can be announced before its payment.
      if (attemptId) await resolveAttempt.execute({ orderId, attemptId });
      if (checkoutId) await payOnPage.follow(orderId, pageId === undefined ? undefined : { checkoutId, pageId });
      if (needsReport) await carryOutRefunds.reconcile(orderId);
    });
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
