import { Group, Text } from '@mantine/core';
import type { VoucherResponse } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { Money, StatusBadge } from '../../components/values.js';
import { dateAndTime, dateOnly } from '../../format/dates.js';
import { voucherBadge } from '../../format/words.js';
import { OrderLink } from './order-link.js';
import { RevokeVoucher } from './voucher-actions.js';

interface VoucherItemProps {
  readonly voucher: VoucherResponse;
  /** Shown below the code, such as the customer. */
  readonly children?: ReactNode;
}

export const VoucherItem = ({ voucher, children }: VoucherItemProps): ReactNode => {
  const { code, amount, currency, status, expiresAt, orderId, isGranted, usedBy } = voucher;
  return (
    <li>
      <Group justify="space-between" gap={4}>
        <Text component="code" ff="monospace">
          {code}
        </Text>
        <StatusBadge badge={voucherBadge(voucher)} />
      </Group>
      {children}
      <Group justify="space-between" gap={4} mt={4}>
        <Text component="div" size="sm" c="dimmed">
          <Money amount={amount} currency={currency} /> from {isGranted ? 'the shop' : <OrderLink id={orderId} />}
          {usedBy && (
            <>
              , used for <OrderLink id={usedBy} />
            </>
          )}
          {status === 'issued' && `, until ${dateOnly(expiresAt)}`}
          <AuditLines voucher={voucher} />
        </Text>
        {isGranted && <RevokeVoucher voucher={voucher} />}
      </Group>
    </li>
  );
};

export const AuditLines = ({ voucher: { grantedBy, createdAt, revokedBy, revokedAt } }: VoucherItemProps): ReactNode => (
  <Text component="div" size="xs" c="dimmed" style={{ overflowWrap: 'anywhere' }}>
    {grantedBy && <div>{`Given by ${grantedBy}, ${dateAndTime(createdAt)}`}</div>}
    {revokedAt && <div>{`Revoked by ${revokedBy}, ${dateAndTime(revokedAt)}`}</div>}
  </Text>
);
