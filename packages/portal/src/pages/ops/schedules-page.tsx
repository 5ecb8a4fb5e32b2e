import { Card, Table, Text } from '@mantine/core';
import type { ScheduleResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { runSchedule, schedulesQuery } from '../../api/operations.js';
import { PageHeader } from '../../components/page.js';
import { RelativeTime, StatusBadge } from '../../components/values.js';
import type { Badge } from '../../format/words.js';
import { ActionButton, Actions, Loaded, Notice, Rows } from './parts.js';
import { serviceTitle } from './words.js';

/** The cron schedules of all services. */
export const SchedulesPage = (): ReactNode => (
  <>
    <PageHeader title="Schedules" below="Work that repeats at planned times." />
    <Loaded query={useQuery(schedulesQuery)} what="schedules">
      {({ data }) =>
        data.length === 0 ? (
          <Notice color="gray" title="No service has a schedule">
            A service declares one with eventing.cron().
          </Notice>
        ) : (
          <Schedules schedules={data} />
        )
      }
    </Loaded>
  </>
);

const Schedules = ({ schedules }: { readonly schedules: readonly ScheduleResponse[] }): ReactNode => (
  <Card withBorder padding={0}>
    <Rows label="Schedules" head={['Schedule', 'Consumer', 'Pattern', 'Last run', 'Next run', 'State', 'Action']}>
      {schedules.map((schedule) => {
        const { consumer, name, pattern, timeZone, lastRunAt, nextRunAt, dormant, error } = schedule;
        return (
          <Table.Tr key={`${consumer} ${name}`}>
            <Table.Th scope="row" maw="20rem">
              {name}
              {error !== null && (
                <Text size="sm" lineClamp={3} title={error}>
                  {error}
                </Text>
              )}
            </Table.Th>
            <Table.Td>{serviceTitle(consumer)}</Table.Td>
            <Table.Td>
              <code>{pattern}</code>
              <Text size="sm" c="dimmed">
                {timeZone}
              </Text>
            </Table.Td>
            <Table.Td>{lastRunAt === null ? 'Never' : <RelativeTime value={lastRunAt} />}</Table.Td>
            <Table.Td>{nextRunAt === null || dormant ? '–' : <RelativeTime value={nextRunAt} />}</Table.Td>
            <Table.Td>
              <StatusBadge badge={badgeOf(schedule)} />
              {dormant && (
                <Text size="sm" c="dimmed" mt={4}>
                  No running instance declares it.
                </Text>
              )}
            </Table.Td>
            <Table.Td>
              {!dormant && (
                <Actions>
                  <ActionButton
                    label="Run now…"
                    title={`Run ${name} now`}
                    act="Run now"
                    failed="The schedule was not run"
                    send={runSchedule}
                    input={schedule}
                  >
                    It runs once more, and its planned runs stay.
                    {schedule.paused && ' The run waits until its consumer is resumed.'}
                  </ActionButton>
                </Actions>
              )}
            </Table.Td>
          </Table.Tr>
        );
      })}
    </Rows>
  </Card>
);

const badgeOf = ({ dormant, running, paused, error }: ScheduleResponse): Badge => {
  if (dormant) return { text: 'Dormant', tone: 'neutral' };
  if (running) return { text: 'Running', tone: 'active' };
  if (paused) return { text: 'Paused', tone: 'waiting' };
  return error === null ? { text: 'Waiting', tone: 'good' } : { text: 'Failed', tone: 'bad' };
};
