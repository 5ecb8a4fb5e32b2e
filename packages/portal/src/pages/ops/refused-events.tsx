import { Table, Text } from '@mantine/core';
import type { RefusedEventResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { discardRefusedEvent, mostHeld, refusedEventsQuery } from '../../api/operations.js';
import { Panel } from '../../components/page.js';
import { ActionDialog, Actions, Rows, SmallButton, Subject } from './parts.js';
import { counted, serviceTitle } from './words.js';

/** Shown only while RabbitMQ refuses an event. */
export const RefusedEvents = (): ReactNode => {
  const events = useQuery(refusedEventsQuery).data?.data ?? [];
  const [chosen, setChosen] = useState<RefusedEventResponse>();
  if (events.length === 0 && !chosen) return null;
  return (
    <Panel title="Refused events">
      <Text size="sm">
        RabbitMQ does not accept these events. Their services try again, and later events of their subjects wait.
        {events.length === mostHeld && ` These are the first ${mostHeld}.`}
      </Text>
      <Rows label="Refused events" head={['Event', 'Service', 'Subject', 'Holds back', 'Action']}>
        {events.map((event) => (
          <Table.Tr key={`${event.service} ${event.eventId}`}>
            <Table.Td maw="28rem">
              <strong>{event.type}</strong> {event.eventId}
              <Text size="sm">{event.error}</Text>
            </Table.Td>
            <Table.Td>{serviceTitle(event.service)}</Table.Td>
            <Table.Td>
              <Subject value={event.subject} />
            </Table.Td>
            <Table.Td>{counted(event.waiting, 'event')}</Table.Td>
            <Table.Td>
              <Actions>
                <SmallButton onClick={() => setChosen(event)}>Discard…</SmallButton>
              </Actions>
            </Table.Td>
          </Table.Tr>
        ))}
      </Rows>
      {chosen && (
        <ActionDialog
          title="Discard this event"
          act="Discard"
          failed="The event was not discarded"
          isHarmful
          send={discardRefusedEvent}
          input={chosen}
          onClose={() => setChosen(undefined)}
        >
          {`${chosen.type} of ${chosen.subject} is not tried again. Later events of the subject are published without it, and whatever waits for it, such as an order, stays stuck.`}
        </ActionDialog>
      )}
    </Panel>
  );
};
