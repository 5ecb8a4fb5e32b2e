import { Box, Group, Skeleton, Stack, Table, Text } from '@mantine/core';
import type { Dispute, Refund } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { historyQuery, paymentQuery } from '../api/orders.js';
import { NotLoaded } from '../components/message.js';
import { Panel } from '../components/page.js';
import { Money, RelativeTime, StatusBadge } from '../components/values.js';
import { balanceOf, breakdownOf, isOnCredit, isZero, showMoney } from '../format/money.js';
import {
  attemptBadge,
  attemptReason,
  attemptTitle,
  disputeBadge,
  isManual,
  paymentBadge,
  reasonText,
  refundBadge,
  refundMoney,
  waitingText,
} from '../format/payments.js';
import { type Badge, isUnderWay } from '../format/words.js';
import type { OrderViewProps } from './order-view.js';
import type { PaidOrder } from './payment-actions.js';

export const MoneyPanel = ({ order, payment }: PaidOrder) => {
  const { currency, voucherCode, status } = order;
  const { amount, discount, due, charged, refunded } = breakdownOf(order, payment);
  const waived = payment?.waived ?? '0';
  const dueLabel = isUnderWay(payment) ? 'Being paid' : 'To pay';
  const isDecided = status === 'cancelled' || (payment !== undefined && payment.status !== 'pending' && !isOnCredit(payment));
  return (
    <Panel title="Money">
      <Table aria-label="Money" horizontalSpacing={0} fz="md">
        <Table.Tbody>
          <MoneyRow label="Amount" amount={amount} currency={currency} />
          {!isZero(discount) && <MoneyRow label="Voucher" code={voucherCode} minus amount={discount} currency={currency} />}
          {!isZero(waived) && <MoneyRow label="Waived" minus amount={waived} currency={currency} />}
          {(payment !== undefined || status === 'created') && (
            <MoneyRow label={isDecided ? 'Charged' : dueLabel} strong amount={isDecided ? charged : due} currency={currency} />
          )}
          {!isZero(refunded) && <MoneyRow label="Refunded" minus amount={refunded} currency={currency} />}
          {payment && <BalanceRows {...balanceOf({ charged, refunded }, payment)} currency={currency} />}
        </Table.Tbody>
      </Table>
    </Panel>
  );
};

/** After a chargeback or a surplus, the rows above no longer tell what the shop has of this order. */
const BalanceRows = (props: ReturnType<typeof balanceOf> & { readonly currency: string }): ReactNode => {
  const { surplus, surplusReturned, chargedBack, repaid, net, currency } = props;
  if (isZero(surplus) && isZero(chargedBack) && isZero(repaid)) return null;
  return (
    <>
      {!isZero(surplus) && <MoneyRow label="Surplus" amount={surplus} currency={currency} />}
      {!isZero(surplusReturned) && <MoneyRow label="Surplus returned" minus amount={surplusReturned} currency={currency} />}
      {!isZero(chargedBack) && <MoneyRow label="Chargeback" minus amount={chargedBack} currency={currency} />}
      {!isZero(repaid) && <MoneyRow label="Paid again" amount={repaid} currency={currency} />}
      <MoneyRow label="Net" strong minus={net.startsWith('-')} amount={net.replace('-', '')} currency={currency} />
    </>
  );
};

interface MoneyRowProps {
  readonly label: string;
  readonly code?: string | null;
  readonly amount: string;
  readonly currency: string;
  readonly minus?: boolean;
  readonly strong?: boolean;
}

const MoneyRow = ({ label, code = null, amount, currency, minus = false, strong = false }: MoneyRowProps) => (
  <Table.Tr {...(strong ? { fz: 'lg', fw: 700 } : {})}>
    <Table.Th scope="row" fw="inherit" {...(strong ? {} : { c: 'dimmed' })}>
      {label}
      {code !== null && (
        <Text size="sm" ff="monospace">
          {code}
        </Text>
      )}
    </Table.Th>
    <Table.Td ta="right">
      {minus && '− '}
      <Money amount={amount} currency={currency} />
    </Table.Td>
  </Table.Tr>
);

