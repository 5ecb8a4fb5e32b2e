// A list from which staff choose orders, and a step that they take for all of them.
import { Button, Checkbox, Group, Paper, Table, Text } from '@mantine/core';
import type { OrderResponse } from '@ordermill/contracts';
import { type QueryClient, useQueryClient } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { ordersKey } from '../../api/orders.js';
import { isTurnedAway, isUnknown, useAction } from '../../api/request.js';
import { ConfirmDialog } from '../../components/dialog.js';
import { useIsNarrow } from '../../components/page.js';
import { toast } from '../../components/toasts.js';
import { RelativeTime, StatusBadge } from '../../components/values.js';
import { oneLine } from '../../format/address.js';
import { type Badge, orderName } from '../../format/words.js';
import { counted } from '../ops/words.js';
import type { OrderProps } from '../order-view.js';
import { OrderLink } from './order-link.js';
import { messageOf, recipientOf } from './words.js';

/** An order that leaves the list, for example because it was cancelled, leaves the choice too. */
export const useChoice = (listed: readonly OrderResponse[]) => {
  const [ids, setIds] = useState<ReadonlySet<string>>(new Set());
  const chosen = listed.filter(({ id }) => ids.has(id));
  return {
    chosen,
    has: ({ id }: OrderResponse): boolean => ids.has(id),
    set: (orders: readonly OrderResponse[], isChosen: boolean): void => {
      const others = chosen.filter((order) => !orders.some(({ id }) => id === order.id));
      setIds(new Set([...others, ...(isChosen ? orders : [])].map(({ id }) => id)));
    },
    clear: (): void => setIds(new Set()),
  };
};

type Choice = ReturnType<typeof useChoice>;

interface ChoiceTableProps {
  readonly label: string;
  readonly chooseAll?: string;
  readonly orders: readonly OrderResponse[];
  readonly choice: Choice;
  readonly badges: (order: OrderResponse) => readonly Badge[];
  /** The last column. */
  readonly column: { readonly title: string; readonly text: (order: OrderResponse) => string };
}

export const ChoiceTable = ({ label, chooseAll = 'Choose all', orders, choice, badges, column }: ChoiceTableProps): ReactNode => {
  const isNarrow = useIsNarrow();
  const isAll = orders.every(choice.has);
  return (
    <Paper withBorder style={{ overflow: 'hidden' }}>
      <Table aria-label={label} layout="fixed" verticalSpacing="sm" horizontalSpacing="sm" highlightOnHover>
        <Table.Thead>
          <Table.Tr>
            <Table.Td w={48}>
              <Checkbox
                size="md"
                aria-label={chooseAll}
                checked={isAll}
                indeterminate={!isAll && orders.some(choice.has)}
                onChange={() => choice.set(orders, !isAll)}
              />
            </Table.Td>
            <Table.Th {...(!isNarrow && { w: 230 })}>Order</Table.Th>
            {!isNarrow && <Table.Th w="30%">Recipient</Table.Th>}
            {!isNarrow && <Table.Th>{column.title}</Table.Th>}
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {orders.map((order) => {
            const contents = <Contents text={column.text(order)} badges={badges(order)} />;
            return (
              <Table.Tr key={order.id} style={{ verticalAlign: 'top', overflowWrap: 'anywhere' }}>
                <Table.Td>
                  <Checkbox
                    size="md"
                    aria-label={`Choose ${orderName(order)}`}
                    checked={choice.has(order)}
                    onChange={() => choice.set([order], !choice.has(order))}
                  />
                </Table.Td>
                <Table.Td>
                  <OrderLink id={order.id} />
                  <Text size="xs" c="dimmed">
                    <RelativeTime value={order.createdAt} />
                    {order.reference && ` · ${order.reference}`}
                  </Text>
                  {isNarrow && <Recipient order={order} />}
                  {isNarrow && contents}
                </Table.Td>
                {!isNarrow && (
                  <Table.Td>
                    <Recipient order={order} />
                  </Table.Td>
                )}
                {!isNarrow && <Table.Td>{contents}</Table.Td>}
              </Table.Tr>
            );
          })}
        </Table.Tbody>
      </Table>
    </Paper>
  );
};

const Recipient = ({ order }: OrderProps): ReactNode => {
  const { shippingAddress: address } = order;
  return (
    <>
      <Text size="sm">{recipientOf(order)}</Text>
      <Text size="xs" c="dimmed">
        {address ? [address.company, address.city, address.country].map(oneLine).filter(Boolean).join(', ') : 'No address'}
      </Text>
    </>
  );
};

const Contents = ({ text, badges }: { readonly text: string; readonly badges: readonly Badge[] }): ReactNode => (
  <>
    <Text size="sm" lineClamp={2}>
      {text}
    </Text>
    {badges.length > 0 && (
      <Group gap={6} mt={6}>
        {badges.map((badge) => (
          <StatusBadge key={badge.text} badge={badge} />
        ))}
      </Group>
    )}
  </>
);

interface MarkChosenProps {
  readonly choice: Choice;
  readonly as: 'sent' | 'delivered';
  readonly step: (client: QueryClient, order: OrderResponse, idempotencyKey: string) => Promise<void>;
  readonly failed: string;
  readonly children: (orders: readonly OrderResponse[]) => ReactNode;
}

/** Takes the step for each chosen order that allows it, and names the others. Trying again takes only those. */
export const MarkChosen = (props: MarkChosenProps): ReactNode => {
  const { chosen } = props.choice;
  const [asked, ask] = useState<readonly OrderResponse[]>([]);
  return (
    <>
      <Button variant="default" disabled={chosen.length === 0} onClick={() => ask(chosen)}>
        Mark {chosen.length > 0 && chosen.length} as {props.as}…
      </Button>
      {asked.length > 0 && <MarkDialog {...props} asked={asked} ask={ask} />}
    </>
  );
};

interface MarkDialogProps extends MarkChosenProps {
  readonly asked: readonly OrderResponse[];
  readonly ask: (orders: readonly OrderResponse[]) => void;
}

const MarkDialog = ({ choice, as, step, failed, children, asked, ask }: MarkDialogProps): ReactNode => {
  const client = useQueryClient();
  const mark = async (orders: readonly OrderResponse[], idempotencyKey: string, isRepetition = false): Promise<void> => {
    const failures = new Map<OrderResponse, string>();
    for (const order of orders)
      await step(client, order, `${idempotencyKey}-${order.id}`).catch((error: unknown) => {
        // The next attempt starts again with the first order, with the same keys.
        if (isUnknown(error) || (isRepetition && isTurnedAway(error))) throw error;
        failures.set(order, `${orderName(order)}: ${messageOf(error)}`);
      });
    ask([...failures.keys()]);
    if (failures.size > 0)
      throw new Error(`${orders.length - failures.size} of ${orders.length} are ${as}. ${[...failures.values()].join(' ')}`);
    toast(`${counted(orders.length, 'order is', 'orders are')} marked as ${as}.`);
    choice.clear();
  };
  const marking = useAction(mark, { onSettled: () => void client.invalidateQueries({ queryKey: ordersKey }) });
  return (
    <ConfirmDialog
      title={`Mark ${counted(asked.length, 'order')} as ${as}?`}
      act={`Mark as ${as}`}
      leave={marking.error ? 'Close' : 'Cancel'}
      failed={failed}
      action={marking}
      onAct={() => marking.mutate(asked)}
      onClose={() => marking.isPending || ask([])}
    >
      {children(asked)}
    </ConfirmDialog>
  );
};
