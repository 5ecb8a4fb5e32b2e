import { Stack, Table, Text } from '@mantine/core';
import type { LostEvent, LostEventList } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { lostEventsQuery, settleLoss } from '../../api/operations.js';
import { PageHeader, Panel } from '../../components/page.js';
import { dateAndTime } from '../../format/dates.js';
import { ActionButton, Actions, Loaded, Notice, Rows, Subject } from './parts.js';
import { counted, namedServices } from './words.js';

export const LostEventsPage = (): ReactNode => (
  <>
    <PageHeader title="Lost events" below="Events that were published, but never reached a consumer." />
    <Loaded query={useQuery(lostEventsQuery)} what="lost events" showsUnknown>
      {({ data, totals, logsBehind, unavailable }) => (
        <Stack>
          {totals.length + logsBehind.length + unavailable.length === 0 && (
            <Notice color="green" title="No lost events">
              A loss appears here about three minutes after its consumer has caught up.
            </Notice>
          )}
          {[...new Set(logsBehind.map(({ publisher }) => publisher))].map((publisher) => (
            <LogBehind key={publisher} publisher={publisher} />
          ))}
          {totals.map((total) => (
            <Loss key={`${total.consumer} ${total.publisher}`} total={total} events={data} />
          ))}
        </Stack>
      )}
    </Loaded>
  </>
);

/** The part of the dialog that is the same for every loss that an operator accepts. */
const accepting = { act: 'Accept', failed: 'The loss was not accepted', isHarmful: true, send: settleLoss };

const LogBehind = ({ publisher }: { readonly publisher: string }): ReactNode => (
  <Panel title={`The database of the ${namedServices(publisher)} lacks events`}>
    <Text size="sm">
      Other services have handled events that are not in its log, so the database is new or went back in time. Check its
      DATABASE_URL, or restore a newer backup.
    </Text>
    <Actions>
      <ActionButton
        {...accepting}
        label="Accept…"
        button={{ size: 'sm' }}
        title="Accept the missing data"
        input={{ action: 'accept', publisher, problem: 'log_behind' }}
      >
        The problem is no longer reported. Other services keep what they did because of the missing events.
      </ActionButton>
    </Actions>
  </Panel>
);

interface LossProps {
  readonly total: LostEventList['totals'][number];
  /** Those of all consumers. */
  readonly events: readonly LostEvent[];
}

const Loss = ({ total: { consumer, publisher, count }, events }: LossProps): ReactNode => {
  const own = events.filter((event) => event.consumer === consumer && event.publisher === publisher);
  const all = counted(count, 'event');
  const title = `The ${namedServices(consumer)} lacks ${all} from the ${namedServices(publisher)}`;
  const accept = (what: string, eventId?: string) => ({
    ...accepting,
    input: { action: 'accept', consumer, publisher, problem: 'events_lost', eventId } as const,
    title: `Accept the loss of ${what}`,
    children: 'An accepted event is never handled, and whatever waits for it, such as a refund, does not happen.',
  });
  return (
    <Panel title={title}>
      <Actions>
        <ActionButton
          label="Resend all…"
          button={{ size: 'sm', variant: 'filled' }}
          title={`Resend ${all}`}
          act="Resend"
          failed="The events were not resent"
          send={settleLoss}
          input={{ action: 'resend', consumer, publisher }}
        >
          {`Only the ${namedServices(consumer)} gets them, after newer events that it has already handled. No event takes effect twice.`}
        </ActionButton>
        <ActionButton label="Accept all…" button={{ size: 'sm' }} {...accept(all)} />
      </Actions>
      <Rows label={title} head={['Event', 'Subject', 'Published', 'State', 'Action']}>
        {own.map(({ eventId, type, subject, time, status }) => (
          <Table.Tr key={`${eventId} ${time}`}>
            <Table.Td maw="28rem">
              <strong>{type}</strong> {eventId}
            </Table.Td>
            <Table.Td>
              <Subject value={subject} />
            </Table.Td>
            <Table.Td>{dateAndTime(time)}</Table.Td>
            <Table.Td>{status === 'lost' ? 'Lost' : 'Being resent'}</Table.Td>
            <Table.Td>
              <Actions>
                <ActionButton label="Accept…" {...accept(type, eventId)} />
              </Actions>
            </Table.Td>
          </Table.Tr>
        ))}
      </Rows>
      {own.length < count && <Text size="sm">Not shown: {counted(count - own.length, 'event')}.</Text>}
    </Panel>
  );
};
