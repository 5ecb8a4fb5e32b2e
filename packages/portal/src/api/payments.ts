import type { CheckoutResponse, PaymentProviderList, PaymentResponse } from '@ordermill/contracts';
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { type CardDetails, reload } from './orders.js';
import { isNotFound, postTo, queryOf, request, useAction } from './request.js';

export const paymentPath = (...segments: readonly string[]): string =>
  `/api/payments/${segments.map(encodeURIComponent).join('/')}`;

const usePaymentOptions = (orderId: string) => {
  const client = useQueryClient();
  return {
    // The payment of a new order can be late.
    retry: (count: number, error: Error) => isNotFound(error) && error.code === 'payment_not_found' && count < 4,
    // The cache would otherwise keep the request, including the card number.
    gcTime: 0,
    onSettled: () => reload(client, orderId),
  };
};

export const usePaymentAction = <Body, Answer>(orderId: string, path: string) =>
  useAction(postTo<Body, Answer>(path), usePaymentOptions(orderId));

export const usePayByCard = (orderId: string) =>
  usePaymentAction<{ readonly creditCardDetails: CardDetails }, PaymentResponse>(orderId, paymentPath('pay', orderId));

/** Opening a payment page moves no money, so after a lost answer the customer may choose another provider. */
export const useCheckout = (orderId: string) =>
  useMutation({
    ...usePaymentOptions(orderId),
    mutationFn: (body: { readonly provider?: string }) =>
      request<CheckoutResponse>(paymentPath(orderId, 'checkout'), { method: 'POST', body }),
  });

export type OfferedProvider = PaymentProviderList['data'][number];

const providersQuery = queryOf<PaymentProviderList>(['payment-providers'], paymentPath('providers'));

const isProviderList = (list: unknown): list is readonly OfferedProvider[] =>
  Array.isArray(list) &&
  list.every((each?: Partial<OfferedProvider> | null) => typeof each?.name === 'string' && typeof each.label === 'string');

/** Undefined while they load. After any other answer there are none, because an extension may have taken the route. */
export const useOfferedProviders = (enabled = true): readonly OfferedProvider[] | undefined => {
  const { data, isFetched } = useQuery({ ...providersQuery, enabled, retry: false, staleTime: 60_000 });
  if (isProviderList(data?.data)) return data.data;
  return isFetched ? [] : undefined;
};
