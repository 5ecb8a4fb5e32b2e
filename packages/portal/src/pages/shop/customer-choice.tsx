// The voucher service knows customers only by id, so their names, emails and currencies come from their orders.
import { Button, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { customerOrdersQuery } from '../../api/shop.js';
import { Icon } from '../../components/icons.js';
import { isErased } from '../../format/words.js';
import { Loaded } from '../ops/parts.js';
import { customerName } from './words.js';

const maxShown = 5;

/** Its data is null if the customer has no order. */
export const useLatestOrder = (userId: string) =>
  useQuery({
    ...customerOrdersQuery({ userId, limit: '1' }),
    enabled: userId !== '' && !isErased(userId),
    select: ({ data }) => data[0] ?? null,
  });

/** `customers` has one order of each customer that the text may mean. It is undefined until the order service has answered. */
export const useCustomerSearch = (text: string) => {
  // The customer with exactly this id comes first, however many newer orders match the text.
  const byId = useLatestOrder(text);
  const bySearch = useQuery({ ...customerOrdersQuery({ search: text, limit: '100' }), enabled: text !== '' });
  if (byId.data === undefined && byId.isEnabled) return { query: byId, customers: undefined };
  if (bySearch.data === undefined) return { query: bySearch, customers: undefined };
  const orders = [...(byId.data ? [byId.data] : []), ...bySearch.data.data].filter(({ userId }) => !isErased(userId));
  const customers = orders.filter((order) => order === orders.find(({ userId }) => userId === order.userId));
  return { query: bySearch, customers, hasMore: customers.length > maxShown || bySearch.data.nextCursor !== null };
};

export type CustomerSearch = ReturnType<typeof useCustomerSearch>;

interface CustomerChoiceProps {
  readonly search: CustomerSearch;
  readonly chosenId: string | undefined;
  readonly onChoose: (userId: string) => void;
}

export const CustomerChoice = ({ search: { query, customers, hasMore }, chosenId, onChoose }: CustomerChoiceProps): ReactNode => {
  if (!customers && !query.error) return <Text role="status">Looking for customers…</Text>;
  return (
    <Loaded<unknown> query={query} what="customers">
      {() => (
        <Stack role="group" aria-label="Matching customers" gap={6}>
          {customers?.slice(0, maxShown).map((order) => (
            <Button
              key={order.userId}
              variant={order.userId === chosenId ? 'light' : 'default'}
              aria-pressed={order.userId === chosenId}
              rightSection={<Icon name={order.userId === chosenId ? 'check' : 'right'} size={16} />}
              justify="space-between"
              h="auto"
              py={6}
              onClick={() => onChoose(order.userId)}
            >
              <Text span size="sm" ta="left" style={{ whiteSpace: 'normal', overflowWrap: 'anywhere' }}>
                <strong>{customerName(order)}</strong>
                <br />
                {order.customer?.email ?? 'No email'} · {order.userId} · orders in {order.currency}
              </Text>
            </Button>
          ))}
          {hasMore && <Text size="sm">Further orders match, which may belong to other customers.</Text>}
        </Stack>
      )}
    </Loaded>
  );
};
