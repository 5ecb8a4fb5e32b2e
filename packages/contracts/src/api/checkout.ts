import { z } from 'zod';
import { orderId, textLike, timestamp } from '../events/fields.js';
import { personal } from '../events/personal.js';
import { uuidParam } from '../library/fields.js';
import { defineOperation, exampleIds } from '../library/operation.js';
import { orderIdParam } from './fields.js';

const longestUrl = 2_000;

const isWebUrl = (url: string): boolean =>
  /^https?:\/\//i.test(url) && URL.canParse(url) && new URL(url).href.length <= longestUrl;

export const checkoutBody = z.strictObject({
  returnUrl: personal(z.string())
    .trim()
    .refine(isWebUrl, `must be an http or https URL of at most ${longestUrl} characters`)
    .transform((url) => new URL(url).href)
    .optional()
    .meta({
      description:
        'Where the customer goes afterwards, paid or not; by default the order in the portal, or a page without a sign-in if an admin asks for another user. Only the storefront may name an address outside `PUBLIC_URL`.',
    }),
  provider: z.string('must be the name of a payment provider').max(100).optional().meta({
    description:
      'One of the offered payment providers. A page at another provider is closed first. By default, an open page is kept, and a new page uses the first provider.',
  }),
});

// `url` is a page of the payment provider. If nothing is left to pay, it is the return URL, which may name the customer.
export const checkoutResponse = z.object({
  url: personal(textLike('https://pay.example.com/checkout/a1'), { onlyHere: true }),
  expiresAt: timestamp,
  orderId,
});

export const paymentProviderList = z.object({ data: z.array(z.object({ name: textLike('paypal'), label: textLike('PayPal') })) });

export type CheckoutResponse = z.infer<typeof checkoutResponse>;
export type PaymentProviderList = z.infer<typeof paymentProviderList>;

const { openOrder, deliveredOrder, unknownOrder } = exampleIds;

export const checkoutOperations = {
  listPaymentProviders: defineOperation({
    method: 'get',
    path: '/api/payments/providers',
    tag: 'Payments',
    summary: 'List the payment providers that customers can choose',
    description:
      'The default comes first. Show each `label` to the customer, and send the chosen `name` as `provider` to `checkout`.',
    access: 'user',
    responses: { 200: { description: 'The offered providers.', body: paymentProviderList } },
    examples: { offered: { summary: 'The offered providers', leadsTo: 200 } },
  }),

  startCheckout: defineOperation({
    method: 'post',
    path: '/api/payments/{orderId}/checkout',
    tag: 'Payments',
    summary: 'Get the payment page of an order',
    description:
      'For the customer, and for the storefront and admins, who may ask for any order. Send the customer to `url`. The answer is the same while that page is open. If the rest after a voucher is too small to charge and within the shop’s limit for waivers, it is waived, and `url` is the return address. A customer who returns may not have paid: read the payment.',
    access: 'user',
    params: z.object({ orderId: orderIdParam }),
    body: checkoutBody,
    bodyOptional: true,
    responses: { 200: { description: 'The page of the payment gateway.', body: checkoutResponse } },
    problems: [
      'amount_too_small',
      'checkout_refused',
      'forbidden',
      'payment_not_found',
      'already_paid',
      'payment_not_manual',
      'payment_not_payable',
      'payment_in_progress',
      'gateway_unavailable',
    ],
    temporaryProblems: ['payment_not_found'],
    examples: {
      unpaid: { summary: 'An unpaid order', params: { orderId: openOrder }, body: {}, leadsTo: 200 },
      paid: { summary: 'A paid order', params: { orderId: deliveredOrder }, body: {}, leadsTo: 'already_paid' },
      otherSite: {
        summary: 'A customer names another site',
        params: { orderId: openOrder },
        body: { returnUrl: 'https://other.example/thanks' },
        leadsTo: 'forbidden',
      },
    },
  }),
} as const;

const page = { description: 'The page.', contentType: 'text/html' };

const onSimulatedPage = {
  path: '/api/payments/simulated/checkout/{pageId}',
  tag: 'Payments',
  access: 'anyone',
  onlyWith: 'PAYMENT_GATEWAY=simulated',
  params: z.object({ pageId: uuidParam.meta({ description: 'The id of the page.' }) }),
  problems: ['payment_not_found', 'service_unavailable', 'store_unavailable', 'starting'],
  examples: { unknown: { summary: 'An unknown page', params: { pageId: unknownOrder }, leadsTo: 'payment_not_found' } },
} as const;

/** For browsers, in development. */
export const simulatedPageOperations = {
  showSimulatedPage: defineOperation({
    ...onSimulatedPage,
    method: 'get',
    summary: 'Show a payment page of the simulated gateway',
    responses: { 200: page },
  }),

  payOnSimulatedPage: defineOperation({
    ...onSimulatedPage,
    method: 'post',
    summary: 'Pay on a page of the simulated gateway',
    description: 'Takes the form of the page: `number`, `expiry` and `cvt`.',
    responses: {
      200: { ...page, description: 'Not paid. The page says why.' },
      303: { description: 'Paid. Leads to the return address.', headers: ['Location'] },
    },
  }),
} as const;
