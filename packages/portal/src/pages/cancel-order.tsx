import { Button, Skeleton, Tooltip } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { Suspense, useImperativeHandle } from 'react';
import { useCancelOrder } from '../api/orders.js';
import { useSession } from '../api/session.js';
import { ConfirmDialog, type OpenerProps } from '../components/dialog.js';
import { lazyPart } from '../components/lazy-part.js';
import { toast } from '../components/toasts.js';
import { notCancellable, orderName } from '../format/words.js';
import type { PaidOrder } from './payment-actions.js';

const CancellationEffects = lazyPart(async () => (await import('./cancellation-effects.js')).CancellationEffects);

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
        <Tooltip
          label={obstacle}
          disabled={obstacle === null}
          events={{ hover: true, focus: true, touch: true }}
          multiline
          maw={280}
        >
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
        isPossible={obstacle === null}
        action={cancelling}
        onAct={() => cancelling.mutate(undefined, { onSuccess: cancelled })}
        onClose={close}
      >
        {obstacle ?? (
          <Suspense fallback={<Skeleton height={72} />}>
            <CancellationEffects order={order} payment={payment} />
          </Suspense>
        )}
      </ConfirmDialog>
    </>
  );
};
