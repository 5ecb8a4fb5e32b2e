import { Anchor, Box, Group, NativeSelect, Table, Text } from '@mantine/core';
import type { PaymentTotal } from '@ordermill/contracts';
import { formatMoney } from '@ordermill/kernel';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { totalsQuery } from '../../api/shop.js';
import { Panel } from '../../components/page.js';
import { useAddressFilter } from '../../components/pager.js';
import { Money } from '../../components/values.js';
import { calendarDay, dateOnly } from '../../format/dates.js';
import { showMoney, sum } from '../../format/money.js';
import { Loaded } from '../ops/parts.js';

const period = 30;

const colors = { received: 'var(--mantine-color-indigo-6)', refunded: 'var(--mantine-color-orange-6)' } as const;

const dayText = (day: string): string => dateOnly(`${day}T12:00:00`);

/** Money received and refunded in the last 30 days, in one currency at a time. */
export const TotalsPanel = ({ now }: { readonly now: number }): ReactNode => {
  const { filter, choose } = useAddressFilter(['currency']);
  const days = Array.from({ length: period }, (_, index) => calendarDay(now, period - 1 - index));
  const totals = useQuery(totalsQuery(calendarDay(now, period - 1), calendarDay(now)));
  const currencies = currenciesOf(totals.data?.data ?? []);
  const currency = currencies.find((code) => code === filter.currency) ?? currencies[0];
  return (
    <Panel
      title="Money by day"
      aside={
        currencies.length > 1 && (
          <NativeSelect
            aria-label="Currency"
            data={currencies}
            value={currency}
            onChange={({ currentTarget }) => choose({ currency: currentTarget.value })}
          />
        )
      }
    >
      <Loaded query={totals} what="totals">
        {({ data }) => {
          if (currency === undefined)
            return (
              <Text size="sm" c="dimmed">
                No money has moved in the last {period} days.
              </Text>
            );
          const own = data.filter((total) => total.currency === currency);
          const all = days.map((day) => own.find((total) => total.day === day) ?? sumOf([], day, currency));
          return (
            <>
              <Group gap="md" grow align="flex-start" maw={560}>
                <Figures title="Today" total={sumOf(all.slice(-1), '', currency)} />
                <Figures title={`${period} days`} total={sumOf(all, '', currency)} />
              </Group>
              <Chart totals={all} />
              <DayTable totals={own.toReversed()} />
            </>
          );
        }}
      </Loaded>
    </Panel>
  );
};

/** The one with the most payments first. */
const currenciesOf = (totals: readonly PaymentTotal[]): readonly string[] => {
  const counts = new Map<string, number>();
  for (const { currency, count } of totals) counts.set(currency, (counts.get(currency) ?? 0) + count);
  return [...counts].toSorted(([, a], [, b]) => b - a).map(([currency]) => currency);
};

const sumOf = (totals: readonly PaymentTotal[], day: string, currency: string): PaymentTotal => {
  const add = (name: 'received' | 'refunded'): string =>
    totals.reduce((amount, total) => sum(amount, total[name], currency), formatMoney({ minor: 0, currency }));
  return {
    day,
    currency,
    count: totals.reduce((count, total) => count + total.count, 0),
    received: add('received'),
    refunded: add('refunded'),
  };
};

const Figures = ({
  title,
  total: { count, received, refunded, currency },
}: {
  readonly title: string;
  readonly total: PaymentTotal;
}): ReactNode => (
  <div role="group" aria-label={title}>
    <Text size="sm" c="dimmed">
      {title}
    </Text>
    <Text size="xl" fw={700}>
      <Money amount={received} currency={currency} />
    </Text>
    <Text size="sm" c="dimmed">
      from {count} {count === 1 ? 'payment' : 'payments'}
      <br />
      <Money amount={refunded} currency={currency} /> refunded
    </Text>
  </div>
);

/** Drawn in a box that is one unit wide for each day, and 100 high. The table has the same values for keyboards and screen readers. */
const Chart = ({ totals }: { readonly totals: readonly PaymentTotal[] }): ReactNode => {
  const amounts = totals.flatMap(({ received, refunded }) => [received, refunded]);
  const highest = amounts.reduce((a, b) => (Number(b) > Number(a) ? b : a));
  const [first] = totals;
  const column = (x: number, width: number, amount: string, fill: string): ReactNode => {
    const height = Math.max(1, (Number(amount) / Number(highest)) * 100);
    return Number(amount) > 0 && <rect x={x} width={width} y={100 - height} height={height} fill={fill} />;
  };
  return (
    first && (
      <Box fz="xs" c="dimmed">
        <Group justify="space-between" mb={4}>
          <Money amount={highest} currency={first.currency} />
          <Group gap="sm">
            {Object.entries(colors).map(([name, color]) => (
              <Group key={name} gap={6}>
                <Box w={10} h={10} bg={color} bdrs={3} />
                {name}
              </Group>
            ))}
          </Group>
        </Group>
        <svg
          viewBox={`0 0 ${totals.length} 100`}
          preserveAspectRatio="none"
          width="100%"
          height={140}
          role="img"
          aria-label={`Money received and refunded on each of the last ${period} days`}
        >
          {[0, 50, 100].map((y) => (
            <line
              key={y}
              x2={totals.length}
              y1={y}
              y2={y}
              stroke="var(--mantine-color-default-border)"
              vectorEffect="non-scaling-stroke"
            />
          ))}
          {totals.map(({ day, received, refunded, currency }, index) => (
            <g key={day}>
              <title>{`${dayText(day)}: ${showMoney(received, currency)} received, ${showMoney(refunded, currency)} refunded`}</title>
              <rect x={index} width={1} height={100} fill="transparent" />
              {column(index + 0.1, 0.5, received, colors.received)}
              {column(index + 0.6, 0.3, refunded, colors.refunded)}
            </g>
          ))}
        </svg>
        <Group justify="space-between">
          <span>{dayText(first.day)}</span>
          <span>today</span>
        </Group>
      </Box>
    )
  );
};

const DayTable = ({ totals }: { readonly totals: readonly PaymentTotal[] }): ReactNode => (
  <details>
    <Text component="summary" size="sm" style={{ cursor: 'pointer' }}>
      Show the days as a table
    </Text>
    <Table aria-label="Money by day" horizontalSpacing={4} ta="right" mt="xs">
      <Table.Thead>
        <Table.Tr>
          <Table.Th>Day</Table.Th>
          <Table.Th ta="right" visibleFrom="sm">
            Payments
          </Table.Th>
          <Table.Th ta="right">Received</Table.Th>
          <Table.Th ta="right">Refunded</Table.Th>
        </Table.Tr>
      </Table.Thead>
      <Table.Tbody>
        {totals.map(({ day, count, received, refunded, currency }) => (
          <Table.Tr key={day}>
            <Table.Td ta="left">
              <Anchor component={Link} to={`/shop/orders?from=${day}&to=${day}`} inherit>
                {dayText(day)}
              </Anchor>
            </Table.Td>
            <Table.Td visibleFrom="sm">{count}</Table.Td>
            <Table.Td>
              <Money amount={received} currency={currency} />
            </Table.Td>
            <Table.Td>
              <Money amount={refunded} currency={currency} />
            </Table.Td>
          </Table.Tr>
        ))}
      </Table.Tbody>
    </Table>
  </details>
);
