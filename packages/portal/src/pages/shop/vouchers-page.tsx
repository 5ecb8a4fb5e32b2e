import { Group, NativeSelect, Paper, Stack, Table, Text } from '@mantine/core';
import type { CustomerVoucher } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { withQuery } from '../../api/request.js';
import { allVouchersQuery, shopOrdersQuery } from '../../api/shop.js';
import { Message } from '../../components/message.js';
import { PageHeader, useIsNarrow } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { Money, StatusBadge } from '../../components/values.js';
import { dateOnly } from '../../format/dates.js';
import { choicesOf, voucherBadge, voucherStatuses } from '../../format/words.js';
import { Loaded, SearchField, TextLink } from '../ops/parts.js';
import { OrderLink } from './order-link.js';
import { GrantVoucherToAnyone, RevokeVoucher } from './voucher-actions.js';
import { VoucherItem } from './voucher-item.js';
import { VoucherTotals } from './voucher-totals.js';
import { customerName } from './words.js';

/** The status `issued` includes locked vouchers, which are not "Ready". */
const statusChoices = choicesOf('Any', { ...voucherStatuses, issued: { ...voucherStatuses.issued, text: 'Outstanding' } });

const listLabel = 'Vouchers, newest first';

/** The vouchers of all customers. */
export const VouchersPage = (): ReactNode => {
  const { filter, choose, isFiltered } = useAddressFilter(['search', 'status']);
  const { search } = filter;
  const status = statusChoices.find(({ value }) => value === filter.status)?.value ?? '';
  const query = useQuery(allVouchersQuery({ search, status, cursor: useCursor() }));
  const newest = query.isPlaceholderData ? undefined : query.data?.data[0];
  const customers = useCustomers(query.data?.data.length === 0 ? search : undefined);
  const userId = suggestCustomerId(search, customers, newest);
  const List = useIsNarrow() ? VoucherList : VoucherTable;
  return (
    <>
      <PageHeader title="Vouchers" actions={<GrantVoucherToAnyone userId={userId} currency={newest?.currency ?? 'EUR'} />} />
      <VoucherTotals />
      <Group component="search" align="flex-end" gap="sm" my="md">
        <SearchField
          label="Search"
          placeholder="Code or customer"
          flex="4 1 150px"
          value={search}
          onSearch={(typed) => choose({ search: typed })}
        />
        <NativeSelect
          label="Status"
          data={statusChoices}
          value={status}
          flex="1 1 130px"
          onChange={({ currentTarget }) => choose({ status: currentTarget.value })}
        />
      </Group>
      <Loaded query={query} what="vouchers">
        {({ data, nextCursor }) => (
          <div>
            {data.length > 0 ? (
              <List vouchers={data} />
            ) : (
              <Message icon="search" title={isFiltered ? 'No voucher matches' : 'The shop has no vouchers yet'}>
                {search ? (
                  <CustomerHint search={search} customers={customers} />
                ) : (
                  'Vouchers that orders earn, and those that you give, appear here.'
                )}
              </Message>
            )}
            <Pager nextCursor={nextCursor} />
          </div>
        )}
      </Loaded>
    </>
  );
};

/** The customer that a search has found, for the form. The search itself may be a name, and a voucher given to a name would reach nobody. */
const suggestCustomerId = (
  search: string | undefined,
  customers: ReadonlyMap<string, string>,
  newest: CustomerVoucher | undefined,
): string | undefined => {
  if (!search) return undefined;
  const userId = customers.has(search) ? search : newest?.userId;
  return userId?.startsWith('erased-') ? undefined : userId;
};

/** The names of the customers that a search may mean, by id. The voucher service knows only ids, so they come from the orders. */
const useCustomers = (search: string | undefined): ReadonlyMap<string, string> => {
  const { data, isPlaceholderData } = useQuery({
    ...shopOrdersQuery({ search }),
    enabled: search !== undefined,
    refetchInterval: false,
  });
  const orders = search === undefined || isPlaceholderData ? [] : (data?.data ?? []);
  return new Map(orders.map((order) => [order.userId, customerName(order)]));
};

