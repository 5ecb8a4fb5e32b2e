import type { ReturnResponse } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { useCancelReturn, useOpenReturn, useReceiveReturn } from '../../api/fulfilment.js';
import type { OpenerProps } from '../../components/dialog.js';
import { isErased, orderName } from '../../format/words.js';
import type { OrderProps } from '../order-view.js';
import type { PaidOrder } from '../payment-actions.js';
import { piecesToReturn } from './changeable-pieces.js';
import { FormDialog, noteField, useAsOpened, withNote } from './form-dialog.js';
import { PiecesField, usePieces } from './pieces-field.js';
import { piecesRefund } from './pieces-refund.js';

export const OpenReturn = ({ order: current, opener }: OrderProps & OpenerProps): ReactNode => {
  const [order, onOpen] = useAsOpened(current);
  const pieces = usePieces(piecesToReturn(order), 'none');
  const isOffered = !isErased(order.userId);
  return (
    <FormDialog
      opener={opener}
      title={`Open a return for ${orderName(order)}`}
      size="lg"
      fields={[{ name: 'reason', label: 'Reason', description: 'Optional. The customer can read it.', isOffered }]}
      act="Open return"
      failed="The return was not opened"
      isPossible={() => pieces.isValid}
      onOpen={() => {
        onOpen();
        pieces.reset();
      }}
      action={useOpenReturn(order)}
      toBody={({ reason }) => ({ lines: pieces.lines, reason: reason.trim() || null })}
      done={({ returns = [] }) => `Return ${returns.length} is open. Receive it when the goods arrive.`}
    >
      Nothing is refunded yet. You decide on the refund when the goods arrive.
      <PiecesField order={order} label="Pieces that come back" pieces={pieces} />
    </FormDialog>
  );
};

interface ReturnProps extends PaidOrder {
  readonly announced: ReturnResponse;
}

export const ReceiveReturn = ({
  announced: { number, status, lines },
  opener,
  ...current
}: ReturnProps & OpenerProps): ReactNode => {
  const [{ order, payment }, onOpen] = useAsOpened(current);
  const pieces = usePieces(lines, 'all');
  const refund = piecesRefund(order, payment, pieces.lines);
  return (
    <FormDialog
      opener={opener}
      label="Receive…"
      isOffered={status === 'open'}
      title={`Receive return ${number} of ${orderName(order)}`}
      size="lg"
      fields={[refund.field, noteField(order)]}
      act="Receive return"
      failed="The return was not received"
      isPossible={() => pieces.isValid}
      onOpen={() => {
        onOpen();
        pieces.reset();
      }}
      action={useReceiveReturn(order, number)}
      toBody={refund.toBody}
      done={() => `Return ${number} is received.`}
    >
      This closes the return and starts any refund, and it cannot be undone. Pieces that have not arrived can go into a later
      return.
      <PiecesField order={order} label="Pieces that arrived" pieces={pieces} />
      {refund.explanation}
    </FormDialog>
  );
};

export const CancelReturn = ({ order, announced: { number, status } }: Omit<ReturnProps, 'payment'>): ReactNode => (
  <FormDialog
    label="Cancel return…"
    isOffered={status === 'open'}
    title={`Cancel return ${number}?`}
    fields={[noteField(order)]}
    act="Cancel return"
    leave="Keep return"
    failed="The return was not cancelled"
    action={useCancelReturn(order, number)}
    toBody={({ note }) => withNote(note)}
    done={() => `Return ${number} is cancelled.`}
  >
    Do this if the goods do not come back. Nothing is refunded.
  </FormDialog>
);
