import { Accordion, Button, Checkbox, Group, Stack, Text } from '@mantine/core';
import type { ArchivedEvent } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { consoleQuery, eventsQuery, replaysQuery, startReplay, stopReplay, subjectQuery } from '../../api/operations.js';
import { PageHeader, Panel } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { TextLink } from '../../components/values.js';
import { dateOnly, timeOfDay } from '../../format/dates.js';
import { ActionDialog, Actions, Loaded, Notice, Payload, SearchField, SelectField } from './parts.js';
import { ReplayProgress } from './replays.js';
import { journeyAddress, serviceChoices, subjectName } from './words.js';

const periods = [
  { value: '60', label: 'Last hour' },
  { value: '1440', label: 'Last 24 hours' },
  { value: '10080', label: 'Last 7 days' },
  { value: 'all', label: 'All time' },
];

/** The start of the last minutes, at a full minute. */
const startOf = (period: string): string | undefined =>
  period === 'all' ? undefined : new Date((Math.floor(Date.now() / 60_000) - Number(period)) * 60_000).toISOString();

/** Every event that was published, and replays of them. */
export const ArchivePage = () => {
  const { filter, choose } = useAddressFilter(['subject', 'type', 'period']);
  const { type } = filter;
  const found = useQuery(subjectQuery(filter.subject));
  const subject = found.data;
  const cursor = useCursor();
  const [isOpen, setIsOpen] = useState(false);
  const period = periods.find(({ value }) => value === filter.period)?.value ?? (filter.subject ? 'all' : '60');
  const events = useQuery({
    ...eventsQuery({ subject, type, timeFrom: startOf(period), after: cursor, limit: '20' }),
    enabled: subject !== undefined,
  });
  return (
    <>
      <PageHeader
        title="Archive"
        below="Every event of the system, oldest first."
        actions={
          <Actions>
            <Button onClick={() => setIsOpen(true)}>Replay events…</Button>
          </Actions>
        }
      />
      <Stack>
        <Replays />
        <Group component="search" align="flex-end" gap="sm">
          <SearchField
            label="Subject"
            placeholder="Number or id of an order"
            flex="1 1 16rem"
            value={filter.subject}
            onSearch={(text) => choose({ subject: text })}
          />
          <SearchField label="Type" placeholder="order.created" value={type} onSearch={(text) => choose({ type: text })} />
          <SelectField label="Period" data={periods} value={period} onChange={(value) => choose({ period: value })} />
        </Group>
        <Loaded query={subject === undefined ? { ...found, data: undefined } : events} what="events">
          {({ data, nextAfter }) => (
            <>
              {data.length === 0 ? (
                <Notice color="gray" title="No event matches">
                  Choose a longer period, or check the subject and the type.
                </Notice>
              ) : (
                <Events events={data} />
              )}
              <Pager nextCursor={nextAfter === null ? null : String(nextAfter)} words={{ back: 'Earlier', forward: 'Later' }} />
            </>
          )}
        </Loaded>
      </Stack>
      {isOpen && subject !== undefined && <ReplayDialog subject={subject} type={type} onClose={() => setIsOpen(false)} />}
    </>
  );
};

const Events = ({ events }: { readonly events: readonly ArchivedEvent[] }) => (
  <Accordion variant="contained" multiple keepMounted={false} bg="var(--mantine-color-body)">
    {events.map((event) => (
      <Accordion.Item key={event.position} value={String(event.position)}>
        <Accordion.Control>
          <Group gap="sm">
            <Text fw={600} size="sm" flex="1 1 12rem">
              {event.type}
            </Text>
            <Text size="sm">{subjectName(event.subject)}</Text>
            <Text size="sm" c="dimmed">
              {dateOnly(event.time)} {timeOfDay(event.time)}
            </Text>
          </Group>
        </Accordion.Control>
        <Accordion.Panel>
          <Text size="sm" mb="xs">
            {`Position ${event.position}. `}
            <TextLink to={journeyAddress(event.subject)}>{`Show the journey of ${subjectName(event.subject)}`}</TextLink>
          </Text>
          <Payload label={`Event ${event.position}`}>{JSON.stringify(event, null, 2)}</Payload>
        </Accordion.Panel>
      </Accordion.Item>
    ))}
  </Accordion>
);

const Replays = () => {
  const replays = useQuery(replaysQuery).data?.data ?? [];
  return (
    replays.length > 0 && (
      <Panel title="Last replays">
        <Stack gap="md">
          {replays.map((replay) => (
            <ReplayProgress
              key={replay.id}
              replay={replay}
              to={replay.service}
              detail={replay.subject === null ? '' : ` of ${subjectName(replay.subject)}`}
              onStop={stopReplay}
            />
          ))}
        </Stack>
      </Panel>
    )
  );
};

interface ReplayDialogProps {
  /** Empty for all subjects. */
  readonly subject: string;
  readonly type: string | undefined;
  readonly onClose: () => void;
}

const ReplayDialog = ({ subject, type, onClose }: ReplayDialogProps) => {
  const services = useQuery(consoleQuery).data?.services.filter((name) => name !== 'webhook') ?? [];
  const [service = services[0] ?? '', setService] = useState<string>();
  const [force, setForce] = useState(false);
  const events = type === undefined ? 'all events that it handles' : `all events ${type}`;
  return (
    <ActionDialog
      title="Replay events"
      act="Replay"
      failed="The replay did not start"
      send={startReplay}
      input={{ service, ...(type && { types: [type] }), ...(subject && { subject }), ...(force && { force }) }}
      onClose={onClose}
    >
      <Stack>
        <SelectField label="Send to" data={serviceChoices(services)} value={service} onChange={setService} />
        <Text size="sm">
          {`Sends ${events}${subject === '' ? '' : ` of ${subjectName(subject)}`} to the service again, from the beginning of the archive, whatever period is chosen. It ignores events that it remembers as handled. To send fewer events, filter the archive by type or subject first.`}
        </Text>
        <Checkbox
          label="Also events that its inbox has forgotten (force). They can take effect twice."
          description="Events whose dead letters were discarded are then handled too."
          checked={force}
          onChange={({ currentTarget }) => setForce(currentTarget.checked)}
        />
      </Stack>
    </ActionDialog>
  );
};
