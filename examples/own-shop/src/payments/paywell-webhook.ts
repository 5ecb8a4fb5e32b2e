import { timingSafeEqual } from 'node:crypto';
import Router from '@koa/router';
import type { SyncPayment } from '@ordermill/payment-core';
import { HttpProblem, type PrincipalState, readBytes } from '@ordermill/service-kit';
import { z } from 'zod';
import { signWebhook, webhookPath } from './paywell-api.js';

export abstract class PaywellWebhookSettings {
  abstract readonly secret: string;
}

const announcedPayment = z.object({ id: z.string(), metadata: z.object({ orderId: z.guid(), checkoutId: z.guid() }) });

/** Paywell sends a payment here when it is paid, refunded or disputed. SyncPayment reads the state again, so a late or repeated request does no harm. */
export const paywellWebhook = (
  syncPayment: Pick<SyncPayment, 'execute'>,
  { secret }: PaywellWebhookSettings,
): Router<PrincipalState> =>
  new Router<PrincipalState>().post(webhookPath, async (ctx) => {
    const body = await readBytes(ctx);
    // Anyone can call this route, and the ids in the body decide which order is paid.
    if (!isSigned(body, ctx.get('Paywell-Signature'), secret))
      throw new HttpProblem(400, 'invalid_signature', 'The signature does not match the body.');

    const announced: unknown = JSON.parse(body.toString());
    const ours = announcedPayment.safeParse(announced).data;
    if (!ours) {
      // Another program may use the same Paywell account. After an error, Paywell would send this request again and again.
      ctx.state.log.warn({ pageId: Object(announced).id }, 'Paywell has announced something that this shop did not create');
      ctx.status = 204;
      return;
    }

    const pageId = ours.id;
    const { orderId, checkoutId } = ours.metadata;
    const payment = await syncPayment.execute({ orderId, provider: 'paywell', page: { checkoutId, pageId } });
    if (!payment) ctx.state.log.error({ orderId, pageId }, 'Paywell has a payment for an order that this shop does not know');
    ctx.status = 204;
  });

const isSigned = (body: Buffer, signature: string, secret: string): boolean => {
  const expected = Buffer.from(signWebhook(body, secret));
  const given = Buffer.from(signature);
  return given.length === expected.length && timingSafeEqual(given, expected);
};
