// What a form for new orders needs to know. Only the services can tell, because the gateway has neither their bindings nor their settings.
import { z } from 'zod';
import { textLike } from '../events/fields.js';
import { defineOperation } from '../library/operation.js';

const orderPolicyResponse = z.object({
  isCustom: z.boolean().meta({ description: 'Whether the shop has rules of its own, which may refuse a valid order.' }),
  description: textLike('We ship only to Germany.').nullable().meta({ description: 'Plain text for customers.' }),
});

const paymentPolicyResponse = z.object({
  name: textLike('card').meta({ description: 'A value of `PAYMENT_POLICY`, or else `custom`.' }),
});

export type OrderPolicyResponse = z.infer<typeof orderPolicyResponse>;
export type PaymentPolicyResponse = z.infer<typeof paymentPolicyResponse>;

export const orderPolicyOperations = {
  getOrderPolicy: defineOperation({
    method: 'get',
    path: '/api/orders/policy',
    tag: 'Orders',
    summary: 'Get the rules for new orders',
    access: 'user',
    responses: { 200: { description: 'The policy in use.', body: orderPolicyResponse } },
    examples: { current: { summary: 'The policy in use', leadsTo: 200 } },
  }),
} as const;

export const paymentPolicyOperations = {
  getPaymentPolicy: defineOperation({
    method: 'get',
    path: '/api/payments/policy',
    tag: 'Payments',
    summary: 'Get the policy that decides automatic payments',
    access: 'user',
    responses: { 200: { description: 'The policy in use.', body: paymentPolicyResponse } },
    examples: { current: { summary: 'The policy in use', leadsTo: 200 } },
  }),
} as const;
