import '@mantine/core/styles/Timeline.css';
import { Box, Group, Skeleton, Table, Text, Timeline } from '@mantine/core';
import type { HistoryEntry, OrderResponse, OrderStatus, PaymentResponse } from '@ordermill/contracts';
import { useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query';
import { Fragment, type ReactNode } from 'react';
import { useParams } from 'react-router';
import { historyQuery, orderQuery, paymentQuery } from '../api/orders.js';
import { ApiProblem } from '../api/request.js';
import { useUser } from '../api/session.js';
import { CopyIcon } from '../components/copy-button.js';
import { Failure, NotLoaded } from '../components/message.js';
import { PageHeader, Panel, useIsNarrow } from '../components/page.js';
import { OrderLinks } from '../components/shop-links.js';
import { Money, RelativeTime, StatusBadge } from '../components/values.js';
import { dateAndTime } from '../format/dates.js';
import { eventDetails, eventTitle, isInTimeline, type TimelineEntry } from '../format/events.js';
import { isOnCredit, itemTotal } from '../format/money.js';
import { progressText } from '../format/pieces.js';
import { cancelReason, isPartlySent, orderBadge, orderName, orderStatuses, partlySent } from '../format/words.js';
import { pollingInterval, useConnectionMode } from '../live/connection.js';
import { UnknownOrderPage } from './not-found-page.js';

export interface OrderProps {
  readonly order: OrderResponse;
}

export interface OrderViewProps extends OrderProps {
  readonly payment: UseQueryResult<PaymentResponse | null>;
}

/** Loads the order that the URL names, and keeps it and its payment up to date. */
export const LoadedOrder = ({ children }: { readonly children: (view: OrderViewProps) => ReactNode }): ReactNode => {
  const { id = '' } = useParams();
  const refetchInterval = usePollingInterval(id);
  const { data: order, error, refetch } = useQuery({ ...orderQuery(id), refetchInterval });
  const mayReadPayment = useUser().role !== 'warehouse';
  // No live update announces a new refund while it is pending, so even a payment that was read a moment ago may be outdated.
  const payment = useQuery({
    ...paymentQuery(id),
    enabled: mayReadPayment && order !== undefined,
    refetchInterval,
    refetchOnMount: 'always',
  });
  const isUnknown = error instanceof ApiProblem && (error.status === 404 || error.status === 400);
  if (isUnknown) return <UnknownOrderPage />;
  if (order) return <Fragment key={id}>{children({ order, payment })}</Fragment>;
  if (error) return <Failure what="The order" error={error} onRetry={() => void refetch()} />;
  return (
    <div role="status" aria-label="Loading the order">
      <PageHeader title="Order" />
      <Skeleton height={420} />
    </div>
  );
};

/** Admins get no live updates of other users' orders, so those are polled. */
const usePollingInterval = (id: string): (() => number | false) => {
  const client = useQueryClient();
  const mode = useConnectionMode();
  const user = useUser();
  return () => {
    const order = client.getQueryData(orderQuery(id).queryKey);
    const payment = client.getQueryData(paymentQuery(id).queryKey);
    const isStreamed = order === undefined || order.userId === user.id;
    const changedAt = [order, payment].flatMap((each) => each?.updatedAt ?? []);
    return pollingInterval(mode === 'live' && !isStreamed ? 'polling' : mode, changedAt, Date.now());
  };
};

export const OrderStatusBadge = ({ order }: OrderProps): ReactNode => (
  <span role="status" aria-label="Status">
    <StatusBadge badge={orderBadge(order)} />
  </span>
);

/** The number, reference and age of an order, below its title. */
export const OrderLabels = ({ order }: OrderProps): ReactNode => (
  <>
    <span>{orderName(order)}</span>
    <CopyIcon value={orderName(order)} what="order number" />
    {order.reference && <span style={{ overflowWrap: 'anywhere' }}>{order.reference}</span>}
    <span>
      placed <RelativeTime value={order.createdAt} />
    </span>
    <OrderLinks orderId={order.id} />
  </>
);

/** How far the order has come, or why it was cancelled. */
export const OrderProgress = ({ order }: OrderProps): ReactNode => {
  const isOwn = order.userId === useUser().id;
  if (order.status !== 'cancelled') return <Progress status={order.status} isPartial={isPartlySent(order)} />;
  return <Cancelled reason={order.cancelReason === null ? '' : cancelReason(order.cancelReason, isOwn)} />;
};

const steps = ['created', 'confirmed', 'sent', 'delivered'] as const;

/** A bar of four steps, filled up to the current one. */
const Progress = ({ status, isPartial }: { readonly status: Exclude<OrderStatus, 'cancelled'>; readonly isPartial: boolean }) => {
  const current = steps.indexOf(status);
  return (
    <Group component="ol" aria-label="Progress" grow gap="xs" mb="lg">
      {steps.map((step, index) => (
        <li key={step} aria-current={index === current ? 'step' : undefined}>
          <Box h={6} bdrs="xl" bg={index <= current ? 'indigo' : 'var(--mantine-color-default-border)'} />
          <Text size="xs" mt={6} {...(index <= current ? { fw: 600 } : { c: 'dimmed' })}>
            {(isPartial && step === 'sent' ? partlySent : orderStatuses[step]).text}
          </Text>
        </li>
      ))}
    </Group>
  );
};

const Cancelled = ({ reason }: { readonly reason: string }) => (
  <Text mb="lg" p="md" bdrs="md" bg="var(--mantine-color-red-light)" c="var(--mantine-color-red-light-color)">
    <strong>This order was cancelled.</strong> {reason}
  </Text>
);

/** What the storefront has added to an item, such as an engraving. */
export const ItemMetadata = ({ item }: { readonly item: OrderProps['order']['items'][number] | undefined }): ReactNode =>
  Object.entries(item?.metadata ?? {}).map(([name, value]) => (
    <Text key={name} size="sm" style={{ whiteSpace: 'pre-line' }}>
      {name}: {value}
    </Text>
  ));

export const ItemsPanel = ({ order, withMetadata = false }: OrderProps & { readonly withMetadata?: boolean }): ReactNode => {
  const { items, currency } = order;
  const isNarrow = useIsNarrow();
  if (items.length === 0) return null;
  return (
    <Panel title="Items">
      <Table aria-label="Items" horizontalSpacing={0} fz="md">
        <Table.Tbody>
          {items.map((item, index) => {
            const price = (
              <Text size="sm" c="dimmed">
                {item.quantity} × <Money amount={item.price} currency={currency} />
              </Text>
            );
            return (
              <Table.Tr key={`${item.name} ${index}`}>
                <Table.Td style={{ overflowWrap: 'anywhere' }}>
                  {item.name}
                  {item.sku && (
                    <Text size="xs" c="dimmed">
                      {item.sku}
                    </Text>
                  )}
                  {withMetadata && <ItemMetadata item={item} />}
                  {isNarrow && price}
                  <Text size="sm" fw={600}>
                    {progressText(order, item)}
                  </Text>
                </Table.Td>
                {!isNarrow && <Table.Td ta="right">{price}</Table.Td>}
                <Table.Td ta="right" fw={600} pl="md">
                  <Money amount={itemTotal(item, currency)} currency={currency} />
                </Table.Td>
              </Table.Tr>
            );
          })}
        </Table.Tbody>
      </Table>
    </Panel>
  );
};

interface HistoryPanelProps extends OrderViewProps {
  /** Changes the words of an entry for staff. */
  readonly reword?: (entry: TimelineEntry, event: HistoryEntry) => TimelineEntry;
}

export const HistoryPanel = ({ order, payment, reword = (entry) => entry }: HistoryPanelProps): ReactNode => {
  const interval = usePollingInterval(order.id);
  const { data, error, isPending, refetch } = useQuery({
    ...historyQuery(order.id),
    refetchInterval: ({ state }) => (state.error ? false : interval()),
  });
  const describe = (event: HistoryEntry): TimelineEntry =>
    reword({ title: eventTitle(event, isOnCredit(payment.data)), details: eventDetails(event, order) }, event);
  return (
    <Panel title="What happened">
      {isPending && <Skeleton height={180} />}
      {error && !data && <NotLoaded error={error} onRetry={() => void refetch()} />}
      {data && (
        <Timeline bulletSize={14} lineWidth={2} active={data.data.length} role="list" mt="md">
          {data.data.filter(isInTimeline).map((event) => (
            <Timeline.Item
              key={`${event.source} ${event.id}`}
              role="listitem"
              title={
                <Group justify="space-between" wrap="nowrap">
                  {describe(event).title}
                  <Text component="time" size="xs" c="dimmed" dateTime={event.time} style={{ whiteSpace: 'nowrap' }}>
                    {dateAndTime(event.time)}
                  </Text>
                </Group>
              }
            >
              <Text size="sm" c="dimmed" style={{ overflowWrap: 'anywhere' }}>
                {describe(event).details.join(' · ')}
              </Text>
            </Timeline.Item>
          ))}
        </Timeline>
      )}
    </Panel>
  );
};
