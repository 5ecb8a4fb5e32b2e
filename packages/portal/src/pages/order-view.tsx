import { Box, Button, Group, Skeleton, Table, Text } from '@mantine/core';
import type { OrderResponse, OrderStatus, PaymentResponse } from '@ordermill/contracts';
import { useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query';
import { Fragment, type ReactNode, useState } from 'react';
import { useParams } from 'react-router';
import { orderQuery, paymentQuery, usePendingPayment } from '../api/orders.js';
import { ApiProblem } from '../api/request.js';
import { useUser } from '../api/session.js';
import { CopyIcon } from '../components/copy-button.js';
import { ItemLabel } from '../components/item-label.js';
import { Failure } from '../components/message.js';
import { PageHeader, Panel, useIsNarrow } from '../components/page.js';
import { OrderLinks } from '../components/shop-links.js';
import { Money, RelativeTime, StatusBadge } from '../components/values.js';
import { itemTotal } from '../format/money.js';
import { failureText } from '../format/payments.js';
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
export const usePollingInterval = (id: string): (() => number | false) => {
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
    <StatusBadge badge={orderBadge(order, usePendingPayment(order))} />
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

interface ProgressProps extends OrderProps {
  readonly payment?: PaymentResponse | undefined;
}

/** How far the order has come, or why it was cancelled. */
export const OrderProgress = ({ order, payment }: ProgressProps): ReactNode =>
  order.status === 'cancelled' ? (
    <CancelledNotice order={order} payment={payment} />
  ) : (
    <Progress status={order.status} isPartial={isPartlySent(order)} />
  );

const steps = ['created', 'confirmed', 'sent', 'delivered'] as const;

const stepName = (step: OrderStatus, isPartial: boolean): string => {
  if (step === 'created') return 'Placed';
  return (isPartial && step === 'sent' ? partlySent : orderStatuses[step]).text;
};

/** A bar of four steps, filled up to the current one. */
const Progress = ({ status, isPartial }: { readonly status: Exclude<OrderStatus, 'cancelled'>; readonly isPartial: boolean }) => {
  const current = steps.indexOf(status);
  return (
    <Group component="ol" aria-label="Progress" grow gap="xs" mb="lg">
      {steps.map((step, index) => (
        <li key={step} aria-current={index === current ? 'step' : undefined}>
          <Box h={6} bdrs="xl" bg={index <= current ? 'indigo' : 'var(--mantine-color-default-border)'} />
          <Text size="xs" mt={6} {...(index <= current ? { fw: 600 } : { c: 'dimmed' })}>
            {stepName(step, isPartial)}
          </Text>
        </li>
      ))}
    </Group>
  );
};

export const CancelledNotice = ({ order, payment }: ProgressProps): ReactNode => {
  const isOwn = order.userId === useUser().id;
  if (order.status !== 'cancelled') return null;
  const failure = order.cancelReason === 'payment_expired' && payment?.failure;
  const reason = order.cancelReason !== null && cancelReason(order.cancelReason, isOwn);
  return (
    <OrderNotice color="red" title="This order was cancelled.">
      {failure ? `${failureText(failure)} No other payment arrived in time.` : reason}
    </OrderNotice>
  );
};

interface OrderNoticeProps {
  readonly color: 'red' | 'yellow';
  readonly title: string;
  readonly children: ReactNode;
}

export const OrderNotice = ({ color, title, children }: OrderNoticeProps): ReactNode => (
  <Text
    mb="lg"
    p="md"
    bdrs="md"
    bg={`var(--mantine-color-${color}-light)`}
    c={`var(--mantine-color-${color}-light-color)`}
    style={{ overflowWrap: 'anywhere' }}
  >
    <strong>{title}</strong> {children}
  </Text>
);

/** A longer list is folded, so that the totals below it stay near the top of the page. */
const maxUnfoldedItems = 8;
const itemsWhileFolded = 5;

export const ItemsPanel = ({ order }: OrderProps): ReactNode => {
  const { items, currency } = order;
  const isNarrow = useIsNarrow();
  const [showsAll, setShowsAll] = useState(false);
  const isLong = items.length > maxUnfoldedItems;
  const shown = isLong && !showsAll ? items.slice(0, itemsWhileFolded) : items;
  if (items.length === 0) return null;
  return (
    <Panel
      title="Items"
      aside={
        isLong && (
          <Text size="sm" c="dimmed">
            {items.length} items for <Money amount={order.amount} currency={currency} />
          </Text>
        )
      }
    >
      <Table aria-label="Items" horizontalSpacing={0} fz={isNarrow ? 'sm' : 'md'}>
        <Table.Tbody>
          {shown.map((item, index) => {
            const price = (
              <Text size="sm" c="dimmed">
                {item.quantity} × <Money amount={item.price} currency={currency} />
              </Text>
            );
            return (
              <Table.Tr key={`${item.name} ${index}`}>
                <Table.Td style={{ overflowWrap: 'anywhere' }}>
                  <ItemLabel item={item} />
                  {isNarrow && price}
                  <Text size="sm" fw={600}>
                    {progressText(order, item)}
                  </Text>
                </Table.Td>
                {!isNarrow && (
                  <Table.Td ta="right" pl="md" style={{ whiteSpace: 'nowrap' }}>
                    {price}
                  </Table.Td>
                )}
                <Table.Td ta="right" fw={600} pl="md">
                  <Money amount={itemTotal(item, currency)} currency={currency} />
                </Table.Td>
              </Table.Tr>
            );
          })}
        </Table.Tbody>
      </Table>
      {isLong && (
        <Button variant="default" size="compact-sm" mt="xs" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? `Show only the first ${itemsWhileFolded}` : `Show all ${items.length} items`}
        </Button>
      )}
    </Panel>
  );
};
