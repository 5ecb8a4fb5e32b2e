import { Alert } from '@mantine/core';
import type { ReactNode } from 'react';
import { useIsAdmin } from '../api/session.js';
import { cancellationText } from '../format/cancellation.js';
import { orderTitle } from '../format/words.js';
import type { PaidOrder } from './payment-actions.js';

/** What happens to the money and the goods if an order is cancelled now. Few visits need it, so it loads with its dialog. */
export const CancellationEffects = ({ order, payment }: PaidOrder): ReactNode => {
  const isAdmin = useIsAdmin();
  return (
    <>
      <strong>{orderTitle(order)}</strong> will be cancelled. This cannot be undone. {cancellationText(order, payment, isAdmin)}
      {order.status === 'sent' && (
        <Alert color="yellow" mt="sm" title={(order.parcels?.length ?? 1) > 1 ? 'The parcels have left' : 'The parcel has left'}>
          Cancelling does not bring the goods back.{' '}
          {isAdmin && order.items.length > 0 && 'To refund them only when they come back, open a return instead.'}
        </Alert>
      )}
    </>
  );
};
