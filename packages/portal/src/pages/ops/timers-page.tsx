import { Card, Group, Table, Text } from '@mantine/core';
import type { TimerResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { cancelTimer, runTimer, timersQuery } from '../../api/operations.js';
import { PageHeader } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { RelativeTime, StatusBadge } from '../../components/values.js';
import type { Badge } from '../../format/words.js';
import { ActionDialog, Actions, Loaded, Notice, Rows, SelectField, ServiceFilter, SmallButton, Subject } from './parts.js';
import { counted, isNeverDue, serviceTitle } from './words.js';

interface Choice {
  readonly timer: TimerResponse;
  readonly act: keyof typeof dialogs;
}

/** Scheduled work of the services, the next first. */
export const TimersPage = () => {
  const { filter, choose } = useAddressFilter(['service', 'failing']);
  const cursor = useCursor();
  const [choice, setChoice] = useState<Choice>();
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
              <Timers timers={data} onChoose={setChoice} />
            )}
            <Pager nextCursor={nextCursor} words={{ back: 'Sooner', forward: 'Later' }} />
          </>
        )}
      </Loaded>
      {choice && <TimerDialog {...choice} onClose={() => setChoice(undefined)} />}
    </>
  );
};

interface TimersProps {
  readonly timers: readonly TimerResponse[];
  readonly onChoose: (choice: Choice) => void;
}

const Timers = ({ timers, onChoose }: TimersProps) => (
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
                <SmallButton onClick={() => onChoose({ timer, act: 'run' })}>Run now…</SmallButton>
              )}
              {!timer.protected && <SmallButton onClick={() => onChoose({ timer, act: 'cancel' })}>Cancel…</SmallButton>}
            </Actions>
          </Table.Td>
        </Table.Tr>
      ))}
    </Rows>
  </Card>
);

const dialogs = {
  run: { send: runTimer, title: 'Run this timer now', act: 'Run now', failed: 'The timer was not run' },
  cancel: {
    send: cancelTimer,
    title: 'Cancel this timer',
    act: 'Cancel timer',
    leave: 'Keep timer',
    failed: 'The timer was not cancelled',
  },
};

const TimerDialog = ({ timer, act, onClose }: Choice & { readonly onClose: () => void }): ReactNode => (
  <ActionDialog {...dialogs[act]} isHarmful={act === 'cancel'} input={timer} onClose={onClose}>
    {`${timer.type} of ${timer.subject} ${act === 'run' ? 'fires now, and not again at its time' : 'never fires. This cannot be undone'}.`}
  </ActionDialog>
);

/** A due timer fires within moments. */
const graceMs = 5_000;

const timerBadge = (timer: TimerResponse, now: number): Badge => {
  if (isNeverDue(timer.due)) return { text: 'Stopped', tone: 'bad' };
  if (timer.failures > 0) return { text: `Failed ${counted(timer.failures, 'time')}`, tone: 'bad' };
  if (timer.error !== null) return { text: 'Failed', tone: 'bad' };
  return Date.parse(timer.due) < now - graceMs ? { text: 'Late', tone: 'waiting' } : { text: 'Waiting', tone: 'neutral' };
};
