import { Anchor, Box, Group, NativeSelect, Table, Text } from '@mantine/core';
import type { PaymentTotal } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { type Period, totalsQuery } from '../../api/books.js';
import { Panel } from '../../components/page.js';
import { useAddressFilter } from '../../components/pager.js';
import { Money } from '../../components/values.js';
import { dateOnly } from '../../format/dates.js';
import { calendarDay, daysOf, mostDaysOfBooks, periodProblem } from '../../format/periods.js';
import { showMoney, signedSum } from '../../format/money.js';
import { Loaded } from '../ops/parts.js';
import { PeriodFields } from './period.js';

const usualDays = 30;

const colors = { received: 'var(--mantine-color-indigo-6)', refunded: 'var(--mantine-color-orange-6)' } as const;

const dayText = (day: string): string => dateOnly(`${day}T12:00:00`);

const ledgerAddress = ({ from, to }: Period): string => `/shop/ledger?from=${from}&to=${to}`;

/** Money received and refunded in a period, by default the last 30 days, in one currency at a time. */
export const TotalsPanel = ({ now }: { readonly now: number }): ReactNode => {
  const { filter, choose } = useAddressFilter(['currency', 'from', 'to']);
  const today = calendarDay(now);
  const period = { from: filter.from ?? calendarDay(now, usualDays - 1), to: filter.to ?? today };
  const problem = periodProblem(period.from, period.to, mostDaysOfBooks);
  const totals = useQuery({ ...totalsQuery(period), enabled: problem === null });
  const currencies = currenciesOf(totals.data?.data ?? []);
  const currency = currencies.find((code) => code === filter.currency) ?? currencies[0];
  const days = daysOf(period.from, period.to);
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
      <Group align="flex-start" gap="sm" mb="md" maw={420}>
        <PeriodFields {...period} problem={problem} onChoose={choose} />
      </Group>
      {problem === null && (
        <Loaded query={totals} what="totals">
          {({ data }) => {
            // The totals of the previous period show until those of this one have loaded.
            const own = data.filter((total) => total.currency === currency && total.day >= period.from && total.day <= period.to);
            if (currency === undefined || own.length === 0)
              return (
                <Text size="sm" c="dimmed">
                  No money has moved on these days.
                </Text>
              );
            return (
              <>
                <Group gap="md" grow align="flex-start" maw={560}>
                  {period.to === today && (
                    <Figures title="Today" totals={own.filter(({ day }) => day === today)} currency={currency} />
                  )}
                  <Figures title={days === 1 ? '1 day' : `${days} days`} totals={own} currency={currency} />
                </Group>
                <Chart totals={own} period={period} />
                <DayTable totals={own.toReversed()} />
                <Anchor component={Link} to={ledgerAddress(period)} size="sm">
                  Open the ledger of these days
                </Anchor>
              </>
            );
          }}
        </Loaded>
      )}
    </Panel>
  );
};

/** The one with the most payments first. */
const currenciesOf = (totals: readonly PaymentTotal[]): readonly string[] => {
  const counts = new Map<string, number>();
  for (const { currency, count } of totals) counts.set(currency, (counts.get(currency) ?? 0) + count);
  return [...counts].toSorted(([, a], [, b]) => b - a).map(([currency]) => currency);
};

interface FiguresProps {
  readonly title: string;
  readonly totals: readonly PaymentTotal[];
  readonly currency: string;
}

const Figures = ({ title, totals, currency }: FiguresProps): ReactNode => {
  const count = totals.reduce((sum, total) => sum + total.count, 0);
  const sumOf = (name: 'received' | 'refunded' | 'net'): string =>
    signedSum(
      totals.map((total) => total[name]),
      currency,
    );
  return (
    <div role="group" aria-label={title}>
      <Text size="sm" c="dimmed">
        {title}
      </Text>
      <Text size="xl" fw={700}>
        <Money amount={sumOf('received')} currency={currency} />
      </Text>
      <Text size="sm" c="dimmed">
        from {count} {count === 1 ? 'payment' : 'payments'}
        <br />
        <Money amount={sumOf('refunded')} currency={currency} /> refunded
        {sumOf('net') !== sumOf('received') && (
          <>
            <br />
            <Money amount={sumOf('net')} currency={currency} /> net
          </>
        )}
      </Text>
    </div>
  );
};

/** Drawn in a box that is one unit wide for each day, and 100 high. The table has the same values for keyboards and screen readers. */
const Chart = ({ totals, period }: { readonly totals: readonly PaymentTotal[]; readonly period: Period }): ReactNode => {
  const days = daysOf(period.from, period.to);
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
          viewBox={`0 0 ${days} 100`}
          preserveAspectRatio="none"
          width="100%"
          height={140}
          role="img"
          aria-label="Money received and refunded on each day"
        >
          {[0, 50, 100].map((y) => (
            <line
              key={y}
              x2={days}
              y1={y}
              y2={y}
              stroke="var(--mantine-color-default-border)"
              vectorEffect="non-scaling-stroke"
            />
          ))}
          {totals.map(({ day, received, refunded, currency }) => (
            <g key={day} transform={`translate(${daysOf(period.from, day) - 1})`}>
              <title>{`${dayText(day)}: ${showMoney(received, currency)} received, ${showMoney(refunded, currency)} refunded`}</title>
              <rect width={1} height={100} fill="transparent" />
              {column(0.1, 0.5, received, colors.received)}
              {column(0.6, 0.3, refunded, colors.refunded)}
            </g>
          ))}
        </svg>
        <Group justify="space-between">
          <span>{dayText(period.from)}</span>
          <span>{dayText(period.to)}</span>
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
          <Table.Th ta="right" visibleFrom="sm">
            Refunded
          </Table.Th>
          <Table.Th ta="right">Net</Table.Th>
        </Table.Tr>
      </Table.Thead>
      <Table.Tbody>
        {totals.map(({ day, count, received, refunded, net, currency }) => (
          <Table.Tr key={day}>
            <Table.Td ta="left">
              <Anchor component={Link} to={ledgerAddress({ from: day, to: day })} inherit>
                {dayText(day)}
              </Anchor>
            </Table.Td>
            <Table.Td visibleFrom="sm">{count}</Table.Td>
            <Table.Td>
              <Money amount={received} currency={currency} />
            </Table.Td>
            <Table.Td visibleFrom="sm">
              <Money amount={refunded} currency={currency} />
            </Table.Td>
            <Table.Td fw={600}>
              <Money amount={net} currency={currency} />
            </Table.Td>
          </Table.Tr>
        ))}
      </Table.Tbody>
    </Table>
  </details>
);