interface PaymentPanelProps extends OrderViewProps {
  /** What a dispute or refund means for the reader, below its entry. */
  readonly aboutDispute?: (dispute: Dispute) => ReactNode;
  readonly aboutRefund?: (refund: Refund) => ReactNode;
  readonly children?: ReactNode;
}

export const PaymentPanel = (props: PaymentPanelProps): ReactNode => {
  const { order, aboutDispute, aboutRefund = aboutOwnRefund, children } = props;
  const { data: payment, error, refetch } = props.payment;
  const { attempts = [], disputes = [] } = payment ?? {};
  // Cancelling an order on credit frees the credit as a refund, but no money moves.
  const refunds = payment?.refunds.filter(({ surplus }) => Boolean(surplus) || !isOnCredit(payment)) ?? [];
  const isPending = payment?.status === 'pending';
  // No live update announces that a debit has begun or failed, or that a refund waits or continues.
  const mayChange = isPending || refunds.some(({ status }) => status === 'pending');
  useQuery({ ...paymentQuery(order.id), enabled: mayChange, refetchInterval: 3_000 });
  const history = useQuery({ ...historyQuery(order.id), enabled: isPending }).data?.data;
  if (payment === undefined)
    return (
      <Panel title="Payment">
        {error ? <NotLoaded error={error} onRetry={() => void refetch()} /> : <Skeleton height={44} />}
      </Panel>
    );
  return (
    <Panel title="Payment" aside={payment && <StatusBadge badge={paymentBadge(payment)} />}>
      {(isPending || attempts.length + refunds.length === 0) && (
        <Text size="sm" c="dimmed" mb={attempts.length + refunds.length > 0 ? 'sm' : 0}>
          {waitingText(order, payment, history)}
        </Text>
      )}
      <Stack component="ul" gap="sm">
        {attempts.map((attempt) => (
          <PaymentEntry
            key={attempt.number}
            title={attemptTitle(attempt, payment?.policy)}
            reason={attemptReason(attempt)}
            time={attempt.createdAt}
            badge={attemptBadge(
              attempt,
              payment?.policy,
              disputes.some(({ status }) => status !== 'won'),
            )}
          />
        ))}
        {disputes.map((dispute) => (
          <PaymentEntry
            key={dispute.id}
            title={`Dispute over ${showMoney(dispute.amount, order.currency)}`}
            reason={dispute.reason}
            time={dispute.createdAt}
            badge={disputeBadge(dispute)}
          >
            {aboutDispute?.(dispute)}
          </PaymentEntry>
        ))}
        {refunds
          .filter(({ reason }) => reason !== 'dispute_lost')
          .map((refund) => (
            <PaymentEntry
              key={`refund-${refund.id}`}
              title={`Refund of ${refundMoney(refund, order)}`}
              reason={refund.reason}
              time={refund.createdAt}
              badge={refundBadge(refund)}
            >
              {refund.waitsForDispute && <Text size="sm">This refund waits until the dispute ends.</Text>}
              {aboutRefund(refund)}
            </PaymentEntry>
          ))}
      </Stack>
      {children}
    </Panel>
  );
};

const aboutOwnRefund = (refund: Refund): ReactNode =>
  refund.status === 'failed' && (
    <Text size="sm">
      {isManual(refund) ? 'The shop has not returned this money yet.' : 'The money has not reached you. Contact the shop.'}
    </Text>
  );

interface PaymentEntryProps {
  readonly title: string;
  readonly reason: string | null;
  readonly time: string;
  readonly badge: Badge;
  readonly children?: ReactNode;
}

const PaymentEntry = ({ title, reason, time, badge, children }: PaymentEntryProps) => (
  <Box component="li" display="block">
    <Group justify="space-between" wrap="nowrap">
      <div style={{ overflowWrap: 'anywhere' }}>
        {title}
        <Text size="sm" c="dimmed">
          {reason !== null && `${reasonText(reason)} · `}
          <RelativeTime value={time} />
        </Text>
      </div>
      <StatusBadge badge={badge} />
    </Group>
    {children}
  </Box>
);
