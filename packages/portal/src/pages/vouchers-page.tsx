import { Box, Group, Paper, Skeleton, Text } from '@mantine/core';
import type { VoucherResponse, VoucherStatus } from '@ordermill/contracts';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { vouchersQuery } from '../api/orders.js';
import { useIsAdmin } from '../api/session.js';
import { CopyButton } from '../components/copy-button.js';
import { Failure, Message } from '../components/message.js';
import { PageHeader } from '../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../components/pager.js';
import { SegmentedControl } from '../components/segmented-control.js';
import { Money, RelativeTime, StatusBadge, TextLink } from '../components/values.js';
import { choicesOf, orderName, voucherBadge, voucherStatuses } from '../format/words.js';
import { pollingInterval, useConnectionMode } from '../live/connection.js';

const isStatus = (value = ''): value is VoucherStatus => Object.hasOwn(voucherStatuses, value);

export const VouchersPage = () => {
  const { filter, choose } = useAddressFilter(['status']);
  const status = isStatus(filter.status) ? filter.status : undefined;
  const isAdmin = useIsAdmin();
  return (
    <>
      <PageHeader title={isAdmin ? 'My vouchers' : 'Vouchers'} below="Use them in a new order of the same currency." />
      {isAdmin && (
        <Text mb="md">
          These are your own vouchers. Those of your customers are in <TextLink to="/shop/vouchers">the shop’s list</TextLink>.
        </Text>
      )}
      <Box mb="md" style={{ overflowX: 'auto' }}>
        <SegmentedControl
          aria-label="Status"
          data={choicesOf('All', voucherStatuses)}
          value={status ?? ''}
          onChange={(value) => choose({ status: value })}
        />
      </Box>
      <Vouchers status={status} />
    </>
  );
};

const Vouchers = ({ status }: { readonly status: VoucherStatus | undefined }) => {
  const cursor = useCursor();
  const mode = useConnectionMode();
  const { data, error, refetch, isPlaceholderData } = useQuery({
    ...vouchersQuery(status, cursor),
    placeholderData: keepPreviousData,
    // No event tells the page when a voucher can be used.
    refetchInterval: ({ state }) =>
      state.data?.data.some(({ locked, status: current }) => locked && current === 'issued')
        ? 5_000
        : pollingInterval(mode, [], Date.now()),
  });
  if (!data && error) return <Failure what="Your vouchers" error={error} onRetry={() => void refetch()} />;
  if (!data)
    return (
      <Cards role="status" aria-label="Loading your vouchers">
        {[1, 2, 3].map((card) => (
          <Skeleton key={card} height={150} />
        ))}
      </Cards>
    );
  if (data.data.length === 0)
    return (
      <Message icon="voucher" title={status ? 'No such voucher' : 'You have no vouchers yet'}>
        {status ? 'Choose another status to see your other vouchers.' : 'You earn one with a large order, once it is sent.'}
      </Message>
    );
  return (
    <Box aria-busy={isPlaceholderData} opacity={isPlaceholderData ? 0.6 : 1}>
      <Cards role="list">
        {data.data.map((voucher) => (
          <VoucherCard key={voucher.code} voucher={voucher} />
        ))}
      </Cards>
      <Pager nextCursor={data.nextCursor} />
    </Box>
  );
};

interface CardsProps {
  readonly role: 'list' | 'status';
  readonly 'aria-label'?: string;
  readonly children: ReactNode;
}

const Cards = (props: CardsProps) => (
  <Box
    {...props}
    style={{
      display: 'grid',
      gridTemplateColumns: 'repeat(auto-fill, minmax(min(320px, 100%), 1fr))',
      gap: 'var(--mantine-spacing-md)',
    }}
  />
);

const VoucherCard = ({ voucher }: { readonly voucher: VoucherResponse }) => {
  const { code, orderId, isGranted, amount, currency, status, usedBy } = voucher;
  const isReady = status === 'issued';
  return (
    <Paper role="listitem" withBorder p="lg">
      <Group justify="space-between">
        <Text size="xl" fw={700} {...(isReady ? {} : { c: 'dimmed' })}>
          <Money amount={amount} currency={currency} />
        </Text>
        <StatusBadge badge={voucherBadge(voucher)} />
      </Group>
      <Text size="sm" c="dimmed" mt="xs">
        <Validity voucher={voucher} /> · from{' '}
        {isGranted ? 'the shop' : <TextLink to={`/orders/${orderId}`}>{orderName({ id: orderId })}</TextLink>}
        {usedBy && (
          <>
            {' · for '}
            <TextLink to={`/orders/${usedBy}`}>{orderName({ id: usedBy })}</TextLink>
          </>
        )}
      </Text>
      <Group justify="space-between" mt="md" mih={26}>
        <Text component="code" ff="monospace">
          {code}
        </Text>
        {isReady && <CopyButton value={code} what="voucher code" />}
      </Group>
    </Paper>
  );
};

const Validity = ({ voucher: { status, locked, expiresAt, updatedAt } }: { readonly voucher: VoucherResponse }) => {
  if (status === 'issued' && locked) return 'Can be used once its order is delivered';
  return (
    <>
      {status === 'issued' ? 'Expires' : voucherStatuses[status].text}{' '}
      <RelativeTime value={status === 'issued' || status === 'expired' ? expiresAt : updatedAt} />
    </>
  );
};
