import { Anchor, Button, Card, Group, Table, Text } from '@mantine/core';
import type { SagaCount, SagaSummary } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link, useNavigate } from 'react-router';
import { sagaCountsQuery, sagasQuery } from '../../api/operations.js';
import { PageHeader } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { RelativeTime } from '../../components/values.js';
import { Loaded, Notice, Rows, SearchField, SelectField } from './parts.js';
import { isRunning, sagaAddress, StepBadge } from './saga-page.js';
import { numeral, serviceChoices } from './words.js';

/** The sagas of one name, by step and age. */
export const SagasPage = (): ReactNode => (
  <>
    <PageHeader title="Sagas" below="Those that have been in their step the longest come first." />
    <Loaded query={useQuery(sagaCountsQuery)} what="sagas">
      {({ data }) => (data.length === 0 ? <Notice color="gray" title="No service has a saga" /> : <Chosen counts={data} />)}
    </Loaded>
  </>
);

const ages = [
  { value: '', label: 'Any time' },
  { value: '60000', label: 'Over 1 minute' },
  { value: '900000', label: 'Over 15 minutes' },
  { value: '3600000', label: 'Over 1 hour' },
  { value: '86400000', label: 'Over 1 day' },
  { value: '604800000', label: 'Over 7 days' },
];

const Chosen = ({ counts }: { readonly counts: readonly SagaCount[] }): ReactNode => {
  const { filter, choose } = useAddressFilter(['saga', 'step', 'olderThanMs']);
  const { saga = counts[0]?.consumer ?? '', step = '', olderThanMs = '' } = filter;
  const names = [...new Set([...counts.map(({ consumer }) => consumer), saga])];
  const query = useQuery(sagasQuery(saga, { step: filter.step, olderThanMs: filter.olderThanMs, cursor: useCursor() }));
  const navigate = useNavigate();
  return (
    <>
      <Group>
        <SelectField
          label="Saga"
          data={serviceChoices(names)}
          value={saga}
          onChange={(value) => choose({ saga: value, step: '' })}
        />
        <SelectField
          label="In its step for"
          data={ages}
          value={olderThanMs}
          onChange={(value) => choose({ olderThanMs: value })}
        />
        <SearchField label="Open a subject" value="" onSearch={(subject) => void navigate(sagaAddress(saga, subject))} />
      </Group>
      <Steps
        counts={counts.filter(({ consumer }) => consumer === saga)}
        chosen={step}
        onChoose={(next) => choose({ saga, step: next })}
      />
      <Loaded query={query} what="sagas">
        {({ data, nextCursor }) => (
          <>
            {data.length === 0 ? <Notice color="gray" title="No saga matches" /> : <Sagas sagas={data} />}
            <Pager nextCursor={nextCursor} words={{ back: 'Older', forward: 'Newer' }} />
          </>
        )}
      </Loaded>
    </>
  );
};

interface StepsProps {
  readonly counts: readonly SagaCount[];
  /** Empty for all that run. */
  readonly chosen: string;
  readonly onChoose: (step: string) => void;
}

/** The API counts each step up to this. */
const mostCounted = 10_000;

const Steps = ({ counts, chosen, onChoose }: StepsProps): ReactNode => {
  const running = counts.filter(isRunning);
  // The chosen step stays when its last saga has left it.
  const steps = new Set(['', ...[...running, ...counts].map(({ step }) => step), chosen]);
  return (
    <Group gap="xs" role="group" aria-label="Steps">
      {[...steps].map((step) => {
        const own = step === '' ? running : counts.filter((each) => each.step === step);
        const total = numeral(own.reduce((sum, { count }) => sum + count, 0));
        return (
          <Button
            key={step}
            size="compact-md"
            fz="sm"
            maw="100%"
            variant={step === chosen ? 'light' : 'default'}
            aria-pressed={step === chosen}
            onClick={() => onChoose(step)}
          >
            {`${step || 'All running'}: ${total}${own.some(({ count }) => count >= mostCounted) ? '+' : ''}`}
          </Button>
        );
      })}
    </Group>
  );
};

const Sagas = ({ sagas }: { readonly sagas: readonly SagaSummary[] }): ReactNode => (
  <Card withBorder padding={0}>
    <Rows label="Sagas" head={['Subject', 'Step', 'Since', 'Deadline']}>
      {sagas.map(({ consumer, subject, step, since, deadline, reason }) => (
        <Table.Tr key={subject} style={{ overflowWrap: 'anywhere' }}>
          <Table.Td>
            <Anchor component={Link} to={sagaAddress(consumer, subject)} size="sm" fw={600}>
              {subject}
            </Anchor>
          </Table.Td>
          <Table.Td>
            <StepBadge step={step} />
            {reason !== null && (
              <Text size="sm" mt={4} lineClamp={2}>
                {reason}
              </Text>
            )}
          </Table.Td>
          <Table.Td w="10rem">
            <RelativeTime value={since} />
          </Table.Td>
          <Table.Td w="10rem">{deadline === null ? 'None' : <RelativeTime value={deadline} />}</Table.Td>
        </Table.Tr>
      ))}
    </Rows>
  </Card>
);
