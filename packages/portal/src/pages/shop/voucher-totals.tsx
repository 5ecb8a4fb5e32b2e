import { Group, Paper, Text } from '@mantine/core';
import type { VoucherTotal } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import { Fragment, type ReactNode } from 'react';
import { voucherTotalsQuery } from '../../api/shop.js';
import { Money } from '../../components/values.js';
import { Loaded } from '../ops/parts.js';

const parts = [
  ['usable', 'Ready'],
  ['locked', 'Not yet usable'],
  ['erased', 'Of erased customers'],
  ['overdue', 'Past their date'],
] as const;

/** What the shop owes in each currency, whatever the list below is filtered by. */
export const VoucherTotals = (): ReactNode => (
  <Loaded query={useQuery(voucherTotalsQuery)} what="totals">
    {({ data }) =>
      data.length === 0 ? (
        <Text c="dimmed">No voucher is outstanding.</Text>
      ) : (
        <Group gap="sm" align="stretch">
          {data.map((total) => (
            <Total key={total.currency} total={total} />
          ))}
        </Group>
      )
    }
  </Loaded>
);

const Total = ({ total }: { readonly total: VoucherTotal }): ReactNode => {
  const { currency, count, amount } = total;
  const shown = parts.filter(([part]) => total[part].count > 0);
  return (
    <Paper role="group" aria-label={`Outstanding in ${currency}`} withBorder p="md" flex="1 1 260px" maw={420}>
      <Text size="sm" c="dimmed">
        {count.toLocaleString()} outstanding in {currency}
      </Text>
      <Text size="xl" fw={700} mb={4}>
        <Money amount={amount} currency={currency} />
      </Text>
      <Text component="dl" size="sm" display="grid" style={{ gridTemplateColumns: '1fr auto', columnGap: 12 }}>
        {shown.map(([part, label]) => (
          <Fragment key={part}>
            <dt>
              {label} ({total[part].count.toLocaleString()})
            </dt>
            <Text component="dd" inherit ta="right">
              <Money amount={total[part].amount} currency={currency} />
            </Text>
          </Fragment>
        ))}
      </Text>
    </Paper>
  );
};
