import { Button } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import type { OrderResponse, ParcelResponse, Shipment } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { useCorrectTracking, useSendOrder, useSendParcel } from '../../api/fulfilment.js';
import { useIsAdmin, useSession } from '../../api/session.js';
import { useDeliverOrder, useHoldOrder, useReleaseOrder } from '../../api/shop.js';
import { ConfirmDialog } from '../../components/dialog.js';
import { toast } from '../../components/toasts.js';
import { isInParcels, piecesLeft } from '../../format/pieces.js';
import { awaitsOnlyApprovals, isPartlySent, orderName } from '../../format/words.js';
import { Notice } from '../ops/parts.js';
import type { OrderProps } from '../order-view.js';
import { type Field, FormDialog, noteField, useAsOpened, withNote } from './form-dialog.js';
import { PiecesField, usePieces } from './pieces-field.js';
import { hasOtherRefund, isNothingPaid } from './refund-suggestion.js';
import { approverNames } from './words.js';

export const isPaidAndOpen = (order: OrderResponse): boolean => order.status === 'confirmed' || isPartlySent(order);

/** Whether the order is not cancelled, and its last piece has not left. */
export const isOpen = (order: OrderResponse): boolean => order.status === 'created' || isPaidAndOpen(order);

export const isReadyToSend = (order: OrderResponse): boolean => isPaidAndOpen(order) && !order.onHold;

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

export const HoldOrder = ({ order }: OrderProps): ReactNode => (
  <FormDialog
    label="Hold…"
    isOffered={isOpen(order) && (!order.onHold || awaitsOnlyApprovals(order))}
    title="Hold this order?"
    fields={[noteField]}
    act="Hold order"
    failed="The order is not on hold"
    action={useHoldOrder(order.id)}
    toBody={({ note }) => withNote(note)}
    done={() => `Order ${orderName(order)} is on hold.`}
  >
    It is not sent until you release it. The customer sees that it is on hold.
  </FormDialog>
);

/** An open dispute holds the order until it ends. */
export const ReleaseOrder = ({ order }: OrderProps): ReactNode => (
  <FormDialog
    label="Release…"
    isOffered={order.holdReason === 'admin' || order.holdReason === 'dispute_lost'}
    button={{ variant: 'filled' }}
    title="Release this order?"
    fields={[noteField]}
    act="Release order"
    failed="The order is still on hold"
    action={useReleaseOrder(order.id)}
    toBody={({ note }) => withNote(note)}
    done={() => `Order ${orderName(order)} is released.`}
  >
    {approverNames(order) ? `It can be sent after the approval of ${approverNames(order)}` : 'It can then be sent'}
    {order.holdReason === 'dispute_lost' ? ', although the bank has taken money back.' : '.'}
  </FormDialog>
);

