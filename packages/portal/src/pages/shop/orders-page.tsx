import { Button, Group, Paper, Table, Text } from '@mantine/core';
import type { OrderResponse } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { casesQuery, orderExportAddress, ordersWithOpenQuery } from '../../api/books.js';
import { usePendingPayment } from '../../api/orders.js';
import { shopOrdersQuery } from '../../api/shop.js';
import { Message } from '../../components/message.js';
import { PageHeader, useIsNarrow } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { PeriodFields } from '../../components/period-fields.js';
import { Money, StatusBadge } from '../../components/values.js';
import { dateAndTime, dayWindow } from '../../format/dates.js';
import { periodProblem } from '../../format/periods.js';
import { isZero, moneyBackOf } from '../../format/money.js';
import { openPaymentFilters, paymentBadge, paymentStatuses } from '../../format/payments.js';
import { type Badge, choicesOf, orderBadge, orderStatuses, orderTitle } from '../../format/words.js';
import { Loaded, SearchField, SelectField } from '../ops/parts.js';
import { DemoHint } from './demo-hint.js';
import { FoundVoucher } from './found-voucher.js';
import { OrderLink } from './order-link.js';
import { ExportButtons } from './period.js';
import { searchTextOf } from './slip-code.js';
import { customerName, orderPaymentBadge } from './words.js';

const held = 'on-hold';
const openReturn = 'open-return';

const known = (choices: object, value = ''): string | undefined => (Object.hasOwn(choices, value) ? value : undefined);

/** The filters in the URL, and what they ask of the API. */
const useFilter = () => {
  const { filter, ...rest } = useAddressFilter(['search', 'number', 'userId', 'status', 'payment', 'from', 'to']);
  const parameters = {
    // Bookmarks may have a number or a user id. The search finds both.
    search: (filter.search && searchTextOf(filter.search)) ?? filter.number ?? filter.userId,
    status: known(orderStatuses, filter.status),
    onHold: filter.status === held ? 'true' : undefined,
    returns: filter.status === openReturn ? 'open' : undefined,
    paymentStatus: known(paymentStatuses, filter.payment),
    ...dayWindow(filter.from, filter.to),
  };
  // These orders come from the list of payments, which has no search, no filter by the order's status and no export.
  const open = known(openPaymentFilters, filter.payment) as keyof typeof openPaymentFilters | undefined;
  return { filter, parameters, open, problem: periodProblem(filter.from, filter.to), ...rest };
};

/** The orders of all customers. */
export const OrdersPage = (): ReactNode => {
  const { filter, parameters, open, problem, isFiltered } = useFilter();
  const isNarrow = useIsNarrow();
  const exportButtons = !open && (
    <ExportButtons addressOf={(format) => orderExportAddress(parameters, format)} problem={problem} />
  );
  const cursor = useCursor();
  const orders = useQuery(
    open
      ? ordersWithOpenQuery({ open, ...dayWindow(filter.from, filter.to) }, cursor)
      : shopOrdersQuery({ ...parameters, cursor }),
  );
  return (
    <>
      <PageHeader
        title="Orders"
        actions={
          <>
            {!isNarrow && exportButtons}
            <Button component={Link} to="/shop/orders/new">
              Enter an order
            </Button>
          </>
        }
      />
      <Filters />
      <FoundVoucher search={filter.search} />
      <Loaded query={orders} what="orders">
        {({ data, nextCursor }) => (
          <div>
            {data.length > 0 ? <OrderTable orders={data} /> : <NoOrders isFiltered={isFiltered} hasMore={nextCursor !== null} />}
            <Pager nextCursor={nextCursor} />
          </div>
        )}
      </Loaded>
      {isNarrow && (
        <Group gap="sm" mt="md" grow>
          {exportButtons}
        </Group>
      )}
    </>
  );
};

/** A phone shows only the search until the user asks for more, because the other filters would fill its screen. */
const Filters = (): ReactNode => {
  const { filter, parameters, open, choose, clear, isFiltered } = useFilter();
  const isNarrow = useIsNarrow();
  const [isUnfolded, setUnfolded] = useState(false);
  const count = [filter.status, filter.payment, filter.from, filter.to].filter(Boolean).length;
  return (
    <Group component="search" align="flex-end" gap="sm" mb="md">
      <SearchField
        {...(isNarrow ? { 'aria-label': 'Search', flex: '1 1 180px' } : { label: 'Search', flex: '4 1 300px' })}
        placeholder="Number, name, email, phone, postal code, SKU"
        value={parameters.search}
        onSearch={(typed) => choose({ search: typed, number: '', userId: '', ...(open && { payment: '' }) })}
      />
      {isNarrow && (
        <Button variant={count > 0 ? 'light' : 'default'} aria-expanded={isUnfolded} onClick={() => setUnfolded(!isUnfolded)}>
          {count > 0 ? `Filters (${count})` : 'Filters'}
        </Button>
      )}
      {(!isNarrow || isUnfolded) && (
        <>
          <FilterFields />
          {isFiltered && (
            <Button variant="subtle" onClick={clear}>
              Clear
            </Button>
          )}
        </>
      )}
    </Group>
  );
};

