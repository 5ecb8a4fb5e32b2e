import { Anchor, Box, Button, Group, Stack, Text } from '@mantine/core';
import { useInterval } from '@mantine/hooks';
import type { HoldReason, OrderResponse, Page, PaymentCase } from '@ordermill/contracts';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { casesQuery, orderExportAddress } from '../../api/books.js';
import { partlySentQuery } from '../../api/fulfilment.js';
import { statusQuery } from '../../api/operations.js';
import { heldOrdersQuery, openReturnsQuery, toSendQuery } from '../../api/shop.js';
import { PageHeader, Panel } from '../../components/page.js';
import { Money, RelativeTime, TextLink } from '../../components/values.js';
import { dateAndTime, dateOnly, dayWindow } from '../../format/dates.js';
import { calendarDay } from '../../format/periods.js';
import { manualRefund } from '../../format/payments.js';
import { piecesText } from '../../format/pieces.js';
import { awaitsOnlyApprovals, sentence } from '../../format/words.js';
import { Loaded, Notice } from '../ops/parts.js';
import { describeProblems } from '../ops/problems.js';
import { EmptyShopNotice, FailureHint } from './demo-hint.js';
import { closableCaseTitle } from './dispute-case.js';
import { OrderLink } from './order-link.js';
import { TotalsPanel } from './totals-panel.js';
import { approverNames, customerName } from './words.js';

/** What waits for the merchant, and the money of the last days. */
export const TodayPage = (): ReactNode => {
  const [now, setNow] = useState(Date.now);
  useInterval(() => setNow(Date.now()), 30_000, { autoInvoke: true });
  const today = calendarDay(now);
  return (
    <>
      <PageHeader
        title="Today"
        below={
          <>
            {dateOnly(new Date(now).toISOString())} <FailureHint />
          </>
        }
        actions={
          <Button component="a" href={orderExportAddress(dayWindow(today, today), 'csv')} download variant="default">
            Export today’s orders
          </Button>
        }
      />
      <SystemNotice />
      <EmptyShopNotice />
      <Row minWidth="19rem">
        <ToSend />
        <Held now={now} />
        <Returns />
      </Row>
      <Row minWidth="24rem">
        <Cases kind="refund" title="Open refunds" none="No refund waits for you." />
        <Cases kind="dispute" title="Open disputes" none="No payment is disputed." />
        <Cases kind="payment" title="Payments to check" />
      </Row>
      <TotalsPanel now={now} />
    </>
  );
};

/** An order can be stuck, for example in a dead letter, while every count on this page is 0. */
const SystemNotice = (): ReactNode => {
  const { data, error } = useQuery({ ...statusQuery, refetchInterval: 30_000 });
  const titles = describeProblems(data?.problems ?? [], true, data?.outages).map(({ title }) => title);
  if (error) titles.push('Its state could not be checked');
  if (titles.length === 0) return null;
  return (
    <Notice color="yellow" role="status" mb="md">
      The system needs attention. {titles[0]}
      {titles.length > 1 && `, and ${titles.length - 1} more`}. <TextLink to="/ops">Open Operations</TextLink>
    </Notice>
  );
};

/** Panels side by side, as far as they fit. */
const Row = ({ minWidth, children }: { readonly minWidth: string; readonly children: ReactNode }): ReactNode => (
  <Box
    mb="md"
    style={{ display: 'grid', gridTemplateColumns: `repeat(auto-fit, minmax(min(100%, ${minWidth}), 1fr))`, gap: '1rem' }}
  >
    {children}
  </Box>
);

const Count = ({ count, hasMore }: { readonly count: number; readonly hasMore: boolean }): ReactNode => (
  <Text fz={28} lh={1} fw={700} {...(count === 0 && { c: 'dimmed' })}>
    {count}
    {hasMore && '+'}
  </Text>
);

