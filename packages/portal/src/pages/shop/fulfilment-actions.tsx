import { Checkbox } from '@mantine/core';
import type { ParcelResponse, Shipment } from '@ordermill/contracts';
import { type ReactNode, useState } from 'react';
import { useCorrectTracking, useSendOrder, useSendParcel } from '../../api/fulfilment.js';
import { useIsAdmin, useSession } from '../../api/session.js';
import { useDeliverOrder, useHoldOrder, useReleaseOrder } from '../../api/shop.js';
import type { OpenerProps } from '../../components/dialog.js';
import { countOf, piecesLeft } from '../../format/pieces.js';
import { awaitsOnlyApprovals, isPartlySent, orderName } from '../../format/words.js';
import { Notice } from '../ops/parts.js';
import type { OrderProps } from '../order-view.js';
import { canFollowUp, isReadyToSend } from './action-choice.js';
import { type Field, FormDialog, noteField, useAsOpened, withNote } from './form-dialog.js';
import { PiecesField, usePieces } from './pieces-field.js';
import { hasOtherRefund, isNothingPaid } from './refund-suggestion.js';
import { approverNames } from './words.js';

type ActionProps = OrderProps & OpenerProps;

/** What a packer should know before they pack. */
export const PackingNotice = ({ order }: OrderProps): ReactNode => {
  const isAdmin = useIsAdmin();
  const reasons = [order.hasNote && 'a note', hasOtherRefund(order) && 'a refund'].filter(Boolean).join(' and ');
  if (!isReadyToSend(order)) return null;
  if (isNothingPaid(order))
    return (
      <Notice color="red" title="Nothing is paid for this order" role="status" mb="lg">
        The customer gets all their money back, although pieces are left to send.{' '}
        {isAdmin ? 'Send them only if they are meant as a gift, and otherwise cancel them.' : 'Ask an admin before you pack.'}
      </Notice>
    );
  if (!reasons) return null;
  return (
    <Notice color="yellow" title={`This order has ${reasons}`} role="status" mb="lg">
      {isAdmin ? 'Check that before you pack it.' : 'Ask an admin whether that changes what you pack.'}
      {isAdmin && hasOtherRefund(order) && ' A refund alone removes no pieces from the slip, but cancelling items does.'}
    </Notice>
  );
};

export const HoldOrder = ({ order, opener }: ActionProps): ReactNode => (
  <FormDialog
    opener={opener}
    title="Hold this order?"
    fields={[noteField(order)]}
    act="Hold order"
    failed="The order is not on hold"
    action={useHoldOrder(order.id)}
    toBody={({ note }) => withNote(note)}
    done={() => `Order ${orderName(order)} is on hold.`}
  >
    It is not sent until you release it. The customer sees that it is on hold.
  </FormDialog>
);

export const ReleaseOrder = ({ order, opener }: ActionProps): ReactNode => (
  <FormDialog
    opener={opener}
    title="Release this order?"
    fields={[noteField(order)]}
    act="Release order"
    failed="The order is still on hold"
    action={useReleaseOrder(order.id)}
    toBody={({ note }) => withNote(note)}
    done={() => `Order ${orderName(order)} is released.`}
  >
    {approverNames(order) ? `It can be sent after the approval of ${approverNames(order)}` : 'It can then be sent'}
    {order.heldUntilPaid && ' once it is paid'}
    {order.holdReason === 'dispute_lost' ? ', although the bank has taken money back.' : '.'}
  </FormDialog>
);

export const SkipApprovals = ({ order, opener }: ActionProps): ReactNode => (
  <FormDialog
    opener={opener}
    title="Release this order without its approvals?"
    fields={[noteField(order)]}
    act="Skip approvals"
    isHarmful
    failed="The order is still on hold"
    action={useReleaseOrder(order.id)}
    isPossible={() => awaitsOnlyApprovals(order)}
    toBody={({ note }) => ({ ...withNote(note), approvals: true as const })}
    done={() => `Order ${orderName(order)} is released.`}
  >
    {awaitsOnlyApprovals(order)
      ? `It can then be sent without the approval of ${approverNames(order)}. A rejection that arrives later does not cancel it.`
      : 'The order has changed. Close this dialog and check the order again.'}
  </FormDialog>
);

/** The tracking number is first, so that a scanner fills it. */
const shipmentFields = (shipment?: Shipment | null): readonly Field<keyof Shipment>[] => [
  { name: 'trackingNumber', label: 'Tracking number', value: shipment?.trackingNumber },
  { name: 'carrier', label: 'Carrier', value: shipment?.carrier },
  { name: 'trackingUrl', label: 'Tracking link', value: shipment?.trackingUrl },
];

