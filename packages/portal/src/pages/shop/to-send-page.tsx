import { Button, Checkbox, Group, Paper, Table, Text } from '@mantine/core';
import type { OrderResponse } from '@ordermill/contracts';
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { type ReactNode, useRef, useState } from 'react';
import { ordersKey } from '../../api/orders.js';
import { useSession } from '../../api/session.js';
import { sendOrder, toSendQuery } from '../../api/shop.js';
import { ConfirmDialog } from '../../components/dialog.js';
import { Message } from '../../components/message.js';
import { PageHeader, useIsNarrow } from '../../components/page.js';
import { Pager, useCursor } from '../../components/pager.js';
import { toast } from '../../components/toasts.js';
import { RelativeTime } from '../../components/values.js';
import { isDiscount } from '../../format/money.js';
import { customerName, orderName, orderTitle } from '../../format/words.js';
import { Loaded, Notice } from '../ops/parts.js';
import { counted } from '../ops/words.js';
import { OrderLink } from './order-link.js';
import { PrintSlips } from './packing-slips.js';
import { Scanner } from './scanner.js';
import { messageOf } from './words.js';

/** Confirmed orders that are not on hold, oldest first. */
export const ToSendPage = (): ReactNode => {
  const orders = useQuery(toSendQuery(useCursor()));
  const { shop } = useSession();
  const scanField = useRef<HTMLInputElement>(null);
  const [chosenIds, choose] = useState<ReadonlySet<string>>(new Set());
  // An order that was cancelled or held in the meantime leaves the list, and so the choice.
  const chosen = orders.data?.data.filter(({ id }) => chosenIds.has(id)) ?? [];
  return (
    <>
      <PageHeader title="To send" below="Oldest first. Print the slips, pack, and scan each slip before its parcel leaves." />
      {shop?.fulfilment === 'timer' && (
        <Notice color="yellow" title="A timer marks orders as sent" mb="md">
          Set FULFILMENT=manual, so that they wait here for you.
        </Notice>
      )}
      <Scanner field={scanField} />
      <Group gap="sm" mb="md">
        <PrintSlips orders={chosen} onPrinted={() => scanField.current?.focus()}>
          Print {chosen.length > 0 ? counted(chosen.length, 'slip') : 'slips'}
        </PrintSlips>
        <MarkAsSent orders={chosen} />
      </Group>
      <Loaded query={orders} what="orders">
        {({ data, nextCursor }) => (
          <div>
            {data.length === 0 ? (
              <Message icon="check" title="Nothing to send">
                Confirmed orders appear here, unless they are on hold.
              </Message>
            ) : (
              <OrderTable orders={data} chosenIds={chosenIds} onChoose={choose} />
            )}
            <Pager nextCursor={nextCursor} words={{ back: 'Older', forward: 'Newer' }} />
          </div>
        )}
      </Loaded>
    </>
  );
};

/** Sends each order that can be sent, and names the others. */
const MarkAsSent = ({ orders }: { readonly orders: readonly OrderResponse[] }): ReactNode => {
  const client = useQueryClient();
  const [asked, ask] = useState<readonly OrderResponse[]>([]);
  const sending = useMutation({
    mutationFn: async () => {
      const failures: string[] = [];
      for (const order of asked)
        await sendOrder(client, order.id, {}).catch((error: unknown) =>
          failures.push(`${orderName(order)}: ${messageOf(error)}`),
        );
      if (failures.length > 0)
        throw new Error(`${asked.length - failures.length} of ${asked.length} are sent. ${failures.join(' ')}`);
    },
    onSuccess: () => {
      toast(`${counted(asked.length, 'order is', 'orders are')} marked as sent.`);
      ask([]);
    },
    onSettled: () => void client.invalidateQueries({ queryKey: ordersKey }),
  });
  const open = (): void => {
    sending.reset();
    ask(orders);
  };
  return (
    <>
      <Button variant="default" disabled={orders.length === 0} onClick={open}>
        Mark {orders.length > 0 && orders.length} as sent…
      </Button>
      {asked.length > 0 && (
        <ConfirmDialog
          title={`Mark ${counted(asked.length, 'order')} as sent?`}
          act="Mark as sent"
          leave={sending.error ? 'Close' : 'Cancel'}
          failed="Some orders are not marked as sent. Keep their parcels"
          action={sending}
          onAct={() => sending.mutate()}
          onClose={() => sending.isPending || ask([])}
        >
          The customers see this at once, and it cannot be undone. You can add tracking numbers later.
        </ConfirmDialog>
      )}
    </>
  );
};

