import { Anchor, Box, Group, Table, Text } from '@mantine/core';
import type { PaymentTotal } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { type Period, totalsQuery } from '../../api/books.js';
import { Panel, useIsNarrow } from '../../components/page.js';
import { useAddressFilter } from '../../components/pager.js';
import { PeriodFields } from '../../components/period-fields.js';
import { Money } from '../../components/values.js';
import { dateOnly } from '../../format/dates.js';
import { calendarDay, daysOf, mostDaysOfBooks, periodProblem } from '../../format/periods.js';
import { showMoney } from '../../format/money.js';
import { Loaded, SelectField } from '../ops/parts.js';
import { counted } from '../ops/words.js';
import { sumDays, type SumName, sumNames, type Sums } from './sums.js';

const usualDays = 30;

const parts: readonly SumName[] = ['payments', 'refunds', 'chargebacks'];

const bars = {
  payments: { x: 0.05, width: 0.4, fill: 'var(--mantine-color-indigo-6)' },
  refunds: { x: 0.45, width: 0.25, fill: 'var(--mantine-color-yellow-6)' },
  chargebacks: { x: 0.7, width: 0.25, fill: 'var(--mantine-color-red-7)' },
} as const;

const dayText = (day: string): string => dateOnly(`${day}T12:00:00`);

const ledgerAddress = ({ from, to }: Period): string => `/shop/ledger?from=${from}&to=${to}`;

/** The money that moved in a period, by default the last 30 days, in one currency at a time. */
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
          <SelectField
            aria-label="Currency"
            data={currencies}
            value={currency}
            onChange={(value) => choose({ currency: value })}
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
                <Group align="flex-start" maw={560} style={{ columnGap: '3rem' }}>
                  {period.to === today && (
                    <Figures title="Today" totals={own.filter(({ day }) => day === today)} currency={currency} />
                  )}
                  <Figures title={days === 1 ? '1 day' : `${days} days`} totals={own} currency={currency} />
                </Group>
                <Chart totals={own} period={period} currency={currency} />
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
const currenciesOf = (totals: readonly Required<PaymentTotal>[]): readonly string[] => {
  const counts = new Map<string, number>();
  for (const { currency, count } of totals) counts.set(currency, (counts.get(currency) ?? 0) + count);
  return [...counts].toSorted(([, a], [, b]) => b - a).map(([currency]) => currency);
};

interface FiguresProps {
  readonly title: string;
  readonly totals: readonly Required<PaymentTotal>[];
  readonly currency: string;
}

const Figures = ({ title, totals, currency }: FiguresProps): ReactNode => {
  const count = totals.reduce((sum, total) => sum + total.count, 0);
  const sums = sumDays(totals, currency);
  return (
    <Box role="group" aria-label={title} flex="1 1 200px">
      <Text size="sm" c="dimmed">
        {title}, {counted(count, 'paid order')}
      </Text>
      {parts.map((name) => (
        <Group key={name} justify="space-between" fz="sm">
          {sumNames[name]}
          <Money amount={sums[name]} currency={currency} />
        </Group>
      ))}
      <Group justify="space-between" fz="lg" fw={700}>
        Net
        <Money amount={sums.net} currency={currency} />
      </Group>
    </Box>
  );
};

const listParts = (sums: Sums, currency: string): readonly string[] =>
  parts.filter((name) => Number(sums[name]) !== 0).map((name) => `${sumNames[name]} ${showMoney(sums[name], currency)}`);

/** Money that came back on a day, as from a won chargeback, has no bar in the colour of money that left. */
const barAmount = (sums: Sums, name: SumName): string => {
  const hasLeft = sums[name].startsWith('-');
  return hasLeft === (name !== 'payments') ? sums[name].replace('-', '') : '0';
};

