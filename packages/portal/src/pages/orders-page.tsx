import { Anchor, Box, Button, Group, type ModalProps, NativeSelect, Paper, Skeleton, Table, Text } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import type { OrderResponse, OrderStatus } from '@ordermill/contracts';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useRef } from 'react';
import { Link, useNavigate } from 'react-router';
import { ordersQuery, usePendingPayment, usePlaceOrder } from '../api/orders.js';
import { useOrderPolicy } from '../api/policies.js';
import { useMayPlaceOrders, useSession } from '../api/session.js';
import { Dialog } from '../components/dialog.js';
import { Icon } from '../components/icons.js';
import { lazyPart } from '../components/lazy-part.js';
import { Failure, Message } from '../components/message.js';
import { PageHeader, useIsNarrow } from '../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../components/pager.js';
import { PeriodFields } from '../components/period-fields.js';
import { toast } from '../components/toasts.js';
import { Money, RelativeTime, StatusBadge } from '../components/values.js';
import { dayWindow } from '../format/dates.js';
import { choicesOf, orderBadge, orderName, orderStatuses, orderTitle } from '../format/words.js';
import { pollingInterval, useConnectionMode } from '../live/connection.js';
import type { OrderFormValues } from './new-order-form.js';
import { MissingSamples, useSampleOrders } from './sample-orders.js';

const NewOrderForm = lazyPart(async () => (await import('./new-order-form.js')).NewOrderForm);

export const OrdersPage = () => {
  const [isOpen, { open, close }] = useDisclosure();
  const mayPlace = useMayPlaceOrders();
  return (
    <>
      <PageHeader
        title="Orders"
        actions={
          mayPlace && (
            <Button leftSection={<Icon name="plus" />} onClick={open}>
              New order
            </Button>
          )
        }
      />
      <Filters />
      <Orders onNew={open} />
      <NewOrderDialog opened={isOpen} onClose={close} />
    </>
  );
};

const useFilter = () => useAddressFilter(['status', 'from', 'to']);

const Filters = () => {
  const { filter, choose, clear, isFiltered } = useFilter();
  const { status = '', from = '', to = '' } = filter;
  return (
    <Group component="search" align="flex-end" gap="sm" mb="md" maw={700}>
      <NativeSelect
        label="Status"
        data={choicesOf('Any', orderStatuses)}
        value={status}
        flex="1 1 240px"
        onChange={({ currentTarget }) => choose({ status: currentTarget.value })}
      />
      <PeriodFields from={from} to={to} problem={null} onChoose={choose} />
      {isFiltered && (
        <Button variant="subtle" onClick={clear}>
          Clear
        </Button>
      )}
    </Group>
  );
};

const isStatus = (value = ''): value is OrderStatus => Object.hasOwn(orderStatuses, value);

const Orders = ({ onNew }: { readonly onNew: () => void }) => {
  const { filter, clear, isFiltered } = useFilter();
  const { status, from, to } = filter;
  const cursor = useCursor();
  const mode = useConnectionMode();
  const samples = useSampleOrders();
  const { data, error, refetch, isPlaceholderData } = useQuery({
    ...ordersQuery({ status: isStatus(status) ? status : undefined, ...dayWindow(from, to) }, cursor),
    placeholderData: keepPreviousData,
    refetchInterval: ({ state }) => pollingInterval(mode, state.data?.data.map(({ updatedAt }) => updatedAt) ?? [], Date.now()),
  });

  if (!data) return error ? <Failure what="Your orders" error={error} onRetry={() => void refetch()} /> : <ListSkeleton />;
  if (data.data.length === 0 && (isFiltered || cursor !== undefined)) return <NoMatch onClear={clear} />;
  return (
    <Box aria-busy={isPlaceholderData} opacity={isPlaceholderData ? 0.6 : 1}>
      <MissingSamples samples={samples} />
      {data.data.length === 0 ? (
        <NoOrders onNew={onNew} onSamples={samples.place} isPlacing={samples.isPending} />
      ) : (
        <OrderTable orders={data.data} />
      )}
      <Pager nextCursor={data.nextCursor} />
    </Box>
  );
};

