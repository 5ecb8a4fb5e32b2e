import { Stack, Table, Text } from '@mantine/core';
import type { JobList, JobResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { cancelJob, jobsQuery, mostJobs, subjectQuery } from '../../api/operations.js';
import { PageHeader, Panel } from '../../components/page.js';
import { useAddressFilter } from '../../components/pager.js';
import { StatusBadge } from '../../components/values.js';
import type { Badge } from '../../format/words.js';
import { ActionButton, Actions, Loaded, Rows, SearchField, Subject } from './parts.js';
import { numeral, serviceTitle } from './words.js';

/** The jobs of one consumer that are stored in PostgreSQL, and its largest groups. */
export const JobsPage = (): ReactNode => {
  const { filter, choose } = useAddressFilter(['consumer', 'search']);
  const { consumer = '', search } = filter;
  const { data: subject = search } = useQuery(subjectQuery(search));
  return (
    <>
      <PageHeader
        title={`Jobs of ${serviceTitle(consumer)}`}
        below="Events that are still in RabbitMQ appear under Queues instead."
      />
      <Loaded query={useQuery(jobsQuery(consumer, subject))} what="jobs">
        {({ tracked, running, waiting, groups, data }) => (
          <Stack gap="lg">
            {groups.length > 0 && <Groups groups={groups} />}
            <Panel title={`${numeral(running)} running, ${numeral(waiting)} waiting`}>
              <SearchField
                label="Event id, subject or group"
                maw="24rem"
                value={search}
                onSearch={(text) => choose({ search: text })}
              />
              <Text size="sm" c="dimmed" mt="sm">
                {data.length === 0 && (search ? 'No job matches the search. ' : 'No job is running or waiting. ')}
                {data.length === mostJobs && `These are the first ${mostJobs} jobs. `}
                {!tracked && 'Jobs can be cancelled only if their consumer has the option trackJobs.'}
              </Text>
              {data.length > 0 && <Jobs jobs={data} consumer={consumer} tracked={tracked} />}
            </Panel>
          </Stack>
        )}
      </Loaded>
    </>
  );
};

const breakAnywhere = { overflowWrap: 'anywhere' } as const;

const Groups = ({ groups }: Pick<JobList, 'groups'>): ReactNode => (
  <Panel title="Largest groups">
    <Rows label="Largest groups" head={['Group', 'Running', 'Waiting']}>
      {groups.map(({ group, running, waiting }) => (
        <Table.Tr key={group}>
          <Table.Th scope="row" style={breakAnywhere}>
            {group || 'Without a group'}
          </Table.Th>
          <Table.Td>{numeral(running)}</Table.Td>
          <Table.Td>{numeral(waiting)}</Table.Td>
        </Table.Tr>
      ))}
    </Rows>
  </Panel>
);

const badges: Readonly<Record<JobResponse['state'], Badge>> = {
  running: { text: 'Running', tone: 'waiting' },
  waiting: { text: 'Waiting', tone: 'neutral' },
  cancelled: { text: 'Cancelled', tone: 'bad' },
};

interface JobsProps extends Pick<JobList, 'tracked'> {
  readonly jobs: readonly JobResponse[];
  readonly consumer: string;
}

const Jobs = ({ jobs, consumer, tracked }: JobsProps): ReactNode => (
  <Rows label="Jobs" head={['Job', 'Subject', 'Group', 'Priority', 'State', ...(tracked ? ['Action'] : [])]}>
    {jobs.map(({ eventId, source, type, subject, group, priority, state, error }, index) => (
      // A queue can hold several copies of an event.
      <Table.Tr key={`${index} ${eventId}`}>
        <Table.Td maw="24rem" style={breakAnywhere}>
          <strong>{type}</strong>
          <Text size="sm" c="dimmed">
            {eventId}
          </Text>
          {error !== null && (
            <Text size="sm" lineClamp={3} title={error}>
              {error}
            </Text>
          )}
        </Table.Td>
        <Table.Td>
          <Subject value={subject} />
        </Table.Td>
        <Table.Td style={breakAnywhere}>{group === null || group === '' ? '–' : group}</Table.Td>
        <Table.Td>{priority ?? '–'}</Table.Td>
        <Table.Td>
          <StatusBadge badge={badges[state]} />
        </Table.Td>
        {tracked && (
          <Table.Td>
            {source !== null && state !== 'cancelled' && (
              <Actions>
                <ActionButton
                  label="Cancel…"
                  title="Cancel this job"
                  act="Cancel job"
                  leave="Keep job"
                  failed="The job was not cancelled"
                  isHarmful
                  send={cancelJob}
                  input={{ eventId, source, consumer }}
                >
                  {`The job for ${type} of ${subject} will not take effect. If it is already running, its calls to other systems may have happened. This cannot be undone.`}
                </ActionButton>
              </Actions>
            )}
          </Table.Td>
        )}
      </Table.Tr>
    ))}
  </Rows>
);
