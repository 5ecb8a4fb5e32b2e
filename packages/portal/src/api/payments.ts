import type { CheckoutResponse, PaymentResponse } from '@ordermill/contracts';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { type CardDetails, reload } from './orders.js';
import { IdempotentAction, request } from './request.js';

export const paymentPath = (...segments: readonly string[]): string =>
  `/api/payments/${segments.map(encodeURIComponent).join('/')}`;

export const usePaymentAction = <Body, Answer>(orderId: string, path: string) => {
  const client = useQueryClient();
  const [action] = useState(() => new IdempotentAction());
  return useMutation({
    mutationFn: (body: Body) =>
      action.run(body, (idempotencyKey) => request<Answer>(path, { method: 'POST', body, idempotencyKey })),
    // The cache would otherwise keep the request, including the card number.
    gcTime: 0,
    onSettled: () => reload(client, orderId),
  });
};

export const usePayByCard = (orderId: string) =>
  usePaymentAction<{ readonly creditCardDetails: CardDetails }, PaymentResponse>(orderId, paymentPath('pay', orderId));

export const useCheckout = (orderId: string) =>
  usePaymentAction<object, CheckoutResponse>(orderId, paymentPath(orderId, 'checkout'));
