/**
 * Takes payments with Paywell, an invented provider. The payment service needs these settings:
 *
 *   PAYMENT_GATEWAY=custom    Paywell is the only provider. With `stripe`, customers choose between Stripe and Paywell.
 *   CARD_ENTRY=hosted         Customers pay on Paywell's page. The gateway and the operations service need this setting too.
 *   PAYWELL_URL               The address of Paywell's API.
 *   PAYWELL_KEY               The shop's API key.
 *   PAYWELL_WEBHOOK_SECRET    Paywell signs the requests to /api/payments/paywell/webhook with it.
 *
 * In development, `startFakePaywell` returns all five. Set PAYMENT_POLICY=card as well, so that every order waits for its payment.
 */
import { paymentModule, PaymentProviders, SyncPayment } from '@ordermill/payment-core';
import { extendService } from '@ordermill/service-kit';
import { z } from 'zod';
import { PaywellGateway } from './paywell-gateway.js';
import { PaywellWebhookSettings, paywellWebhook } from './paywell-webhook.js';

export const payments = extendService(paymentModule, {
  settings: z.object({
    PAYWELL_URL: z.url('must be the URL of Paywell’s API'),
    PAYWELL_KEY: z.string('must be the API key of your Paywell account'),
    PAYWELL_WEBHOOK_SECRET: z.string('must be the secret with which Paywell signs its webhooks'),
  }),
  wire: ({ value }, { PAYWELL_URL, PAYWELL_KEY, PAYWELL_WEBHOOK_SECRET }) => {
    const gateway = new PaywellGateway(PAYWELL_URL, PAYWELL_KEY);
    // Each payment stores the name of its provider, so its refunds go to Paywell whichever providers you add later.
    value(PaymentProviders, { list: [{ name: 'paywell', label: 'Paywell', gateway }] });
    value(PaywellWebhookSettings, { secret: PAYWELL_WEBHOOK_SECRET });
  },
  adapters: (get) => ({ openRouter: paywellWebhook(get(SyncPayment), get(PaywellWebhookSettings)) }),
});