/** Drawn in a box that is one unit wide for each day, and 100 high. The table has the same values for keyboards and screen readers. */
const Chart = ({ totals, period, currency }: Omit<FiguresProps, 'title'> & { readonly period: Period }): ReactNode => {
  const days = totals.map((total) => ({ day: total.day, sums: sumDays([total], currency) }));
  const amounts = days.flatMap(({ sums }) => parts.map((name) => barAmount(sums, name)));
  const highest = amounts.reduce((a, b) => (Number(b) > Number(a) ? b : a));
  const width = daysOf(period.from, period.to);
  const bar = (sums: Sums, name: SumName): ReactNode => {
    const amount = Number(barAmount(sums, name));
    const height = Math.max(1, (amount / Number(highest)) * 100);
    return amount > 0 && <rect key={name} {...bars[name]} y={100 - height} height={height} />;
  };
  return (
    <Box fz="xs" c="dimmed">
      <Group justify="space-between" gap={4} mb={4}>
        <Money amount={highest} currency={currency} />
        <Group gap="sm">
          {parts.map((name) => (
            <Group key={name} gap={6}>
              <Box w={10} h={10} bg={bars[name].fill} bdrs={3} />
              {sumNames[name]}
            </Group>
          ))}
        </Group>
      </Group>
      <svg
        viewBox={`0 0 ${width} 100`}
        preserveAspectRatio="none"
        width="100%"
        height={140}
        role="img"
        aria-label="Money received, refunded and charged back on each day"
      >
        {[0, 50, 100].map((y) => (
          <line key={y} x2={width} y1={y} y2={y} stroke="var(--mantine-color-default-border)" vectorEffect="non-scaling-stroke" />
        ))}
        {days.map(({ day, sums }) => (
          <g key={day} transform={`translate(${daysOf(period.from, day) - 1})`}>
            <title>{[dayText(day), ...listParts(sums, currency)].join('\n')}</title>
            <rect width={1} height={100} fill="transparent" />
            {parts.map((name) => bar(sums, name))}
          </g>
        ))}
      </svg>
      <Group justify="space-between">
        <span>{dayText(period.from)}</span>
        <span>{dayText(period.to)}</span>
      </Group>
    </Box>
  );
};

/** A phone has no room for the columns, so it lists the parts below the day. */
const DayTable = ({ totals }: { readonly totals: readonly Required<PaymentTotal>[] }): ReactNode => {
  const isNarrow = useIsNarrow();
  return (
    <details>
      <Text component="summary" size="sm" style={{ cursor: 'pointer' }}>
        Show the days as a table
      </Text>
      <Table aria-label="Money by day" horizontalSpacing={4} ta="right" mt="xs">
        <Table.Thead>
          <Table.Tr>
            <Table.Th>Day</Table.Th>
            {(isNarrow ? ['Net'] : ['Paid orders', ...Object.values(sumNames), 'Net']).map((title) => (
              <Table.Th key={title} ta="right">
                {title}
              </Table.Th>
            ))}
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {totals.map((total) => (
            <DayRow key={total.day} total={total} isNarrow={isNarrow} />
          ))}
        </Table.Tbody>
      </Table>
    </details>
  );
};

const DayRow = ({ total, isNarrow }: { readonly total: Required<PaymentTotal>; readonly isNarrow: boolean }): ReactNode => {
  const { day, count, currency } = total;
  const sums = sumDays([total], currency);
  return (
    <Table.Tr style={{ verticalAlign: 'top' }}>
      <Table.Td ta="left">
        <Anchor component={Link} to={ledgerAddress({ from: day, to: day })} inherit>
          {dayText(day)}
        </Anchor>
        {isNarrow && (
          <Text size="xs" c="dimmed" style={{ whiteSpace: 'pre-line' }}>
            {listParts(sums, currency).join('\n')}
          </Text>
        )}
      </Table.Td>
      {!isNarrow && <Table.Td>{count}</Table.Td>}
      {!isNarrow &&
        parts.map((name) => (
          <Table.Td key={name}>
            <Money amount={sums[name]} currency={currency} />
          </Table.Td>
        ))}
      <Table.Td fw={600}>
        <Money amount={sums.net} currency={currency} />
      </Table.Td>
    </Table.Tr>
  );
};
