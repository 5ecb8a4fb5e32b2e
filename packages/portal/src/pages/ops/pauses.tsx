import { Stack, Text } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import { pauseConsumer, resumeConsumer } from '../../api/operations.js';
import { RelativeTime, StatusBadge } from '../../components/values.js';
import { ActionDialog, Actions, SelectField, SmallButton } from './parts.js';
import { namedServices } from './words.js';

export const PauseState = ({ until }: { readonly until: string | undefined }): ReactNode => (
  <>
    <StatusBadge badge={{ text: 'Paused', tone: 'waiting' }} />
    {until !== undefined && (
      <Text size="sm" mt={4}>
        Ends <RelativeTime value={until} />
      </Text>
    )}
  </>
);

/** Pauses or resumes a consumer, after a question. */
export const PauseButton = ({ consumer, paused }: { readonly consumer: string; readonly paused: boolean }): ReactNode => {
  // The state can change while the dialog is open.
  const [opened, setOpened] = useState<'pause' | 'resume'>();
  const onClose = (): void => setOpened(undefined);
  return (
    <Actions>
      <SmallButton onClick={() => setOpened(paused ? 'resume' : 'pause')}>{paused ? 'Resume…' : 'Pause…'}</SmallButton>
      {opened === 'pause' && <PauseDialog consumer={consumer} onClose={onClose} />}
      {opened === 'resume' && (
        <ActionDialog
          title={`Resume the ${namedServices(consumer)}`}
          act="Resume"
          failed="The consumer was not resumed"
          send={resumeConsumer}
          input={consumer}
          onClose={onClose}
        >
          It handles the events and timers that have waited.
        </ActionDialog>
      )}
    </Actions>
  );
};

const lengths = [
  { value: '', label: 'Until it is resumed' },
  { value: '5', label: 'For 5 minutes' },
  { value: '30', label: 'For 30 minutes' },
  { value: '120', label: 'For 2 hours' },
  { value: '1440', label: 'For 1 day' },
];

const PauseDialog = ({ consumer, onClose }: { readonly consumer: string; readonly onClose: () => void }): ReactNode => {
  const [minutes, setMinutes] = useState('');
  return (
    <ActionDialog
      title={`Pause the ${namedServices(consumer)}`}
      act="Pause"
      failed="The consumer was not paused"
      send={pauseConsumer}
      input={{ consumer, ...(minutes !== '' && { forMs: Number(minutes) * 60_000 }) }}
      onClose={onClose}
    >
      <Stack gap="sm">
        <Text>Its events, timers and schedules wait, in all instances and over restarts. Running handlers finish.</Text>
        <SelectField label="How long" data={lengths} value={minutes} onChange={setMinutes} />
      </Stack>
    </ActionDialog>
  );
};