const countOf = (page: Page<OrderResponse> | undefined): ReactNode =>
  page && <Count count={page.data.length} hasMore={page.nextCursor !== null} />;

const None = ({ children }: { readonly children: ReactNode }): ReactNode => (
  <Text size="sm" c="dimmed">
    {children}
  </Text>
);

const ToSend = (): ReactNode => {
  const orders = useQuery(toSendQuery());
  const partlySent = useInfiniteQuery(partlySentQuery).data?.pages[0];
  const all = orders.data && {
    data: [...orders.data.data, ...(partlySent?.data ?? [])],
    nextCursor: orders.data.nextCursor ?? partlySent?.nextCursor ?? null,
  };
  const [oldest] = all?.data.map(({ createdAt }) => createdAt).toSorted() ?? [];
  return (
    <Panel title="To send" aside={countOf(all)}>
      <Loaded query={orders} what="orders">
        {() =>
          oldest ? (
            <Group justify="space-between">
              <None>
                The oldest was placed <RelativeTime value={oldest} />.
              </None>
              <Button component={Link} to="/shop/to-send">
                Pack and send
              </Button>
            </Group>
          ) : (
            <None>No order waits to be sent.</None>
          )
        }
      </Loaded>
    </Panel>
  );
};

const holdReasons: Readonly<Record<HoldReason, string>> = {
  dispute: 'A dispute is open',
  dispute_lost: 'A dispute was lost: send or cancel',
  admin: 'Held by an admin',
};

const mostShown = 5;

/** As in `ordermill status`. Until then, waiting for an approval is normal. */
const maxApprovalWaitMs = 10 * 60_000;

const Held = ({ now }: { readonly now: number }): ReactNode => {
  const orders = useQuery(heldOrdersQuery);
  const needsAttention = (order: OrderResponse): boolean =>
    !awaitsOnlyApprovals(order) || now - Date.parse(order.createdAt) >= maxApprovalWaitMs;
  const held = orders.data?.data.filter(needsAttention) ?? [];
  const hasMore = Boolean(orders.data?.nextCursor);
  return (
    <Panel title="On hold" aside={orders.data && <Count count={held.length} hasMore={hasMore} />}>
      <Loaded query={orders} what="held orders">
        {({ data }) => (
          <>
            <Entries none={data.length > 0 ? 'New orders are waiting for approval.' : 'No order is on hold.'}>
              {held.slice(0, mostShown).map((order) => (
                <Entry key={order.id} orderId={order.id} label={customerName(order)} money={order}>
                  <WhyHeld order={order} />
                </Entry>
              ))}
            </Entries>
            {(held.length > mostShown || hasMore) && (
              <Anchor component={Link} to="/shop/orders?status=on-hold" size="sm">
                Show all held orders
              </Anchor>
            )}
          </>
        )}
      </Loaded>
    </Panel>
  );
};

const WhyHeld = ({ order }: { readonly order: OrderResponse }): ReactNode => {
  const approvers = approverNames(order);
  const reasons = [order.holdReason && holdReasons[order.holdReason], order.heldUntilPaid && 'The payment was withdrawn'];
  const why = reasons.filter(Boolean).join('. ');
  if (!approvers) return why || holdReasons.dispute;
  return (
    <>
      {why && `${why}. `}
      Waiting for the approval of {approvers}, placed <RelativeTime value={order.createdAt} />
    </>
  );
};