/**
 * Sends everything that is left, or a part of it. A part starts with every piece chosen, because postage without a `kind` counts as goods,
 * and would otherwise keep the order partly sent.
 */
export const SendOrder = ({ order: current, opener }: ActionProps): ReactNode => {
  const [order, onOpen] = useAsOpened(current);
  const [isChoosing, setChoosing] = useState(false);
  const pieces = usePieces(piecesLeft(order), 'all');
  const count = countOf(piecesLeft(order));
  const maySendPart = useSession().shop?.fulfilment === 'manual' && count > 1;
  const isParcel = isPartlySent(order) || countOf(pieces.lines) < count;
  const sendingOrder = useSendOrder(order);
  const sendingParcel = useSendParcel(order);
  const number = (order.parcels?.length ?? 0) + 1;
  const choose = (isChosen: boolean): void => {
    setChoosing(isChosen);
    pieces.reset();
  };
  return (
    <FormDialog
      opener={opener}
      title={isPartlySent(order) ? `Parcel ${number} of ${orderName(order)}` : `Shipment of ${orderName(order)}`}
      size="lg"
      fields={shipmentFields()}
      act="Mark as sent"
      failed="Nothing was marked as sent"
      isPossible={() => !isChoosing || pieces.isValid}
      onOpen={() => {
        onOpen();
        choose(false);
        sendingOrder.reset();
        sendingParcel.reset();
      }}
      action={isParcel ? sendingParcel : sendingOrder}
      toBody={(values) => (isParcel ? { ...values, lines: pieces.lines } : values)}
      done={(sent) =>
        isPartlySent(sent)
          ? `Parcel ${number} is sent. The rest stays in To send.`
          : `Order ${orderName(order)} is marked as sent.`
      }
    >
      The customer sees this at once. Sending cannot be undone, but you can add the tracking data later.
      {maySendPart && (
        <Checkbox
          mt="md"
          label={`Send only a part of the ${count} pieces`}
          checked={isChoosing}
          onChange={({ currentTarget }) => choose(currentTarget.checked)}
        />
      )}
      {isChoosing && <PiecesField order={order} label="Pieces in this parcel" pieces={pieces} takesFocus={false} />}
    </FormDialog>
  );
};

/** Corrects the tracking data of an order that left in one parcel. */
export const EditTracking = ({ order: current, opener }: ActionProps): ReactNode => {
  const [order, onOpen] = useAsOpened(current);
  return (
    <FormDialog
      opener={opener}
      title={`Shipment of ${orderName(order)}`}
      fields={shipmentFields(order.shipment)}
      act="Save"
      failed="The order was not changed"
      // An empty shipment would not replace the old one.
      isPossible={(values) => Object.values(values).some((value) => value.trim())}
      onOpen={onOpen}
      action={useSendOrder(order)}
      toBody={(values) => values}
      done={() => 'The tracking data are saved.'}
    >
      The customer sees this at once.
    </FormDialog>
  );
};

export const CorrectTracking = (current: OrderProps & { readonly parcel: ParcelResponse }): ReactNode => {
  const [{ order, parcel }, onOpen] = useAsOpened(current);
  return (
    <FormDialog
      label={`Edit tracking of parcel ${parcel.number}…`}
      isOffered={canFollowUp(current.order)}
      title={`Parcel ${parcel.number} of ${orderName(order)}`}
      fields={shipmentFields(parcel)}
      act="Save"
      failed="The parcel was not changed"
      onOpen={onOpen}
      action={useCorrectTracking(order, parcel.number)}
      toBody={(values) => values}
      done={() => `The tracking data of parcel ${parcel.number} are saved.`}
    >
      The customer sees this at once. If the link contains the old number, correct the link too.
    </FormDialog>
  );
};

/** Delivers one parcel, or without `parcel` the whole order. */
export const DeliverOrder = ({ order, parcel, opener }: ActionProps & { readonly parcel?: ParcelResponse }): ReactNode => (
  <FormDialog
    opener={opener}
    label={`Mark parcel ${parcel?.number} as delivered…`}
    isOffered={order.status === 'sent' && parcel?.status === 'sent'}
    title={`Mark ${parcel ? `parcel ${parcel.number}` : 'this order'} as delivered?`}
    act="Mark as delivered"
    failed={`The ${parcel ? 'parcel' : 'order'} was not marked as delivered`}
    action={useDeliverOrder(order.id, parcel?.number)}
    toBody={() => undefined}
    done={() => `${parcel ? `Parcel ${parcel.number}` : `Order ${orderName(order)}`} is marked as delivered.`}
  >
    {parcel ? 'Once all its parcels are delivered,' : 'Then'} {orderName(order)} can no longer be cancelled, and a voucher that it
    earned can be used.
  </FormDialog>
);
