import { Group, Stack, Table, Text } from '@mantine/core';
import type { ConsumerResponse, HeldSubjectResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { consumersQuery, heldSubjectsQuery, mostHeld } from '../../api/operations.js';
import { PageHeader, Panel } from '../../components/page.js';
import { RelativeTime, TextLink } from '../../components/values.js';
import { PauseButton, PauseState } from './pauses.js';
import { Loaded, Rows, Subject } from './parts.js';
import { ConsumerReplays, ReplayButton } from './replays.js';
import { counted, duration, letterAddress, numeral, serviceTitle } from './words.js';

/** The consumers of each service, and the subjects that ordered consumers hold back. */
export const ConsumersPage = (): ReactNode => (
  <>
    <PageHeader title="Consumers" below="Each consumer has its own queue, retries and dead letters." />
    <Stack gap="lg">
      <ConsumerReplays />
      <Panel title="Held subjects">
        <Loaded query={useQuery(heldSubjectsQuery)} what="held subjects">
          {({ data }) =>
            data.length === 0 ? <Text size="sm">No ordered consumer holds back a subject.</Text> : <Held subjects={data} />
          }
        </Loaded>
      </Panel>
      <Panel title="All consumers">
        <Loaded query={useQuery(consumersQuery)} what="consumers">
          {({ data }) =>
            data.length === 0 ? (
              <Text size="sm">No service has recorded a consumer. They do it when they start.</Text>
            ) : (
              <Consumers consumers={data} />
            )
          }
        </Loaded>
      </Panel>
    </Stack>
  </>
);

const Held = ({ subjects }: { readonly subjects: readonly HeldSubjectResponse[] }): ReactNode => (
  <>
    <Text size="sm">
      Later events of a subject wait for the one that failed. Redrive or discard its dead letter to free the subject.
      {subjects.length === mostHeld && ` These are the first ${mostHeld}.`}
    </Text>
    <Rows label="Held subjects" head={['Subject', 'Consumer', 'Events', 'Held by', 'Since', 'Next']}>
      {subjects.map(({ consumer, source, subject, events, type, error, firstFailedAt, nextAttemptAt, deadLetterId }) => (
        <Table.Tr key={JSON.stringify([consumer, source, subject])}>
          <Table.Th scope="row">
            <Subject value={subject} />
          </Table.Th>
          <Table.Td>{serviceTitle(consumer)}</Table.Td>
          <Table.Td>{numeral(events)}</Table.Td>
          <Table.Td maw="24rem">
            <strong>{type}</strong> from {source}
            <Text size="sm" lineClamp={3} title={error}>
              {error}
            </Text>
          </Table.Td>
          <Table.Td>
            <RelativeTime value={firstFailedAt} />
          </Table.Td>
          <Table.Td>
            {deadLetterId === null ? (
              <>Retry {nextAttemptAt !== null && <RelativeTime value={nextAttemptAt} />}</>
            ) : (
              <TextLink to={letterAddress(deadLetterId)}>Open dead letter</TextLink>
            )}
          </Table.Td>
        </Table.Tr>
      ))}
    </Rows>
  </>
);

/** `1 s, 72 × 60 min`. */
const delaysText = (delays: readonly number[]): string => {
  const starts = [...delays.entries()].filter(([index, ms]) => ms !== delays[index - 1]);
  const runs = starts.map(([index, ms], run) => ({ ms, times: (starts[run + 1]?.[0] ?? delays.length) - index }));
  return runs.map(({ ms, times }) => (times > 1 ? `${times}\u00a0×\u00a0${duration(ms)}` : duration(ms))).join(', ');
};

const Consumers = ({ consumers }: { readonly consumers: readonly ConsumerResponse[] }): ReactNode => (
  <Rows label="Consumers" head={['Consumer', 'Receives', 'Retries after', 'Ordered', 'Paused', 'Action']}>
    {consumers.map(({ consumer, patterns, exchange, delays, ordered, heldSubjects, paused = false, pausedUntil }) => (
      <Table.Tr key={consumer}>
        <Table.Th scope="row">
          <TextLink to={`/ops/consumers/jobs?consumer=${encodeURIComponent(consumer)}`}>{serviceTitle(consumer)}</TextLink>
        </Table.Th>
        <Table.Td maw="28rem">
          {patterns.join(', ') || 'Only its schedules'}
          {exchange !== null && ` on the exchange ${exchange}`}
        </Table.Td>
        <Table.Td maw="16rem">{delaysText(delays) || '–'}</Table.Td>
        <Table.Td>{ordered ? `Yes, ${counted(heldSubjects, 'subject')} held` : 'No'}</Table.Td>
        <Table.Td>{paused ? <PauseState until={pausedUntil} /> : 'No'}</Table.Td>
        <Table.Td>
          <Group gap="xs" wrap="nowrap">
            <PauseButton consumer={consumer} paused={paused} />
            {patterns.length > 0 && <ReplayButton consumer={consumer} patterns={patterns} />}
          </Group>
        </Table.Td>
      </Table.Tr>
    ))}
  </Rows>
);
