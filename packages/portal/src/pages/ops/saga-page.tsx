import { Anchor, Stack, Table, Text, TextInput, Timeline } from '@mantine/core';
import type { SagaResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { Link, useSearchParams } from 'react-router';
import { failSaga, sagaQuery } from '../../api/operations.js';
import { isNotFound, withQuery } from '../../api/request.js';
import { PageHeader, Panel } from '../../components/page.js';
import { RelativeTime, StatusBadge, TextLink } from '../../components/values.js';
import { dateAndTime } from '../../format/dates.js';
import type { Tone } from '../../format/words.js';
import { ActionButton, Actions, Fact, Loaded, Notice, Payload } from './parts.js';
import { counted, journeyAddress, serviceTitle } from './words.js';

/** A subject can be any text, so it is not a part of the path. */
export const sagaAddress = (saga: string, subject: string): string => withQuery('/ops/sagas/details', { saga, subject });

/** The steps that every saga has. */
const tones = new Map<string, Tone>([
  ['not started', 'neutral'],
  ['done', 'good'],
  ['failed', 'bad'],
]);

export const isRunning = ({ step }: { readonly step: string }): boolean => !tones.has(step);

export const StepBadge = ({ step }: { readonly step: string }): ReactNode => (
  <StatusBadge badge={{ text: step, tone: tones.get(step) ?? 'active' }} />
);

/** One saga: its steps, state, waiting events and deadline. */
export const SagaPage = (): ReactNode => {
  const [parameters] = useSearchParams();
  const [consumer, subject] = [parameters.get('saga') ?? '', parameters.get('subject') ?? ''];
  const query = useQuery(sagaQuery(consumer, subject));
  const saga = isNotFound(query.error) ? undefined : query.data;
  return (
    <>
      <PageHeader
        title={subject || 'Saga'}
        above={
          <Anchor component={Link} to={withQuery('/ops/sagas', { saga: consumer })} size="sm">
            ← Sagas
          </Anchor>
        }
        aside={saga && <StepBadge step={saga.step} />}
        below={serviceTitle(consumer)}
        actions={saga && isRunning(saga) && !saga.isFailRequested && <FailButton saga={saga} />}
      />
      {isNotFound(query.error) ? (
        <Notice color="gray" title="There is no such saga">
          {query.error.message}
        </Notice>
      ) : (
        <Loaded query={query} what="details">
          {(data) => <Details saga={data} />}
        </Loaded>
      )}
    </>
  );
};

const Details = ({ saga }: { readonly saga: SagaResponse }): ReactNode => {
  const { subject, startedAt, deadline, reason, state, history, waiting, undo, ignored, isFailRequested } = saga;
  return (
    <Stack style={{ overflowWrap: 'anywhere' }}>
      {isFailRequested && isRunning(saga) && (
        <Notice color="yellow" role="status" title="This saga is about to fail">
          The request waits for its service. If this stays, check that the service runs and that the saga is not paused.
        </Notice>
      )}
      <Panel title="Details">
        <Table withRowBorders={false} verticalSpacing={4}>
          <Table.Tbody>
            {reason !== null && <Fact name="Reason">{reason}</Fact>}
            <Fact name="Started">{startedAt === null ? 'Not yet' : <RelativeTime value={startedAt} />}</Fact>
            <Fact name="Deadline">{deadline === null ? 'None' : <RelativeTime value={deadline} />}</Fact>
            {isRunning(saga) && <Fact name="If it fails">Publishes {undo.join(', ') || 'nothing'}</Fact>}
            {ignored > 0 && <Fact name="Ignored">{counted(ignored, 'event')} that no handler has taken</Fact>}
            <Fact name="Events">
              <TextLink to={journeyAddress(subject)}>Journey of this subject</TextLink>
            </Fact>
          </Table.Tbody>
        </Table>
      </Panel>
      {history.length > 0 && (
        <Panel title="Steps">
          <Timeline active={history.length} bulletSize={14} lineWidth={2}>
            {history.map(({ step, at, type, eventId }) => (
              <Timeline.Item key={`${eventId} ${step}`} title={step}>
                <Text size="sm" c="dimmed">
                  {dateAndTime(at)}, after {type}
                </Text>
              </Timeline.Item>
            ))}
          </Timeline>
        </Panel>
      )}
      <Panel title="Waiting events">
        <Text size="sm" c="dimmed">
          {waiting.length === 0 ? 'None.' : 'These came too early. The saga gets them again after each change of step.'}
        </Text>
        {waiting.map(({ eventId, type, storedAt, hasFailed }) => (
          <Text key={eventId} size="sm" mt="xs">
            <strong>{type}</strong> came <RelativeTime value={storedAt} />.{' '}
            {hasFailed && (
              <>
                Its handler has failed. It waits for a retry, or is a <TextLink to="/ops/dead-letters">dead letter</TextLink>.
              </>
            )}
          </Text>
        ))}
      </Panel>
      <Panel title="State">
        <Payload label="State">{JSON.stringify(state, null, 2)}</Payload>
      </Panel>
    </Stack>
  );
};

const FailButton = ({ saga: { consumer, subject, undo } }: { readonly saga: SagaResponse }): ReactNode => {
  const [reason, setReason] = useState('');
  return (
    <Actions>
      <ActionButton
        label="Fail…"
        button={{ size: 'sm' }}
        title="Fail this saga"
        act="Fail saga"
        failed="The saga was not failed"
        isHarmful
        send={failSaga}
        input={{ consumer, subject, reason: reason.trim() }}
      >
        <Text mb="sm" style={{ overflowWrap: 'anywhere' }}>
          The saga of {subject} ends, and publishes {undo.join(', ') || 'nothing'}. This cannot be undone.
        </Text>
        <TextInput
          label="Reason (optional)"
          description="The service can read it, and may show it to its users."
          maxLength={500}
          value={reason}
          onChange={({ currentTarget }) => setReason(currentTarget.value)}
        />
      </ActionButton>
    </Actions>
  );
};