/** The request ends every hold, so it is offered only after the other holds have been released. */
export const SkipApprovals = ({ order }: OrderProps): ReactNode => (
  <FormDialog
    label="Skip approvals…"
    isOffered={awaitsOnlyApprovals(order)}
    title="Release this order without its approvals?"
    fields={[noteField]}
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

export const hasLeft = ({ status }: OrderResponse): boolean => status === 'sent' || status === 'delivered';

/** Sends a whole order, or corrects the tracking data of an order that left in one parcel. */
export const SendOrder = ({ order: current }: OrderProps): ReactNode => {
  const [order, onOpen] = useAsOpened(current);
  const isCorrection = hasLeft(order);
  return (
    <FormDialog
      label={hasLeft(current) ? 'Edit tracking…' : 'Mark as sent…'}
      isOffered={!isInParcels(current) && (hasLeft(current) || isReadyToSend(current))}
      button={{ variant: hasLeft(current) ? 'default' : 'filled' }}
      title={`Shipment of ${orderName(order)}`}
      fields={shipmentFields(order.shipment)}
      act={isCorrection ? 'Save' : 'Mark as sent'}
      failed="The order was not changed"
      // An empty shipment would not replace the old one.
      isPossible={(values) => !isCorrection || Object.values(values).some((value) => value.trim())}
      onOpen={onOpen}
      action={useSendOrder(order)}
      toBody={(values) => values}
      done={() => (isCorrection ? 'The tracking data are saved.' : `Order ${orderName(order)} is marked as sent.`)}
    >
      The customer sees this at once. {!isCorrection && 'Sending cannot be undone. You can add the tracking data later.'}
    </FormDialog>
  );
};

export const CorrectTracking = (current: OrderProps & { readonly parcel: ParcelResponse }): ReactNode => {
  const [{ order, parcel }, onOpen] = useAsOpened(current);
  return (
    <FormDialog
      label={`Edit tracking of parcel ${parcel.number}…`}
      isOffered={hasLeft(current.order)}
      button={{ size: 'xs' }}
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

/** Chooses every piece at first: postage without a `kind` counts as goods, and would otherwise keep the order partly sent. */
export const SendParcel = ({ order: current }: OrderProps): ReactNode => {
  const [order, onOpen] = useAsOpened(current);
  const pieces = usePieces(piecesLeft(order), 'all');
  const number = (order.parcels?.length ?? 0) + 1;
  const { shop } = useSession();
  return (
    <FormDialog
      label="Send parcel…"
      isOffered={shop?.fulfilment === 'manual' && isReadyToSend(current) && piecesLeft(current).length > 0}
      button={{ variant: isPartlySent(current) ? 'filled' : 'default' }}
      title={`Parcel ${number} of ${orderName(order)}`}
      size="lg"
      fields={shipmentFields()}
      act="Send parcel"
      failed="The parcel is not marked as sent"
      isPossible={() => pieces.isValid}
      onOpen={() => {
        onOpen();
        pieces.reset();
      }}
      action={useSendParcel(order)}
      toBody={(values) => ({ ...values, lines: pieces.lines })}
      done={(sent) =>
        `Parcel ${number} is sent. ${isPartlySent(sent) ? 'The rest stays in To send.' : 'Nothing is left to send.'}`
      }
    >
      Lower the number of any pieces that stay behind. The customer sees the parcel at once, and sending cannot be undone.
      <PiecesField order={order} label="Pieces in this parcel" pieces={pieces} takesFocus={false} />
    </FormDialog>
  );
};

/** Delivers one parcel, or without `parcel` the whole order. */
export const DeliverOrder = ({ order, parcel }: OrderProps & { readonly parcel?: ParcelResponse }): ReactNode => {
  const delivering = useDeliverOrder(order.id, parcel?.number);
  const [isAsked, { open, close }] = useDisclosure();
  const ask = (): void => {
    delivering.reset();
    open();
  };
  const delivered = (): void => {
    close();
    toast(`${parcel ? `Parcel ${parcel.number}` : `Order ${orderName(order)}`} is marked as delivered.`);
  };
  return (
    <>
      {order.status === 'sent' && (parcel ? parcel.status === 'sent' : !isPartlySent(order)) && (
        <Button variant="default" {...(parcel && { size: 'xs' })} onClick={ask}>
          Mark {parcel && `parcel ${parcel.number} `}as delivered…
        </Button>
      )}
      <ConfirmDialog
        opened={isAsked}
        title={`Mark ${parcel ? `parcel ${parcel.number}` : 'this order'} as delivered?`}
        act="Mark as delivered"
        failed={`The ${parcel ? 'parcel' : 'order'} was not marked as delivered`}
        action={delivering}
        onAct={() => delivering.mutate(undefined, { onSuccess: delivered })}
        onClose={close}
      >
        {parcel ? 'Once all its parcels are delivered,' : 'Then'} {orderName(order)} can no longer be cancelled, and a voucher
        that it earned can be used.
      </ConfirmDialog>
    </>
  );
};
