import { Button, Checkbox, Group, Progress, Stack, Text } from '@mantine/core';
import type { RedriveJob } from '@ordermill/contracts/internal';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { ApiProblem } from '../../api/request.js';
import {
  discardLetters,
  type Letters,
  opsKey,
  redriveLetters,
  redriveQuery,
  redrivesQuery,
  selectLetters,
  stopRedrive,
  useOpsAction,
} from '../../api/operations.js';
import { Confirm, Dialog } from '../../components/dialog.js';
import { RelativeTime, TextLink } from '../../components/values.js';
import { ActionError, Actions, Loaded, Notice, SmallButton } from './parts.js';
import { counted, numeral } from './words.js';

/** An action that waits for a confirmation. */
export interface LetterAction {
  readonly action: 'redrive' | 'discard';
  readonly letters: Letters;
}

interface LetterButtonsProps {
  readonly letters: Letters;
  /** Which letters, where that is not clear: `all`. */
  readonly which?: string;
  readonly onAsk: (asked: LetterAction) => void;
}

export const LetterButtons = ({ letters, which = '', onAsk }: LetterButtonsProps) => {
  // Without a filter, one click too many would discard every dead letter.
  const isDiscardable = 'ids' in letters || Object.keys(letters.filter).length > 0;
  return (
    <Actions>
      {isDiscardable && (
        <Button variant="default" onClick={() => onAsk({ action: 'discard', letters })}>
          {`Discard ${which}`.trim()}…
        </Button>
      )}
      <Button onClick={() => onAsk({ action: 'redrive', letters })}>{`Redrive ${which}`.trim()}…</Button>
    </Actions>
  );
};

interface LetterActionDialogProps {
  readonly asked: LetterAction;
  readonly onClose: () => void;
}

/** Counts the letters, asks, and shows the result. */
export const LetterActionDialog = ({ asked: { action, letters }, onClose }: LetterActionDialogProps) => {
  const selection = useQuery({
    queryKey: ['selected letters', letters],
    queryFn: () => selectLetters(letters),
    staleTime: Infinity,
    gcTime: 0,
  });
  const [force, setForce] = useState(false);
  const isRedrive = action === 'redrive';
  const act = useOpsAction((chosen: Letters, key) =>
    isRedrive ? redriveLetters(chosen, force, key) : discardLetters(chosen, key),
  );
  const isTooOld = act.error instanceof ApiProblem && act.error.code === 'redrive_window_passed';
  return (
    <Dialog opened title={isRedrive ? 'Redrive dead letters' : 'Discard dead letters'} onClose={onClose}>
      <Loaded query={selection} what="dead letters">
        {({ letters: chosen, count: recent, tooOld }) => {
          const count = isRedrive && !force ? recent : recent + tooOld;
          return act.isSuccess ? (
            <Stack role="status">
              {typeof act.data === 'number' ? (
                <Stack gap="xs">
                  {act.data > 0 && (
                    <Text>{`${counted(act.data, 'dead letter')} ${isRedrive ? 'sent back. A message that fails again comes back to the list.' : 'discarded.'}`}</Text>
                  )}
                  <AlreadyGone count={count - act.data} />
                </Stack>
              ) : (
                <RedriveProgress id={act.data.id} />
              )}
              <Button ml="auto" onClick={onClose} data-autofocus>
                Close
              </Button>
            </Stack>
          ) : (
            <Confirm
              act={`${isRedrive ? 'Redrive' : 'Discard'} ${counted(count, 'dead letter')}`}
              failed={isRedrive ? 'Not all dead letters were sent' : 'Not all dead letters were discarded'}
              isHarmful={!isRedrive}
              isPossible={count > 0}
              action={act}
              onAct={() => act.mutate(chosen)}
              onClose={onClose}
            >
              {isRedrive
                ? 'Their services handle them again. Messages that were handled before are ignored.'
                : 'The messages are deleted and will never be handled, even in a replay, unless that replay is forced.'}
              {isRedrive && (tooOld > 0 || isTooOld) && (
                <Checkbox
                  mt="md"
                  checked={force}
                  onChange={({ currentTarget }) => setForce(currentTarget.checked)}
                  label={
                    tooOld > 0
                      ? `Also send ${counted(tooOld, 'dead letter')} older than the redrive window`
                      : 'Also send old dead letters'
                  }
                  description="Services may have deleted the record that they handled these messages. Then they handle them twice."
                />
              )}
            </Confirm>
          );
        }}
      </Loaded>
    </Dialog>
  );
};

