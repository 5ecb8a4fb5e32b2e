import { Card, Group, Table, Text } from '@mantine/core';
import type { RetryResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { consumersQuery, retriesQuery } from '../../api/operations.js';
import { PageHeader } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { RelativeTime, TextLink } from '../../components/values.js';
import { Loaded, Notice, Rows, SelectField, Subject } from './parts.js';
import { serviceChoices, serviceTitle } from './words.js';

export const RetriesPage = (): ReactNode => {
  const { filter, choose } = useAddressFilter(['consumer']);
  const cursor = useCursor();
  const known = useQuery(consumersQuery).data?.data.map(({ consumer }) => consumer) ?? [];
  const consumers = [...new Set(filter.consumer ? [...known, filter.consumer] : known)];
  return (
    <>
      <PageHeader title="Retries" below="Events that have failed, and wait for another delivery." />
      <Group mb="md">
        <SelectField
          label="Consumer"
          data={[{ value: '', label: 'All consumers' }, ...serviceChoices(consumers)]}
          value={filter.consumer ?? ''}
          onChange={(value) => choose({ consumer: value })}
        />
      </Group>
      <Loaded query={useQuery(retriesQuery({ ...filter, cursor }))} what="retries">
        {({ data, nextCursor }) => (
          <>
            {data.length === 0 ? (
              <Notice color="gray" title="No event waits for a retry">
                Failed timers are on the page <TextLink to="/ops/timers?failing=true">Timers</TextLink>.
              </Notice>
            ) : (
              <Retries retries={data} />
            )}
            <Pager nextCursor={nextCursor} words={{ back: 'Previous', forward: 'Next' }} />
          </>
        )}
      </Loaded>
    </>
  );
};

const Retries = ({ retries }: { readonly retries: readonly RetryResponse[] }): ReactNode => (
  <Card withBorder padding={0}>
    <Rows label="Retries" head={['Event and last error', 'Consumer', 'Subject', 'Deliveries', 'Next delivery']}>
      {retries.map(({ consumer, eventId, type, subject, deliveries, due, error }, index) => (
        <Table.Tr key={`${index} ${eventId}`}>
          <Table.Td w="38%" style={{ overflowWrap: 'anywhere' }}>
            <strong>{type}</strong>
            <Text size="sm" lineClamp={4} title={error ?? undefined}>
              {error ?? 'The error is not stored. It is in the log of the service.'}
            </Text>
            <Text size="xs" c="dimmed">
              {eventId}
            </Text>
          </Table.Td>
          <Table.Td>{serviceTitle(consumer)}</Table.Td>
          <Table.Td>
            <Subject value={subject} />
          </Table.Td>
          <Table.Td>{deliveries}</Table.Td>
          <Table.Td>
            <RelativeTime value={due} />
          </Table.Td>
        </Table.Tr>
      ))}
    </Rows>
  </Card>
);
