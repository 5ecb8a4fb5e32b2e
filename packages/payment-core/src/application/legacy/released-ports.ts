import type { PaymentState } from '../../domain/payment.js';
import type { PaymentGateway } from '../ports/payment-gateway.js';
import type { RoutedGateway } from '../ports/providers.js';
import type { PaymentRepository } from '../ports/repositories.js';

/**
 * Commits the changes of `work` at once, so that they stay even if the caller's transaction fails. This would be a method of
 * `PaymentRepository`, but teams implement that port, so it cannot gain one.
 */
export const inOwnTransaction = async <Result>(
  payments: PaymentRepository,
  orderId: string,
  work: (payment: PaymentState) => Promise<Result>,
): Promise<Result | undefined> => {
  let result: Result | undefined;
  const keepResult = async (payment: PaymentState): Promise<void> => {
    result = await work(payment);
  };
  await payments.commit(orderId, () => [], keepResult);
  return result;
};

/** `RefundPayment` needs only `supportsAmount`, but its released constructors accept either kind of gateway. */
export type AnyGateway = PaymentGateway | (Omit<RoutedGateway, 'forCards' | 'report'> & Partial<RoutedGateway>);
