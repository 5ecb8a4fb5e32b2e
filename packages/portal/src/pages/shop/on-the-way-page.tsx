import { Group } from '@mantine/core';
import type { OrderResponse } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { deliverSent } from '../../api/fulfilment.js';
import { shopOrdersQuery } from '../../api/shop.js';
import { Message } from '../../components/message.js';
import { PageHeader } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { dateOnly } from '../../format/dates.js';
import { isPartlySent, orderBadge } from '../../format/words.js';
import { Loaded, SearchField } from '../ops/parts.js';
import { ChoiceTable, MarkChosen, useChoice } from './order-choice.js';
import { searchTextOf } from './slip-code.js';

const undelivered = ({ parcels = [] }: OrderResponse) => parcels.filter(({ status }) => status === 'sent');

const column = {
  title: 'Parcels',
  text: (order: OrderResponse): string =>
    undelivered(order)
      .map(({ sentAt, carrier, trackingNumber }) =>
        [`Sent ${dateOnly(sentAt)}`, carrier, trackingNumber].filter(Boolean).join(', '),
      )
      .join(' · '),
};

/** Orders with a parcel that has left and is not delivered yet, oldest first. */
export const OnTheWayPage = (): ReactNode => {
  const { filter, choose, isFiltered } = useAddressFilter(['search']);
  const search = filter.search && searchTextOf(filter.search);
  const query = useQuery(shopOrdersQuery({ status: 'sent', sort: 'oldest', limit: '100', search, cursor: useCursor() }));
  const orders = query.data?.data.filter((order) => !isPartlySent(order) || undelivered(order).length > 0) ?? [];
  const choice = useChoice(orders);
  return (
    <>
      <PageHeader title="On the way" below="Oldest first. Choose the orders whose parcels have arrived." />
      <Group align="flex-end" gap="sm" mb="md">
        <SearchField
          label="Search"
          placeholder="Number, name, tracking number"
          flex="1 1 260px"
          value={filter.search}
          onSearch={(typed) => choose({ search: typed })}
        />
        <MarkChosen choice={choice} as="delivered" step={deliverSent} failed="Some orders are not marked as delivered">
          {aboutDelivering}
        </MarkChosen>
      </Group>
      <Loaded query={query} what="orders">
        {({ nextCursor }) => (
          <div>
            {orders.length > 0 ? (
              <ChoiceTable
                label="Orders on the way, oldest first"
                orders={orders}
                choice={choice}
                column={column}
                badges={(order) => (isPartlySent(order) ? [orderBadge(order)] : [])}
              />
            ) : (
              <Message icon={isFiltered ? 'search' : 'check'} title={emptyTitle(isFiltered, nextCursor !== null)}>
                Sent orders appear here until they are marked as delivered.
              </Message>
            )}
            <Pager nextCursor={nextCursor} words={{ back: 'Older', forward: 'Newer' }} />
          </div>
        )}
      </Loaded>
    </>
  );
};

const emptyTitle = (isFiltered: boolean, hasMore: boolean): string => {
  if (hasMore) return 'No order on this page';
  return isFiltered ? 'No order on the way matches' : 'Nothing is on the way';
};

const aboutDelivering = (orders: readonly OrderResponse[]): string => {
  const parts = orders.some(isPartlySent) ? ' Of a partly sent order, only the parcels that have left are marked.' : '';
  return `A delivered order can no longer be cancelled, and a voucher that it earned can be used.${parts}`;
};