const Returns = (): ReactNode => {
  const orders = useQuery(openReturnsQuery);
  const open = (orders.data?.data ?? [])
    .flatMap((order) => (order.returns ?? []).filter(({ status }) => status === 'open').map((each) => ({ order, ...each })))
    .toSorted((a, b) => Date.parse(a.openedAt) - Date.parse(b.openedAt));
  const hasMore = Boolean(orders.data?.nextCursor);
  return (
    <Panel title="Open returns" aside={orders.data && <Count count={open.length} hasMore={hasMore} />}>
      <Loaded query={orders} what="returns">
        {() => (
          <>
            <Entries none="No goods are on their way back.">
              {open.slice(0, mostShown).map(({ order, number, lines, openedAt }) => (
                <Entry key={`${order.id} ${number}`} orderId={order.id} label={customerName(order)}>
                  {piecesText(order, lines)}, opened <RelativeTime value={openedAt} />
                </Entry>
              ))}
            </Entries>
            {(open.length > mostShown || hasMore) && (
              <Anchor component={Link} to="/shop/orders?status=open-return" size="sm">
                Show all open returns
              </Anchor>
            )}
          </>
        )}
      </Loaded>
    </Panel>
  );
};

interface CasesProps {
  readonly kind: PaymentCase['kind'];
  readonly title: string;
  /** Without it, the panel appears only while it has a case. */
  readonly none?: string;
}

const Cases = ({ kind, title, none }: CasesProps): ReactNode => {
  const query = useQuery(casesQuery);
  const [showsAll, setShowsAll] = useState(false);
  const { data = [], total = 0 } = query.data ?? {};
  const cases = data.filter((each) => each.kind === kind);
  if (none === undefined && cases.length === 0) return null;
  return (
    <Panel title={title} aside={query.data && <Count count={cases.length} hasMore={total > data.length} />}>
      <Loaded query={query} what={`${kind}s`}>
        {() => (
          <>
            <Entries none={none ?? ''}>
              {cases.slice(0, showsAll ? undefined : mostShown).map((each) => (
                <Entry
                  key={`${each.orderId} ${each.id} ${each.reason}`}
                  orderId={each.orderId}
                  label={closableCaseTitle(each) ?? caseLabel(each)}
                  money={each}
                >
                  <CaseTime {...each} />
                </Entry>
              ))}
            </Entries>
            {cases.length > mostShown && (
              <Anchor component="button" size="sm" ta="left" onClick={() => setShowsAll(!showsAll)}>
                Show {showsAll ? 'fewer' : 'all'} {kind}s
              </Anchor>
            )}
          </>
        )}
      </Loaded>
    </Panel>
  );
};

const caseLabel = ({ kind, reason, refundable, pending }: PaymentCase): string => {
  if (reason === manualRefund) return 'Return it yourself';
  const refund = pending ? 'Pending' : 'Stopped';
  const dispute = refundable ? 'Inquiry' : 'Chargeback';
  const what = kind === 'refund' ? refund : dispute;
  return reason === null ? what : `${what}: ${sentence(reason).toLowerCase()}`;
};

const CaseTime = ({ dueBy, answered, createdAt }: PaymentCase): ReactNode =>
  dueBy === null ? (
    <>
      {answered && 'Answered. '}Opened <RelativeTime value={createdAt} />
    </>
  ) : (
    <Text span inherit fw={600} c="bright">
      Answer by {dateAndTime(dueBy)} (<RelativeTime value={dueBy} />)
    </Text>
  );

const Entries = ({ none, children }: { readonly none: string; readonly children: readonly ReactNode[] }): ReactNode =>
  children.length === 0 ? (
    <None>{none}</None>
  ) : (
    <Stack component="ul" gap="sm" fz="sm" style={{ overflowWrap: 'anywhere' }}>
      {children}
    </Stack>
  );

interface EntryProps {
  readonly orderId: string;
  readonly label: string;
  readonly money?: { readonly amount: string; readonly currency: string };
  readonly children: ReactNode;
}

const Entry = ({ orderId, label, money, children }: EntryProps): ReactNode => (
  <li>
    <Group gap="xs" wrap="nowrap" align="flex-start">
      <OrderLink id={orderId} />
      <Text inherit flex={1} miw={0}>
        {label}
      </Text>
      {money && <Money amount={money.amount} currency={money.currency} />}
    </Group>
    <None>{children}</None>
  </li>
);
