import { Group, Stack } from '@mantine/core';
import type { ReactNode } from 'react';
import { ItemLabel } from '../../components/item-label.js';
import { Panel } from '../../components/page.js';
import { isInParcels, piecesLeft } from '../../format/pieces.js';
import { Notice } from '../ops/parts.js';
import { DeliveryPanel, Facts } from '../order-details.js';
import { ParcelsPanel } from '../order-parts.js';
import { CancelledNotice, LoadedOrder, type OrderProps } from '../order-view.js';
import { isOpen } from './action-choice.js';
import { CorrectTracking, DeliverOrder, PackingNotice } from './fulfilment-actions.js';
import { OrderHeader } from './order-header.js';
import { otherMetadata } from './replacements.js';
import { recipientOf } from './words.js';

/** An order, for a person who packs it. It has no money and no notes. */
export const WarehouseOrderPage = (): ReactNode => <LoadedOrder>{({ order }) => <Order order={order} />}</LoadedOrder>;

const Order = ({ order }: OrderProps): ReactNode => {
  const details = otherMetadata(order);
  return (
    <>
      <OrderHeader order={order} payment={undefined} name={recipientOf(order)} />
      <CancelledNotice order={order} />
      {order.onHold && (
        <Notice color="yellow" title="This order is on hold" role="status" mb="lg">
          Do not send it. It returns to To send when the hold ends.
        </Notice>
      )}
      <PackingNotice order={order} />
      <Group align="flex-start">
        <Stack flex="3 1 400px" miw={0}>
          <PiecesPanel order={order} />
          <ParcelsPanel
            order={order}
            actions={(parcel) => (
              <>
                <DeliverOrder order={order} parcel={parcel} />
                <CorrectTracking order={order} parcel={parcel} />
              </>
            )}
          />
          {(order.description || Boolean(order.reference) || details.length > 0) && (
            <Panel title="Details">
              <Facts facts={[['Description', order.description], ['Reference', order.reference], ...details]} />
            </Panel>
          )}
        </Stack>
        <Stack flex="2 1 300px" miw={0}>
          <DeliveryPanel order={order} />
        </Stack>
      </Group>
    </>
  );
};

/** What the slip lists, or what has left in the only parcel. The ordered quantities would tempt a packer to pack cancelled pieces. */
const PiecesPanel = ({ order }: OrderProps): ReactNode => {
  const sent = isInParcels(order) ? [] : (order.parcels?.[0]?.lines ?? []);
  const pieces = isOpen(order) ? piecesLeft(order) : sent;
  if (pieces.length === 0) return null;
  return (
    <Panel title={isOpen(order) ? 'Left to send' : 'In the parcel'}>
      <Stack component="ul" gap="xs" style={{ overflowWrap: 'anywhere' }}>
        {pieces.map(({ line, quantity }) => (
          <li key={line}>
            <strong>{quantity} ×</strong> <ItemLabel item={order.items[line]} />
          </li>
        ))}
      </Stack>
    </Panel>
  );
};
