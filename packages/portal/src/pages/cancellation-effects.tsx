import { Alert } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { historyQuery } from '../api/orders.js';
import { useIsAdmin } from '../api/session.js';
import { cancellationText } from '../format/cancellation.js';
import { orderTitle } from '../format/words.js';
import type { PaidOrder } from './payment-actions.js';

/** What happens to the money and the goods if an order is cancelled now. Few visits need it, so it loads with its dialog. */
export const CancellationEffects = ({ order, payment }: PaidOrder): ReactNode => {
  const isAdmin = useIsAdmin();
  const { data: history, isError } = useQuery(historyQuery(order.id));
  const hasEvent = (type: string): boolean => history?.data.some((event) => event.type === type) ?? false;
  const hasVoucher = hasEvent('voucher.issued') && !hasEvent('voucher.revoked') && !hasEvent('voucher.expired');
  return (
    <>
      <strong>{orderTitle(order)}</strong> will be cancelled. This cannot be undone. {cancellationText(order, payment, isAdmin)}
      {(hasVoucher || isError) && ' A voucher earned with this order will be revoked.'}
      {order.status === 'sent' && (
        <Alert color="yellow" mt="sm" title={(order.parcels?.length ?? 1) > 1 ? 'The parcels have left' : 'The parcel has left'}>
          Cancelling does not bring the goods back.{' '}
          {isAdmin && order.items.length > 0 && 'To refund them only when they come back, open a return instead.'}
        </Alert>
      )}
    </>
  );
};
