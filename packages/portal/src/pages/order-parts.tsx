// The parcels, cancelled items and returns of an order, for its customer and for staff.
import { Anchor, Box, Group, Stack, Text } from '@mantine/core';
import type { LineQuantity, ParcelResponse, ReturnResponse } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { ItemLabel } from '../components/item-label.js';
import { Panel } from '../components/page.js';
import { StatusBadge } from '../components/values.js';
import { dateAndTime } from '../format/dates.js';
import { refundText } from '../format/money.js';
import { countOf, isInParcels, piecesLeft } from '../format/pieces.js';
import { type Badge, orderStatuses } from '../format/words.js';
import type { OrderProps } from './order-view.js';

interface OrderPartsProps extends OrderProps {
  readonly parcelActions?: (parcel: ParcelResponse) => ReactNode;
  readonly returnActions?: (announced: ReturnResponse) => ReactNode;
}

export const OrderParts = ({ order, parcelActions, returnActions }: OrderPartsProps): ReactNode => (
  <>
    <ReturnsPanel order={order} actions={returnActions} />
    <ParcelsPanel order={order} actions={parcelActions} />
    <CancellationsPanel order={order} />
  </>
);

interface PartsProps<Part> extends OrderProps {
  /** What staff can do with a parcel or return. */
  readonly actions: ((part: Part) => ReactNode) | undefined;
}

export const ParcelsPanel = ({ order, actions }: PartsProps<ParcelResponse>): ReactNode =>
  isInParcels(order) && (
    <Parts title="Parcels">
      {order.parcels?.map((parcel) => (
        <Part
          key={parcel.number}
          title={`Parcel ${parcel.number}`}
          badge={orderStatuses[parcel.status]}
          order={order}
          pieces={parcel.lines}
          details={[dateAndTime(parcel.deliveredAt ?? parcel.sentAt), parcel.carrier, parcel.trackingNumber]}
        >
          {parcel.trackingUrl && (
            <Anchor href={parcel.trackingUrl} target="_blank" rel="noreferrer">
              Track parcel {parcel.number}
            </Anchor>
          )}
          {actions?.(parcel)}
        </Part>
      ))}
      {order.fulfilment === 'partial' && <Part title="Still to send" order={order} pieces={piecesLeft(order)} details={[]} />}
    </Parts>
  );

const CancellationsPanel = ({ order }: OrderProps): ReactNode =>
  Boolean(order.cancellations?.length) && (
    <Parts title="Cancelled items">
      {order.cancellations?.map(({ number, lines, refund, createdAt }) => (
        <Part key={number} order={order} pieces={lines} details={[dateAndTime(createdAt), refundText(refund, order.currency)]} />
      ))}
    </Parts>
  );

const returnStatuses: Readonly<Record<ReturnResponse['status'], Badge>> = {
  open: { text: 'Open', tone: 'waiting' },
  received: { text: 'Received', tone: 'good' },
  cancelled: { text: 'Cancelled', tone: 'neutral' },
};

const ReturnsPanel = ({ order, actions }: PartsProps<ReturnResponse>): ReactNode =>
  Boolean(order.returns?.length) && (
    <Parts title="Returns">
      {order.returns?.map((each) => {
        const { number, status, lines, received, reason, refund, openedAt, closedAt } = each;
        const isShort = status === 'received' && countOf(received) < countOf(lines);
        return (
          <Part
            key={number}
            title={`Return ${number}`}
            badge={returnStatuses[status]}
            order={order}
            pieces={status === 'received' ? received : lines}
            details={[
              dateAndTime(closedAt ?? openedAt),
              isShort ? `${countOf(received)} of ${countOf(lines)} pieces arrived` : null,
              reason,
              refund && refundText(refund, order.currency),
            ]}
          >
            {actions?.(each)}
          </Part>
        );
      })}
    </Parts>
  );

const Parts = ({ title, children }: { readonly title: string; readonly children: ReactNode }): ReactNode => (
  <Panel title={title}>
    <Stack component="ul" style={{ overflowWrap: 'anywhere' }}>
      {children}
    </Stack>
  </Panel>
);

interface PartProps extends OrderProps {
  readonly title?: string;
  readonly badge?: Badge;
  readonly pieces: readonly LineQuantity[];
  readonly details: readonly (string | null)[];
  readonly children?: ReactNode;
}

const Part = ({ order, title, badge, pieces, details, children }: PartProps): ReactNode => (
  <Box component="li" display="block">
    {title && (
      <Group justify="space-between" wrap="nowrap">
        <Text fw={600}>{title}</Text>
        {badge && <StatusBadge badge={badge} />}
      </Group>
    )}
    {pieces.map(({ line, quantity }) => (
      <div key={line}>
        {quantity} × <ItemLabel item={order.items[line]} />
      </div>
    ))}
    <Text size="sm" c="dimmed">
      {details.filter(Boolean).join(' · ')}
    </Text>
    <Group gap="xs" mt="xs">
      {children}
    </Group>
  </Box>
);
