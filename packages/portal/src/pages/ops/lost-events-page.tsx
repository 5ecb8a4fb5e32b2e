import { Button, Stack, Table, Text } from '@mantine/core';
import type { LostEvent, LostEventList } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { lostEventsQuery, settleLoss } from '../../api/operations.js';
import { PageHeader, Panel } from '../../components/page.js';
import { dateAndTime } from '../../format/dates.js';
import { ActionDialog, Actions, Loaded, Notice, Rows, SmallButton, Subject } from './parts.js';
import { counted, namedServices } from './words.js';

/** An action that waits for the operator's confirmation. */
interface Choice {
  readonly request: Parameters<typeof settleLoss>[0];
  readonly title: string;
  readonly effect: string;
}

interface Choosing {
  readonly onChoose: (choice: Choice) => void;
}

export const LostEventsPage = (): ReactNode => {
  const [choice, setChoice] = useState<Choice>();
  return (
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
              <LogBehind key={publisher} publisher={publisher} onChoose={setChoice} />
            ))}
            {totals.map((total) => (
              <Loss key={`${total.consumer} ${total.publisher}`} total={total} events={data} onChoose={setChoice} />
            ))}
          </Stack>
        )}
      </Loaded>
      {choice && <ChoiceDialog choice={choice} onClose={() => setChoice(undefined)} />}
    </>
  );
};

const LogBehind = ({ publisher, onChoose }: Choosing & { readonly publisher: string }): ReactNode => {
  const accept: Choice = {
    request: { action: 'accept', publisher, problem: 'log_behind' },
    title: 'Accept the missing data',
    effect: 'The problem is no longer reported. Other services keep what they did because of the missing events.',
  };
  return (
    <Panel title={`The database of the ${namedServices(publisher)} lacks events`}>
      <Text size="sm">
        Other services have handled events that are not in its log, so the database is new or went back in time. Check its
        DATABASE_URL, or restore a newer backup.
      </Text>
      <Actions>
        <Button variant="default" onClick={() => onChoose(accept)}>
          Accept…
        </Button>
      </Actions>
    </Panel>
  );
};

interface LossProps extends Choosing {
  readonly total: LostEventList['totals'][number];
  /** Those of all consumers. */
  readonly events: readonly LostEvent[];
}

const Loss = ({ total: { consumer, publisher, count }, events, onChoose }: LossProps): ReactNode => {
  const own = events.filter((event) => event.consumer === consumer && event.publisher === publisher);
  const all = counted(count, 'event');
  const title = `The ${namedServices(consumer)} lacks ${all} from the ${namedServices(publisher)}`;
  const resend: Choice = {
    request: { action: 'resend', consumer, publisher },
    title: `Resend ${all}`,
    effect: `Only the ${namedServices(consumer)} gets them, after newer events that it has already handled. No event takes effect twice.`,
  };
  const accept = (what: string, eventId?: string): Choice => ({
    request: { action: 'accept', consumer, publisher, problem: 'events_lost', eventId },
    title: `Accept the loss of ${what}`,
    effect: 'An accepted event is never handled, and whatever waits for it, such as a refund, does not happen.',
  });
  return (
    <Panel title={title}>
      <Actions>
        <Button onClick={() => onChoose(resend)}>Resend all…</Button>
        <Button variant="default" onClick={() => onChoose(accept(all))}>
          Accept all…
        </Button>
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
                <SmallButton onClick={() => onChoose(accept(type, eventId))}>Accept…</SmallButton>
              </Actions>
            </Table.Td>
          </Table.Tr>
        ))}
      </Rows>
      {own.length < count && <Text size="sm">Not shown: {counted(count - own.length, 'event')}.</Text>}
    </Panel>
  );
};

const ChoiceDialog = ({ choice, onClose }: { readonly choice: Choice; readonly onClose: () => void }): ReactNode => {
  const isResend = choice.request.action === 'resend';
  return (
    <ActionDialog
      title={choice.title}
      act={isResend ? 'Resend' : 'Accept'}
      failed={isResend ? 'The events were not resent' : 'The loss was not accepted'}
      isHarmful={!isResend}
      send={settleLoss}
      input={choice.request}
      onClose={onClose}
    >
      {choice.effect}
    </ActionDialog>
  );
};
