import { Card, Group, Table, Text } from '@mantine/core';
import type { TimerResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { cancelTimer, runTimer, timersQuery } from '../../api/operations.js';
import { PageHeader } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { RelativeTime, StatusBadge } from '../../components/values.js';
import type { Badge } from '../../format/words.js';
import { ActionButton, Actions, Loaded, Notice, Rows, SelectField, ServiceFilter, Subject } from './parts.js';
import { counted, isNeverDue, serviceTitle } from './words.js';

/** Scheduled work of the services, the next first. */
export const TimersPage = () => {
  const { filter, choose } = useAddressFilter(['service', 'failing']);
  const cursor = useCursor();
  return (
    <>
      <PageHeader title="Timers" below="Scheduled work of the services, the next first." />
      <Group mb="md">
        <ServiceFilter value={filter.service} onChange={(service) => choose({ service })} />
        <SelectField
          label="State"
          data={[
            { value: '', label: 'All timers' },
            { value: 'true', label: 'Failed' },
          ]}
          value={filter.failing ?? ''}
          onChange={(value) => choose({ failing: value })}
        />
      </Group>
      <Loaded query={useQuery(timersQuery({ ...filter, cursor }))} what="timers">
        {({ data, totals, nextCursor }) => (
          <>
            <Text size="sm" c="dimmed">
              {totals
                .map(({ service, waiting, failing }) => `${serviceTitle(service)}: ${waiting} waiting, ${failing} failed`)
                .join(' · ')}
            </Text>
            {data.some((timer) => timer.protected) && (
              <Text size="sm" c="dimmed">
                Orders and payments depend on the timers of the shop. These cannot be cancelled, or run before their time.
              </Text>
            )}
            {data.length === 0 ? (
              <Notice color="gray" title={filter.failing === 'true' ? 'No timer has failed' : 'No timer is waiting'} />
            ) : (
              <Timers timers={data} />
            )}
            <Pager nextCursor={nextCursor} words={{ back: 'Sooner', forward: 'Later' }} />
          </>
        )}
      </Loaded>
    </>
  );
};

const Timers = ({ timers }: { readonly timers: readonly TimerResponse[] }) => (
  <Card withBorder padding={0}>
    <Rows label="Timers" head={['Timer', 'Consumer', 'Subject', 'Due', 'State', 'Actions']} minWidth={820}>
      {timers.map((timer) => (
        <Table.Tr key={`${timer.consumer ?? timer.service} ${timer.key}`}>
          <Table.Td>
            <strong>{timer.type}</strong>
            {!timer.protected && (
              <Text size="sm" c="dimmed" style={{ overflowWrap: 'anywhere' }}>
                {timer.key}
              </Text>
            )}
            {timer.error !== null && <Text size="sm">{timer.error}</Text>}
          </Table.Td>
          <Table.Td>{serviceTitle(timer.consumer ?? timer.service)}</Table.Td>
          <Table.Td>
            <Subject value={timer.subject} />
          </Table.Td>
          <Table.Td>
            {isNeverDue(timer.due) ? 'Never' : <RelativeTime value={timer.due} />}
            {timer.cron && (
              <Text size="sm" c="dimmed">
                Repeats: {timer.cron.pattern} ({timer.cron.timeZone})
              </Text>
            )}
          </Table.Td>
          <Table.Td>
            <StatusBadge badge={timerBadge(timer, Date.now())} />
          </Table.Td>
          <Table.Td>
            <Actions>
              {(!timer.protected || timer.failures > 0 || isNeverDue(timer.due)) && (
                <ActionButton
                  label="Run now…"
                  title="Run this timer now"
                  act="Run now"
                  failed="The timer was not run"
                  send={runTimer}
                  input={timer}
                >
                  {timer.type} of {timer.subject} fires now, and not again at its time.
                </ActionButton>
              )}
              {!timer.protected && (
                <ActionButton
                  label="Cancel…"
                  title="Cancel this timer"
                  act="Cancel timer"
                  leave="Keep timer"
                  failed="The timer was not cancelled"
                  isHarmful
                  send={cancelTimer}
                  input={timer}
                >
                  {timer.type} of {timer.subject} never fires. This cannot be undone.
                </ActionButton>
              )}
            </Actions>
          </Table.Td>
        </Table.Tr>
      ))}
    </Rows>
  </Card>
);

/** A due timer fires within moments. */
const graceMs = 5_000;

const timerBadge = (timer: TimerResponse, now: number): Badge => {
  if (isNeverDue(timer.due)) return { text: 'Stopped', tone: 'bad' };
  if (timer.failures > 0) return { text: `Failed ${counted(timer.failures, 'time')}`, tone: 'bad' };
  if (timer.error !== null) return { text: 'Failed', tone: 'bad' };
  return Date.parse(timer.due) < now - graceMs ? { text: 'Late', tone: 'waiting' } : { text: 'Waiting', tone: 'neutral' };
};