const AlreadyGone = ({ count }: { readonly count: number }) =>
  count > 0 && (
    <Text inherit>
      {counted(count, 'dead letter')} had already been redriven or discarded. The <TextLink to="/ops/audit">audit log</TextLink>{' '}
      shows by whom.
    </Text>
  );

const shownMs = 3_600_000;

/** Jobs that run, and the last one if it ended less than an hour ago. */
export const RedriveJobs = () => {
  const { data } = useQuery(redrivesQuery);
  const jobs = data?.data.filter(
    ({ finishedAt }, index) => finishedAt === null || (index === 0 && Date.parse(finishedAt) > Date.now() - shownMs),
  );
  return jobs?.map(({ id }) => <RedriveProgress key={id} id={id} />);
};

const RedriveProgress = ({ id }: { readonly id: string }) => {
  const { data: job } = useQuery(redriveQuery(id));
  const stop = useOpsAction(stopRedrive);
  const client = useQueryClient();
  const { failedAgain: newLetters = 0 } = job ?? {};
  useEffect(() => {
    if (newLetters > 0) void client.invalidateQueries({ queryKey: opsKey });
  }, [client, newLetters]);
  if (!job) return null;
  const { status, total, sent, failedAgain, tooOld, error, actor, startedAt } = job;
  const isRunning = status === 'running';
  return (
    <Notice color={colorOf(job)} title={titleOf(job)}>
      <Stack gap="xs">
        {isRunning && <Progress value={(sent / Math.max(total, 1)) * 100} aria-label="Dead letters sent" animated />}
        {error !== null && <Text size="sm">{error}</Text>}
        {tooOld > 0 && <Text size="sm">{`${counted(tooOld, 'dead letter')} older than the redrive window stay here.`}</Text>}
        {status === 'done' && <AlreadyGone count={total - sent} />}
        {status === 'done' && sent > 0 && failedAgain === 0 && <Text size="sm">No message has failed again so far.</Text>}
        {!isRunning && failedAgain > 0 && (
          <Text size="sm">The cause was not fixed, so the messages that failed again became new dead letters.</Text>
        )}
        <Group justify="space-between">
          <Text size="sm">
            Started by {actor} <RelativeTime value={startedAt} />
          </Text>
          {isRunning && (
            <SmallButton loading={stop.isPending} onClick={() => stop.mutate(id)}>
              Stop
            </SmallButton>
          )}
        </Group>
        {isRunning && <ActionError error={stop.error} />}
      </Stack>
    </Notice>
  );
};

const colorOf = ({ status, total, sent, failedAgain }: RedriveJob) => {
  if (status === 'failed') return 'red';
  if (status === 'running') return 'blue';
  return failedAgain > 0 || sent < total || status === 'stopped' ? 'yellow' : 'green';
};

const titleOf = ({ status, total, sent, failedAgain }: RedriveJob): string => {
  const result = `${numeral(sent)} sent, ${numeral(failedAgain)} failed again`;
  if (status === 'running') return `Redriving ${counted(total, 'dead letter')}: ${result}`;
  if (status === 'stopped') return `Redrive stopped: ${result}, ${numeral(total - sent)} not sent`;
  return status === 'failed' ? `Redrive failed: ${result}` : result;
};
