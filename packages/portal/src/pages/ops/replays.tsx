import { Checkbox, Group, Progress, Stack, Text, TextInput } from '@mantine/core';
import type { ConsumerReplay } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import {
  consoleQuery,
  consumerReplaysQuery,
  startConsumerReplay,
  stopConsumerReplay,
  useOpsAction,
} from '../../api/operations.js';
import { Panel } from '../../components/page.js';
import { RelativeTime } from '../../components/values.js';
import { dateAndTime } from '../../format/dates.js';
import { ActionDialog, ActionError, Actions, SelectField, SmallButton } from './parts.js';
import { namedServices, numeral, serviceChoices, serviceTitle } from './words.js';

interface ReplayProgressProps {
  readonly replay: Pick<ConsumerReplay, 'id' | 'status' | 'sent' | 'total' | 'error' | 'actor' | 'createdAt'>;
  /** The service or consumer that gets the events. */
  readonly to: string;
  /** Follows "… events sent". */
  readonly detail: string;
  readonly onStop: (id: string) => Promise<unknown>;
  readonly children?: ReactNode;
}

/** A replay from the archive, or from the log of a service. */
export const ReplayProgress = ({ replay, to, detail, onStop, children }: ReplayProgressProps): ReactNode => {
  const { id, status, sent, total, error, actor, createdAt } = replay;
  const stop = useOpsAction(onStop);
  const isRunning = status === 'running' || status === 'waiting';
  const outcome = { waiting: 'waiting', running: 'running', done: 'finished', cancelled: 'stopped', failed: 'failed' }[status];
  return (
    <Stack gap={6}>
      <Group justify="space-between">
        <Text size="sm">
          <strong>
            {serviceTitle(to)}, {outcome}:
          </strong>{' '}
          {`${numeral(sent)} of ${numeral(total)} events sent${detail}`}
          <Text span c="dimmed" size="sm">
            {' '}
            by {actor} <RelativeTime value={createdAt} />
          </Text>
        </Text>
        {isRunning && (
          <Actions>
            <SmallButton loading={stop.isPending} onClick={() => stop.mutate(id)}>
              Stop
            </SmallButton>
          </Actions>
        )}
      </Group>
      {isRunning && <Progress value={(sent / Math.max(total, 1)) * 100} aria-label={`Replay to ${serviceTitle(to)}`} animated />}
      {error !== null && <Text size="sm">{status === 'failed' ? error : `Paused, and continues by itself: ${error}`}</Text>}
      {isRunning && <ActionError error={stop.error} />}
      {children}
    </Stack>
  );
};

const mostEnded = 5;

/** The replays to one consumer that run, and the last that have ended. */
export const ConsumerReplays = (): ReactNode => {
  const all = useQuery(consumerReplaysQuery).data?.data.toSorted((a, b) => b.createdAt.localeCompare(a.createdAt)) ?? [];
  const replays = all.filter(({ finishedAt }, index) => finishedAt === null || index < mostEnded);
  return (
    replays.length > 0 && (
      <Panel title="Last replays">
        <Stack gap="md">
          {replays.map((replay) => (
            <ReplayProgress
              key={replay.id}
              replay={replay}
              to={replay.to}
              detail={` (${replay.types.join(', ')} of ${replay.service} since ${dateAndTime(replay.since)})`}
              onStop={stopConsumerReplay}
            >
              {replay.status === 'waiting' && replay.error === null && (
                <Text size="sm">{`Waits for an instance of ${replay.service}, or for an earlier replay to this consumer.`}</Text>
              )}
              {replay.deletedUntil !== null && (
                <Text size="sm">{`Retention has deleted events up to ${dateAndTime(replay.deletedUntil)}. They are not sent.`}</Text>
              )}
            </ReplayProgress>
          ))}
        </Stack>
      </Panel>
    )
  );
};

interface ConsumerProps {
  readonly consumer: string;
  readonly patterns: readonly string[];
}

/** Starts a replay to a consumer, after a question. */
export const ReplayButton = (props: ConsumerProps): ReactNode => {
  const [isOpen, setIsOpen] = useState(false);
  return (
    <Actions>
      <SmallButton onClick={() => setIsOpen(true)}>Replay…</SmallButton>
      {isOpen && <ReplayDialog {...props} onClose={() => setIsOpen(false)} />}
    </Actions>
  );
};

/** The value of a field for a local time. */
const localTimeOf = (date: Date): string =>
  new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);

const ReplayDialog = ({ consumer: to, patterns, onClose }: ConsumerProps & { readonly onClose: () => void }): ReactNode => {
  const services = useQuery(consoleQuery).data?.services ?? [];
  const [service = services[0] ?? '', setService] = useState<string>();
  const [typed, setTyped] = useState('');
  const [since, setSince] = useState(() => localTimeOf(new Date(Date.now() - 86_400_000)));
  const [force, setForce] = useState(false);
  const types = typed.split(/[\s,;]+/).filter(Boolean);
  return (
    <ActionDialog
      title={`Replay events to the ${namedServices(to)}`}
      act="Replay"
      failed="The replay did not start"
      send={(time, key) => startConsumerReplay({ service, to, types, since: new Date(time).toISOString(), force }, key)}
      isPossible={types.length > 0 && !Number.isNaN(Date.parse(since))}
      input={since}
      onClose={onClose}
    >
      <Stack gap="sm">
        <Text>Only this consumer gets them. It ignores events that it has handled.</Text>
        <SelectField label="Published by" data={serviceChoices(services)} value={service} onChange={setService} />
        <TextInput
          label="Types"
          required
          description={`Separate them with commas. It receives ${patterns.join(', ')}.`}
          value={typed}
          onChange={({ currentTarget }) => setTyped(currentTarget.value)}
        />
        <TextInput
          label="Since"
          required
          type="datetime-local"
          value={since}
          onChange={({ currentTarget }) => setSince(currentTarget.value)}
        />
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
