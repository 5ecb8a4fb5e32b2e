import { Alert, Button, Tooltip } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { useImperativeHandle } from 'react';
import { useCancelOrder } from '../api/orders.js';
import { useSession } from '../api/session.js';
import { ConfirmDialog, type OpenerProps } from '../components/dialog.js';
import { toast } from '../components/toasts.js';
import { cancellationText } from '../format/payments.js';
import { notCancellable, orderName, orderTitle } from '../format/words.js';
import type { PaidOrder } from './payment-actions.js';

export const CancelOrder = ({ order, payment, opener }: PaidOrder & OpenerProps) => {
  const [isOpen, { open, close }] = useDisclosure();
  const cancelling = useCancelOrder(order.id);
  const { shop, user } = useSession();
  const obstacle = notCancellable(order, shop?.fulfilment !== 'manual' || user?.role === 'admin');
  const ask = (): void => {
    cancelling.reset();
    open();
  };
  useImperativeHandle(opener, () => ask);
  const cancelled = (): void => {
    close();
    toast(`Order ${orderName(order)} was cancelled.`);
  };
  return (
    <>
      {!opener && (
        <Tooltip label={obstacle} disabled={obstacle === null}>
          <Button
            variant="default"
            aria-disabled={obstacle !== null}
            {...(obstacle === null ? {} : { 'data-disabled': true })}
            onClick={() => obstacle === null && ask()}
          >
            Cancel order
          </Button>
        </Tooltip>
      )}
      <ConfirmDialog
        opened={isOpen}
        title="Cancel this order?"
        act="Cancel order"
        leave="Keep order"
        failed="The order was not cancelled"
        isHarmful
        action={cancelling}
        onAct={() => cancelling.mutate(undefined, { onSuccess: cancelled })}
        onClose={close}
      >
        <strong>{orderTitle(order)}</strong> will be cancelled. This cannot be undone.{' '}
        {cancellationText(order, payment, user?.role === 'admin')}
        {order.status === 'sent' && (
          <Alert
            color="yellow"
            mt="sm"
            title={(order.parcels?.length ?? 1) > 1 ? 'The parcels have left' : 'The parcel has left'}
          >
            Cancelling does not bring the goods back.{' '}
            {user?.role === 'admin' &&
              order.items.length > 0 &&
              'To refund them only when they come back, open a return instead.'}
          </Alert>
        )}
      </ConfirmDialog>
    </>
  );
};
