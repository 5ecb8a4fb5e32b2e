import { Anchor } from '@mantine/core';
import type { ReactNode } from 'react';
import { failureText } from '../format/payments.js';
import { OrderNotice } from './order-view.js';
import type { PaidOrder } from './payment-actions.js';

/** Says at the top of an order that a slow payment failed, or that it waits for the customer. */
export const SlowPaymentNotice = ({ order, payment }: PaidOrder): ReactNode => {
  if (payment?.status !== 'pending' || order.status === 'cancelled') return null;
  if (payment.instructionsUrl)
    return (
      <OrderNotice color="yellow" title="This order is not paid yet.">
        The payment needs one more step, such as paying a slip or verifying an account.{' '}
        <Anchor href={payment.instructionsUrl} target="_blank" rel="noreferrer" inherit c="inherit" fw={600} underline="always">
          Open the payment instructions
        </Anchor>
      </OrderNotice>
    );
  return (
    payment.failure && (
      <OrderNotice color="red" title="This order is not paid yet.">
        {failureText(payment.failure)} The order can still be paid another way.
      </OrderNotice>
    )
  );
};
