import { Button } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import type { OrderResponse } from '@ordermill/contracts';
import { type ReactNode, useState } from 'react';
import { useChangeAddress, useDeliverOrder, useHoldOrder, useReleaseOrder, useSendOrder } from '../../api/shop.js';
import { ConfirmDialog } from '../../components/dialog.js';
import { toast } from '../../components/toasts.js';
import { orderName } from '../../format/words.js';
import type { OrderProps } from '../order-view.js';
import { FormDialog, noteField, required, withNote } from './form-dialog.js';

/** Whether the order is neither sent nor cancelled. */
export const isOpen = ({ status }: OrderResponse): boolean => status === 'created' || status === 'confirmed';

export const isReadyToSend = ({ status, onHold }: OrderResponse): boolean => status === 'confirmed' && !onHold;

export const ChangeAddress = ({ order }: OrderProps): ReactNode => {
  const { shippingAddress: address, customer } = order;
  const [seenVersion, setSeenVersion] = useState(order.version);
  return (
    <FormDialog
      label={address ? 'Correct address…' : 'Add address…'}
      button={{ size: 'compact-sm' }}
      title={`Address of ${orderName(order)}`}
      size="lg"
      fields={[
        { name: 'name', label: 'Name', value: address?.name ?? customer?.name, check: required },
        { name: 'company', label: 'Company', value: address?.company },
        { name: 'line1', label: 'Street and number', value: address?.line1, check: required },
        { name: 'line2', label: 'Second line', value: address?.line2 },
        { name: 'postalCode', label: 'Postal code', value: address?.postalCode, kind: 'short' },
        { name: 'city', label: 'City', value: address?.city, kind: 'short', check: required },
        { name: 'region', label: 'Region', value: address?.region, kind: 'short' },
        { name: 'country', label: 'Country code', value: address?.country, kind: 'short', check: required },
        { name: 'phone', label: 'Phone', value: address?.phone },
      ]}
      act="Save address"
      failed="The address was not changed"
      onOpen={() => setSeenVersion(order.version)}
      action={useChangeAddress(order.id, seenVersion)}
      toBody={(values) => values}
      done={() => 'The address is saved.'}
    >
      If you have printed the slip or a label already, print it again.
    </FormDialog>
  );
};

export const HoldOrder = ({ order }: OrderProps): ReactNode => (
  <FormDialog
    label="Hold…"
    isOffered={isOpen(order) && !order.onHold}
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
    {order.holdReason === 'dispute_lost'
      ? 'It can then be sent, although the bank has taken money back.'
      : 'It can then be sent.'}
  </FormDialog>
);

/** Sends an order, or corrects the tracking data of a sent one. */
export const SendOrder = ({ order }: OrderProps): ReactNode => {
  const { status, shipment } = order;
  const hasLeft = status === 'sent' || status === 'delivered';
  return (
    <FormDialog
      label={hasLeft ? 'Edit tracking…' : 'Mark as sent…'}
      isOffered={hasLeft || isReadyToSend(order)}
      button={{ variant: hasLeft ? 'default' : 'filled' }}
      title={`Shipment of ${orderName(order)}`}
      fields={[
        // First, so that a scanner fills it.
        { name: 'trackingNumber', label: 'Tracking number', value: shipment?.trackingNumber },
        { name: 'carrier', label: 'Carrier', value: shipment?.carrier },
        { name: 'trackingUrl', label: 'Tracking link', value: shipment?.trackingUrl },
      ]}
      act={hasLeft ? 'Save' : 'Mark as sent'}
      failed="The order was not changed"
      // An empty shipment would not replace the old one.
      isPossible={(values) => !hasLeft || Object.values(values).some((value) => value.trim())}
      action={useSendOrder(order.id)}
      toBody={(values) => values}
      done={() => (hasLeft ? 'The tracking data are saved.' : `Order ${orderName(order)} is marked as sent.`)}
    >
      The customer sees this at once. {!hasLeft && 'Sending cannot be undone. You can add the tracking data later.'}
    </FormDialog>
  );
};

export const DeliverOrder = ({ order }: OrderProps): ReactNode => {
  const delivering = useDeliverOrder(order.id);
  const [isAsked, { open, close }] = useDisclosure();
  const ask = (): void => {
    delivering.reset();
    open();
  };
  const delivered = (): void => {
    close();
    toast(`Order ${orderName(order)} is marked as delivered.`);
  };
  return (
    <>
      {order.status === 'sent' && (
        <Button variant="default" onClick={ask}>
          Mark as delivered…
        </Button>
      )}
      <ConfirmDialog
        opened={isAsked}
        title="Mark this order as delivered?"
        act="Mark as delivered"
        failed="The order was not marked as delivered"
        action={delivering}
        onAct={() => delivering.mutate(undefined, { onSuccess: delivered })}
        onClose={close}
      >
        Then {orderName(order)} can no longer be cancelled, and a voucher that it earned can be used.
      </ConfirmDialog>
    </>
  );
};