const FilterFields = (): ReactNode => {
  const { filter, open, problem, choose } = useFilter();
  const { status = '', payment = '', from = '', to = '' } = filter;
  const choosePayment = (value: string): void =>
    choose({ payment: value, ...(known(openPaymentFilters, value) && { search: '', number: '', userId: '', status: '' }) });
  return (
    <>
      <SelectField
        label="Status"
        data={[
          ...choicesOf('Any', orderStatuses),
          { value: held, label: 'On hold' },
          { value: openReturn, label: 'Open return' },
        ]}
        value={status}
        flex="1 1 170px"
        onChange={(value) => choose({ status: value, ...(open && { payment: '' }) })}
      />
      <SelectField
        label="Payment"
        data={choicesOf('Any', { ...paymentStatuses, ...openPaymentFilters })}
        value={payment}
        flex="1 1 130px"
        onChange={choosePayment}
      />
      <PeriodFields from={from} to={to} problem={problem} onChoose={choose} />
    </>
  );
};

const NoOrders = ({ isFiltered, hasMore }: { readonly isFiltered: boolean; readonly hasMore: boolean }): ReactNode =>
  isFiltered || hasMore ? (
    <Message icon="search" title={hasMore ? 'No order on this page' : 'No order matches'}>
      {hasMore
        ? 'Older orders may match.'
        : 'Type the start of a name, or a whole number, reference, email, phone number, postal code, SKU, voucher code, tracking number or payment id.'}
    </Message>
  ) : (
    <Message icon="orders" title="The shop has no orders yet">
      The orders of all customers appear here. <DemoHint />
    </Message>
  );

const OrderTable = ({ orders }: { readonly orders: readonly OrderResponse[] }): ReactNode => {
  const isNarrow = useIsNarrow();
  const { open } = useFilter();
  const cases = useQuery(casesQuery).data?.data ?? [];
  const withOpenRefund = new Set(cases.filter(({ kind }) => kind === 'refund').map(({ orderId }) => orderId));
  return (
    <Paper withBorder style={{ overflow: 'hidden' }}>
      <Table aria-label="Orders, newest first" verticalSpacing="sm" horizontalSpacing="sm" highlightOnHover>
        <Table.Thead>
          <Table.Tr>
            {(isNarrow ? ['Order'] : ['Order', 'Customer', 'Placed', 'Status', 'Payment']).map((title) => (
              <Table.Th key={title} {...(title === 'Placed' && { visibleFrom: 'md' })}>
                {title}
              </Table.Th>
            ))}
            <Table.Th ta="right">Amount</Table.Th>
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {orders.map((order) => (
            <OrderRow key={order.id} order={order} hasOpenRefund={open === 'refund' || withOpenRefund.has(order.id)} />
          ))}
        </Table.Tbody>
      </Table>
    </Paper>
  );
};

const OrderRow = ({ order, hasOpenRefund }: { readonly order: OrderResponse; readonly hasOpenRefund: boolean }): ReactNode => {
  const Row = useIsNarrow() ? NarrowRow : WideRow;
  const pending = usePendingPayment(order);
  const payment = pending?.processingSince || pending?.failure ? paymentBadge(pending) : orderPaymentBadge(order, hasOpenRefund);
  return <Row order={order} status={orderBadge(order, pending)} payment={payment} />;
};

interface RowProps {
  readonly order: OrderResponse;
  readonly status: Badge;
  readonly payment: Badge;
}

const WideRow = ({ order, status, payment }: RowProps): ReactNode => (
  <Table.Tr>
    <Table.Td maw={0} miw={110} w="50%">
      <OrderLink id={order.id} />
      <Small>{[order.reference, orderTitle(order)].filter(Boolean).join(' · ')}</Small>
    </Table.Td>
    <Table.Td maw={0} w="50%">
      <Text size="sm" truncate title={customerName(order)}>
        {customerName(order)}
      </Text>
      <Small>{order.shippingAddress?.company ?? order.billingAddress?.company}</Small>
      {order.customer?.email !== customerName(order) && <Small>{order.customer?.email}</Small>}
    </Table.Td>
    <Table.Td visibleFrom="md" c="dimmed" style={{ whiteSpace: 'nowrap' }}>
      {dateAndTime(order.createdAt)}
    </Table.Td>
    <Table.Td>
      <StatusBadge badge={status} />
    </Table.Td>
    <Table.Td>
      <StatusBadge badge={payment} />
    </Table.Td>
    <AmountCell order={order} />
  </Table.Tr>
);

const NarrowRow = ({ order, status, payment }: RowProps): ReactNode => (
  <Table.Tr style={{ verticalAlign: 'top' }}>
    <Table.Td maw={0} w="100%">
      <Text size="sm" truncate>
        <OrderLink id={order.id} /> {customerName(order)}
      </Text>
      <Small>{[order.reference, dateAndTime(order.createdAt)].filter(Boolean).join(' · ')}</Small>
      <Group gap={6} mt={6} wrap="nowrap">
        <StatusBadge badge={status} />
        <StatusBadge badge={payment} />
      </Group>
    </Table.Td>
    <AmountCell order={order} />
  </Table.Tr>
);

const AmountCell = ({ order: { amount, currency, payment } }: Pick<RowProps, 'order'>): ReactNode => (
  <Table.Td ta="right" fw={600}>
    <Money amount={amount} currency={currency} />
    {payment && !payment.onCredit && !isZero(moneyBackOf(payment, currency)) && (
      <Small>
        <Money amount={moneyBackOf(payment, currency)} currency={currency} /> back
      </Small>
    )}
  </Table.Td>
);

const Small = ({ children }: { readonly children: ReactNode }): ReactNode => (
  <Text size="xs" c="dimmed" truncate>
    {children}
  </Text>
);