const OrderTable = ({ orders }: { readonly orders: readonly OrderResponse[] }) => {
  const isNarrow = useIsNarrow();
  return (
    <Paper withBorder style={{ overflow: 'hidden' }}>
      <Table aria-label="Orders, newest first" verticalSpacing="sm" horizontalSpacing="md" highlightOnHover>
        <Table.Thead>
          <Table.Tr>
            <Table.Th>Order</Table.Th>
            {!isNarrow && <Table.Th>Status</Table.Th>}
            {!isNarrow && <Table.Th>Placed</Table.Th>}
            <Table.Th ta="right">Amount</Table.Th>
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {orders.map((order) => (
            <OrderRow key={order.id} order={order} isNarrow={isNarrow} />
          ))}
        </Table.Tbody>
      </Table>
    </Paper>
  );
};

interface OrderRowProps {
  readonly order: OrderResponse;
  readonly isNarrow: boolean;
}

/** On a narrow screen, the time replaces the number, and the status is below the amount. */
const OrderRow = ({ order, isNarrow }: OrderRowProps) => {
  const status = <StatusBadge badge={orderBadge(order, usePendingPayment(order))} />;
  const placed = <RelativeTime value={order.createdAt} />;
  return (
    <Table.Tr pos="relative">
      <Table.Td maw={0} w="100%">
        <Anchor component={Link} to={`/orders/${order.id}`} className="row-link" fw={600} c="bright" truncate display="block">
          {orderTitle(order)}
        </Anchor>
        <Text size="xs" c="dimmed" truncate>
          {isNarrow ? placed : orderName(order)}
        </Text>
      </Table.Td>
      {!isNarrow && <Table.Td>{status}</Table.Td>}
      {!isNarrow && (
        <Table.Td c="dimmed" style={{ whiteSpace: 'nowrap' }}>
          {placed}
        </Table.Td>
      )}
      <Table.Td ta="right" fz="md" fw={600}>
        <Money amount={order.amount} currency={order.currency} />
        {isNarrow && <div>{status}</div>}
      </Table.Td>
    </Table.Tr>
  );
};

const ListSkeleton = () => (
  <Paper withBorder p="md" role="status" aria-label="Loading your orders">
    {[1, 2, 3, 4, 5, 6].map((row) => (
      <Skeleton key={row} height={24} my="lg" />
    ))}
  </Paper>
);

const NoMatch = ({ onClear }: { readonly onClear: () => void }) => (
  <Message
    icon="search"
    title="No order matches"
    actions={
      <Button variant="default" onClick={onClear}>
        Show all orders
      </Button>
    }
  >
    Try another status or other dates.
  </Message>
);

interface NoOrdersProps {
  readonly onNew: () => void;
  readonly onSamples: () => void;
  readonly isPlacing: boolean;
}

const NoOrders = ({ onNew, onSamples, isPlacing }: NoOrdersProps) => {
  const { mode } = useSession();
  const { isCustom } = useOrderPolicy();
  // The samples have invented goods and prices, which a shop's own rules may refuse.
  const offersSamples = mode === 'static' && isCustom === false;
  const mayPlace = useMayPlaceOrders();
  return (
    <Message
      icon="orders"
      title="No orders yet"
      actions={
        mayPlace && (
          <>
            <Button leftSection={<Icon name="plus" />} onClick={onNew}>
              Place your first order
            </Button>
            {offersSamples && (
              <Button variant="default" leftSection={<Icon name="spark" />} loading={isPlacing} onClick={onSamples}>
                Add sample orders
              </Button>
            )}
          </>
        )
      }
    >
      Your orders appear here. Their status updates as they are paid, sent and delivered.
    </Message>
  );
};

/** Closing the dialog keeps the input. Cancelling or placing the order discards it. */
const NewOrderDialog = ({ opened, onClose }: Pick<ModalProps, 'opened' | 'onClose'>) => {
  const navigate = useNavigate();
  const input = useRef<OrderFormValues>(undefined);
  const placing = usePlaceOrder();
  const discard = (): void => {
    input.current = undefined;
    placing.reset();
    onClose();
  };
  const placed = (order: OrderResponse): void => {
    discard();
    toast(`Order ${orderName(order)} was placed.`);
    void navigate(`/orders/${order.id}`, { state: { pay: order.paymentMode === 'manual' } });
  };
  return (
    <Dialog opened={opened} onClose={onClose} title="New order" size="lg">
      <NewOrderForm placing={placing} input={input} onPlaced={placed} onCancel={discard} />
    </Dialog>
  );
};
