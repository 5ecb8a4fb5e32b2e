// An extension may have taken these routes. After any other answer, the policy is unknown.
import type { OrderPolicyResponse, PaymentPolicyResponse } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import { queryOf } from './request.js';

const orderPolicyQuery = queryOf<Partial<OrderPolicyResponse> | null>(['order-policy'], '/api/orders/policy');
const paymentPolicyQuery = queryOf<Partial<PaymentPolicyResponse> | null>(['payment-policy'], '/api/payments/policy');

export const useOrderPolicy = () => {
  const { data, isLoading, isFetched } = useQuery({ ...orderPolicyQuery, retry: false });
  return {
    isFirstLoad: isLoading && !isFetched,
    isCustom: data?.isCustom,
    description: typeof data?.description === 'string' ? data.description : undefined,
  };
};

export const usePaymentPolicy = (): string | undefined => useQuery({ ...paymentPolicyQuery, retry: false }).data?.name;