interface OrderTableProps {
  readonly orders: readonly OrderResponse[];
  readonly chosenIds: ReadonlySet<string>;
  readonly onChoose: (ids: ReadonlySet<string>) => void;
}

const OrderTable = ({ orders, chosenIds, onChoose }: OrderTableProps): ReactNode => {
  const isNarrow = useIsNarrow();
  const ids = orders.map(({ id }) => id);
  const chosen = ids.filter((id) => chosenIds.has(id));
  const isAll = chosen.length === ids.length;
  const toggle = (id: string): void =>
    onChoose(new Set(chosenIds.has(id) ? chosen.filter((each) => each !== id) : [...chosen, id]));
  return (
    <Paper withBorder style={{ overflow: 'hidden' }}>
      <Table
        aria-label="Orders to send, oldest first"
        layout="fixed"
        verticalSpacing="sm"
        horizontalSpacing="sm"
        highlightOnHover
      >
        <Table.Thead>
          <Table.Tr>
            <Table.Td w={48}>
              <Checkbox
                size="md"
                aria-label="Choose all"
                checked={isAll}
                indeterminate={!isAll && chosen.length > 0}
                onChange={() => onChoose(new Set(isAll ? [] : ids))}
              />
            </Table.Td>
            <Table.Th {...(!isNarrow && { w: 230 })}>Order</Table.Th>
            {!isNarrow && <Table.Th w="30%">Recipient</Table.Th>}
            {!isNarrow && <Table.Th>Items</Table.Th>}
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {orders.map((order) => (
            <Table.Tr key={order.id} style={{ verticalAlign: 'top', overflowWrap: 'anywhere' }}>
              <Table.Td>
                <Checkbox
                  size="md"
                  aria-label={`Choose ${orderName(order)}`}
                  checked={chosenIds.has(order.id)}
                  onChange={() => toggle(order.id)}
                />
              </Table.Td>
              <Table.Td>
                <OrderLink id={order.id} />
                <Text size="xs" c="dimmed">
                  <RelativeTime value={order.createdAt} />
                  {order.reference && ` · ${order.reference}`}
                </Text>
                {isNarrow && <Recipient order={order} />}
                {isNarrow && <Contents order={order} />}
              </Table.Td>
              {!isNarrow && (
                <Table.Td>
                  <Recipient order={order} />
                </Table.Td>
              )}
              {!isNarrow && (
                <Table.Td>
                  <Contents order={order} />
                </Table.Td>
              )}
            </Table.Tr>
          ))}
        </Table.Tbody>
      </Table>
    </Paper>
  );
};

const Recipient = ({ order }: { readonly order: OrderResponse }): ReactNode => {
  const { shippingAddress: address } = order;
  return (
    <>
      <Text size="sm">{address?.name ?? customerName(order)}</Text>
      <Text size="xs" c="dimmed">
        {address ? [address.company, address.city, address.country].filter(Boolean).join(', ') : 'No address'}
      </Text>
    </>
  );
};

const Contents = ({ order }: { readonly order: OrderResponse }): ReactNode => (
  <Text size="sm" lineClamp={2}>
    {order.items
      .filter((item) => !isDiscount(item))
      .map(({ quantity, name }) => `${quantity} × ${name}`)
      .join(' · ') || orderTitle(order)}
  </Text>
);