interface HintProps {
  readonly search: string;
  readonly customers: ReadonlyMap<string, string>;
}

const CustomerHint = ({ search, customers }: HintProps): ReactNode => {
  if (customers.has(search)) return `${customers.get(search)} has no such voucher.`;
  if (customers.size === 0) return 'Type a whole code, or a customer’s id, name or email, and check the status.';
  return (
    <>
      Show the vouchers of:
      {[...customers].slice(0, 5).map(([userId, name]) => (
        <Text key={userId} span inherit display="block" mt="xs" style={{ overflowWrap: 'anywhere' }}>
          <TextLink to={withQuery('/shop/vouchers', { search: userId })}>{`${name} (${userId})`}</TextLink>
        </Text>
      ))}
    </>
  );
};

interface ListProps {
  readonly vouchers: readonly CustomerVoucher[];
}

const VoucherList = ({ vouchers }: ListProps): ReactNode => (
  <Paper withBorder p="sm">
    <Stack component="ul" aria-label={listLabel} gap="lg">
      {vouchers.map((voucher) => (
        <VoucherItem key={voucher.code} voucher={voucher}>
          <Customer userId={voucher.userId} />
        </VoucherItem>
      ))}
    </Stack>
  </Paper>
);

const VoucherTable = ({ vouchers }: ListProps): ReactNode => (
  <Paper withBorder style={{ overflow: 'hidden' }}>
    <Table aria-label={listLabel} verticalSpacing="sm" horizontalSpacing="sm" highlightOnHover>
      <Table.Thead>
        <Table.Tr>
          {['Code', 'Customer', 'From', 'Status'].map((title) => (
            <Table.Th key={title}>{title}</Table.Th>
          ))}
          <Table.Th ta="right">Value</Table.Th>
        </Table.Tr>
      </Table.Thead>
      <Table.Tbody>
        {vouchers.map((voucher) => (
          <VoucherRow key={voucher.code} voucher={voucher} />
        ))}
      </Table.Tbody>
    </Table>
  </Paper>
);

const VoucherRow = ({ voucher }: { readonly voucher: CustomerVoucher }): ReactNode => {
  const { code, userId, amount, currency, status, orderId, isGranted, usedBy, createdAt, expiresAt } = voucher;
  return (
    <Table.Tr>
      <Table.Td ff="monospace" style={{ whiteSpace: 'nowrap' }}>
        {code}
      </Table.Td>
      <Table.Td maw={0} w="25%">
        <Customer userId={userId} />
      </Table.Td>
      <Table.Td>
        {isGranted ? 'The shop' : <OrderLink id={orderId} />}
        <Text size="xs" c="dimmed">
          {dateOnly(createdAt)}
        </Text>
      </Table.Td>
      <Table.Td>
        <Group gap="xs">
          <StatusBadge badge={voucherBadge(voucher)} />
          <Text size="sm" c="dimmed">
            {usedBy && (
              <>
                for <OrderLink id={usedBy} />
              </>
            )}
            {status === 'issued' && `expires ${dateOnly(expiresAt)}`}
            {status === 'expired' && `on ${dateOnly(expiresAt)}`}
          </Text>
          {isGranted && <RevokeVoucher voucher={voucher} />}
        </Group>
      </Table.Td>
      <Table.Td ta="right" fw={600}>
        <Money amount={amount} currency={currency} />
      </Table.Td>
    </Table.Tr>
  );
};

/** Leads to the customer's orders, which have their name. */
const Customer = ({ userId }: { readonly userId: string }): ReactNode => (
  <Text size="sm" truncate title={userId}>
    <TextLink to={withQuery('/shop/orders', { search: userId })}>
      {userId.startsWith('erased-') ? 'Erased customer' : userId}
    </TextLink>
  </Text>
);
