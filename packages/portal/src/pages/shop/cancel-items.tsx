import type { ReactNode } from 'react';
import { useCancelItems } from '../../api/fulfilment.js';
import type { OpenerProps } from '../../components/dialog.js';
import { cancellationText } from '../../format/cancellation.js';
import { piecesLeft, piecesText } from '../../format/pieces.js';
import { orderName } from '../../format/words.js';
import { Notice } from '../ops/parts.js';
import type { PaidOrder } from '../payment-actions.js';
import { isWholeOrder, piecesToCancel } from './changeable-pieces.js';
import { FormDialog, noteField, useAsOpened, withNote } from './form-dialog.js';
import { PiecesField, usePieces } from './pieces-field.js';
import { piecesRefund } from './pieces-refund.js';

/** Removes pieces that will not be sent, such as sold-out ones, and refunds them. */
export const CancelItems = ({ opener, ...current }: PaidOrder & OpenerProps): ReactNode => {
  const [{ order, payment }, onOpen] = useAsOpened(current);
  // Once a parcel has left, its postage is spent, so “Choose all” takes only goods.
  const pieces = usePieces(piecesToCancel(order), 'none', order.parcels?.length ? piecesLeft(order) : undefined);
  const refund = piecesRefund(order, payment, pieces.lines);
  const isWhole = isWholeOrder(order, pieces.lines);
  return (
    <FormDialog
      opener={opener}
      title={`Cancel items of ${orderName(order)}`}
      size="lg"
      fields={isWhole ? [noteField(order)] : [refund.field, noteField(order)]}
      act={isWhole ? 'Cancel the whole order' : 'Cancel items'}
      leave="Keep items"
      isHarmful
      failed="The items were not cancelled"
      isPossible={() => pieces.isValid}
      onOpen={() => {
        onOpen();
        pieces.reset();
      }}
      action={useCancelItems(order)}
      toBody={(values) => (isWhole ? { lines: pieces.lines, ...withNote(values.note) } : refund.toBody(values))}
      done={() => (isWhole ? `Order ${orderName(order)} was cancelled.` : `Cancelled: ${piecesText(order, pieces.lines)}.`)}
    >
      This cannot be undone, and slips that were printed before no longer scan. If a warehouse program reads your orders, it must
      be updated first, or it will still send the cancelled pieces.
      <PiecesField order={order} label="Pieces to cancel" pieces={pieces} />
      {isWhole ? (
        <Notice color="yellow" role="status" mt="md" title="No goods would remain, so the whole order is cancelled">
          {cancellationText(order, payment, true)}
        </Notice>
      ) : (
        refund.explanation
      )}
    </FormDialog>
  );
};
