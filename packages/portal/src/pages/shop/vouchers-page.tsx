import { Box, Group, Paper, Stack, Table, Text } from '@mantine/core';
import type { CustomerVoucher } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { withQuery } from '../../api/request.js';
import { allVouchersQuery } from '../../api/shop.js';
import { Message } from '../../components/message.js';
import { PageHeader, useIsNarrow } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { Money, StatusBadge, TextLink } from '../../components/values.js';
import { dateOnly } from '../../format/dates.js';
import { choicesOf, isErased, voucherBadge, voucherStatuses } from '../../format/words.js';
import { Loaded, SearchField, SelectField, TableHead } from '../ops/parts.js';
import { CustomerChoice, useCustomerSearch, useLatestOrder } from './customer-choice.js';
import { readVoucherCode } from './found-voucher.js';
import { OrderLink } from './order-link.js';
import { GrantVoucherToAnyone, RevokeVoucher } from './voucher-actions.js';
import { AuditLines, VoucherItem } from './voucher-item.js';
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
  const customerSearch = useCustomerSearch(search ?? '');
  // The voucher service cannot search by name or email, so an empty list counts only if the text is a customer's id or matches no customer.
  const canSayNoMatch = !search || customerSearch.customers?.length === 0 || customerSearch.customers?.[0]?.userId === search;
  const suggestCustomer = (): string => (!search || readVoucherCode(search) ? '' : search);
  const List = useIsNarrow() ? VoucherList : VoucherTable;
  return (
    <>
      <PageHeader title="Vouchers" actions={<GrantVoucherToAnyone suggestCustomer={suggestCustomer} />} />
      <VoucherTotals />
      <Group component="search" align="flex-end" gap="sm" my="md">
        <SearchField
          label="Search"
          placeholder="Code or customer"
          flex="4 1 150px"
          value={search}
          onSearch={(typed) => choose({ search: typed })}
        />
        <SelectField
          label="Status"
          data={statusChoices}
          value={status}
          flex="1 1 130px"
          onChange={(value) => choose({ status: value })}
        />
      </Group>
      {search && (
        <Box mb="md" maw={520}>
          <CustomerChoice search={customerSearch} chosenId={search} onChoose={(userId) => choose({ search: userId })} />
        </Box>
      )}
      <Loaded query={query} what="vouchers">
        {({ data, nextCursor }) => (
          <div>
            {data.length > 0 && <List vouchers={data} />}
            {data.length === 0 && canSayNoMatch && (
              <Message icon="search" title={isFiltered ? 'No voucher matches' : 'The shop has no vouchers yet'}>
                {search
                  ? 'Type a whole code, or a customer’s id, name or email, and check the status.'
                  : 'Vouchers that orders earn, and those that you give, appear here.'}
              </Message>
            )}
            <Pager nextCursor={nextCursor} />
          </div>
        )}
      </Loaded>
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
      <TableHead head={['Code', 'Customer', 'From', 'Status', 'Value']} numeric={['Value']} />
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
          {!voucher.grantedBy && dateOnly(createdAt)}
        </Text>
        <AuditLines voucher={voucher} />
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

/** The customer's name, which leads to their orders, and their id. */
const Customer = ({ userId }: { readonly userId: string }): ReactNode => {
  const { data: order, error } = useLatestOrder(userId);
  const name = order ? customerName(order) : userId;
  return (
    <>
      <Text size="sm" truncate title={name}>
        <TextLink to={withQuery('/shop/orders', { search: userId })}>{isErased(userId) ? 'Erased customer' : name}</TextLink>
      </Text>
      <Text size="xs" c="dimmed" truncate>
        {name !== userId && userId}
        {order === null && 'No orders'}
        {order === undefined && error && 'The name could not be loaded'}
      </Text>
    </>
  );
};
