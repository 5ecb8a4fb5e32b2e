import { Group, Paper, Table, Text } from '@mantine/core';
import type { LedgerEntry } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { ledgerExportAddress, ledgerQuery, type Period, totalsQuery } from '../../api/books.js';
import { useOfferedProviders } from '../../api/payments.js';
import { Message } from '../../components/message.js';
import { PageHeader, useIsNarrow } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { PeriodFields } from '../../components/period-fields.js';
import { Money } from '../../components/values.js';
import { dateAndTime } from '../../format/dates.js';
import { providerLabel } from '../../format/payments.js';
import { calendarDay, mostDaysOfBooks, periodProblem } from '../../format/periods.js';
import { Loaded, TableHead } from '../ops/parts.js';
import { OrderLink } from './order-link.js';
import { ExportButtons } from './period.js';
import { signedSum } from './sums.js';

/** Each movement of money in a period, by default today. */
export const LedgerPage = (): ReactNode => {
  const [today] = useState(() => calendarDay(Date.now()));
  const { filter, choose } = useAddressFilter(['from', 'to']);
  const period = { from: filter.from ?? today, to: filter.to ?? today };
  const problem = periodProblem(period.from, period.to, mostDaysOfBooks);
  return (
    <>
      <PageHeader
        title="Ledger"
        below="Every payment, refund and chargeback, on the day on which the money moved."
        actions={<ExportButtons addressOf={(format) => ledgerExportAddress(period, format)} problem={problem} />}
      />
      <Group component="search" align="flex-start" gap="sm" mb="md" maw={420}>
        <PeriodFields {...period} problem={problem} onChoose={choose} />
      </Group>
      {problem === null && <Entries period={period} />}
    </>
  );
};

const Entries = ({ period }: { readonly period: Period }): ReactNode => {
  const ledger = useQuery(ledgerQuery(period, useCursor()));
  return (
    <Loaded query={ledger} what="entries">
      {({ data, nextCursor }) =>
        data.length === 0 ? (
          <Message icon="search" title="No money moved on these days">
            Choose other days.
          </Message>
        ) : (
          <div>
            <Net period={period} />
            <EntryTable entries={data} />
            <Pager nextCursor={nextCursor} words={{ back: 'Earlier', forward: 'Later' }} />
          </div>
        )
      }
    </Loaded>
  );
};

/** The sum of all pages, for each currency. */
const Net = ({ period }: { readonly period: Period }): ReactNode => {
  const totals = useQuery(totalsQuery(period)).data?.data ?? [];
  const netOf = (code: string): string =>
    signedSum(
      totals.filter(({ currency }) => currency === code).map(({ net }) => net),
      code,
    );
  return (
    <Group role="group" aria-label="Net" gap="md" mb="sm" align="baseline">
      <Text size="sm" c="dimmed">
        Net
      </Text>
      {[...new Set(totals.map(({ currency }) => currency))].map((currency) => (
        <Text key={currency} size="xl" fw={700}>
          <Money amount={netOf(currency)} currency={currency} />
        </Text>
      ))}
    </Group>
  );
};

const kinds: Readonly<Record<LedgerEntry['kind'], string>> = {
  payment: 'Payment',
  payment_reversal: 'Payment withdrawn',
  refund: 'Refund',
  refund_reversal: 'Refund came back',
  chargeback: 'Chargeback',
  chargeback_reversal: 'Chargeback won',
};

const EntryTable = ({ entries }: { readonly entries: readonly LedgerEntry[] }): ReactNode => {
  const isNarrow = useIsNarrow();
  const providers = useOfferedProviders();
  return (
    <Paper withBorder style={{ overflow: 'hidden' }}>
      <Table aria-label="Ledger, oldest first" verticalSpacing="sm" horizontalSpacing="sm">
        <TableHead
          head={['Movement', ...(isNarrow ? [] : ['Order', 'Transfer, or id at the payment gateway']), 'Amount']}
          numeric={['Amount']}
        />
        <Table.Tbody>
          {entries.map(({ id, time, orderId, kind, amount, currency, gatewayId, reference, provider }) => (
            <Table.Tr key={id}>
              <Table.Td>
                {[kinds[kind], providerLabel(provider, providers)].filter(Boolean).join(' · ')}
                <Text size="xs" c="dimmed">
                  {dateAndTime(time)}
                </Text>
                {isNarrow && <OrderLink id={orderId} />}
              </Table.Td>
              {!isNarrow && (
                <Table.Td>
                  <OrderLink id={orderId} />
                </Table.Td>
              )}
              {!isNarrow && (
                <Table.Td c="dimmed" style={{ overflowWrap: 'anywhere' }}>
                  {reference ?? gatewayId ?? 'Outside the gateway'}
                </Table.Td>
              )}
              <Table.Td ta="right" fw={600}>
                <Money amount={amount} currency={currency} />
              </Table.Td>
            </Table.Tr>
          ))}
        </Table.Tbody>
      </Table>
    </Paper>
  );
};
