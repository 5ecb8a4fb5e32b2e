import { Button, Progress, Stack, Text } from '@mantine/core';
import type { ProjectionResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { cancelRebuild, isRebuilding, projectionsQuery, startRebuild } from '../../api/operations.js';
import { PageHeader, Panel } from '../../components/page.js';
import { RelativeTime, StatusBadge } from '../../components/values.js';
import { type Badge, sentence } from '../../format/words.js';
import { ActionDialog, Actions, Loaded, Notice } from './parts.js';
import { namedServices, numeral } from './words.js';

/** The views of event-sourced services, and their rebuilds. */
export const ProjectionsPage = () => (
  <>
    <PageHeader
      title="Projections"
      below="Views that services read from. Rebuild one when it is wrong or its code has changed."
    />
    <Loaded query={useQuery(projectionsQuery)} what="projections">
      {({ data }) =>
        data.length === 0 ? (
          <Notice color="gray" title="These services have no projections" />
        ) : (
          data.map((projection) => <Projection key={`${projection.service} ${projection.name}`} projection={projection} />)
        )
      }
    </Loaded>
  </>
);

type Rebuild = NonNullable<ProjectionResponse['rebuild']>;

const badges: Readonly<Record<Rebuild['status'], Badge>> = {
  waiting: { text: 'Waiting', tone: 'waiting' },
  building: { text: 'Rebuilding', tone: 'active' },
  following: { text: 'Catching up', tone: 'active' },
  swapping: { text: 'Replacing the view', tone: 'active' },
  done: { text: 'Rebuilt', tone: 'good' },
  failed: { text: 'Rebuild failed', tone: 'bad' },
  cancelling: { text: 'Cancelling', tone: 'waiting' },
  cancelled: { text: 'Cancelled', tone: 'neutral' },
};

const Projection = ({ projection }: { readonly projection: ProjectionResponse }) => {
  const { service, view, rebuild } = projection;
  const [isOpen, setIsOpen] = useState(false);
  const isRunning = isRebuilding(projection);
  return (
    <Panel
      title={sentence(view)}
      aside={
        <Actions>
          {rebuild && <StatusBadge badge={badges[rebuild.status]} />}
          <Button variant="default" onClick={() => setIsOpen(true)} disabled={rebuild?.status === 'cancelling'}>
            {isRunning ? 'Cancel rebuild…' : 'Rebuild…'}
          </Button>
        </Actions>
      }
    >
      <Stack gap="xs">
        <Text size="sm" c="dimmed">
          {`View of the ${namedServices(service)}, `}
          {rebuild ? (
            <>
              last rebuild requested by {rebuild.requestedBy} <RelativeTime value={rebuild.requestedAt} />
            </>
          ) : (
            'never rebuilt'
          )}
        </Text>
        {rebuild && <RebuildProgress view={view} rebuild={rebuild} isRunning={isRunning} />}
      </Stack>
      {isOpen && (
        <ActionDialog
          title={isRunning ? `Cancel the rebuild of ${view}` : `Rebuild ${view}`}
          act={isRunning ? 'Cancel rebuild' : 'Rebuild'}
          leave={isRunning ? 'Keep rebuilding' : 'Cancel'}
          failed={isRunning ? 'The rebuild was not cancelled' : 'The rebuild did not start'}
          isHarmful={isRunning}
          send={isRunning ? cancelRebuild : startRebuild}
          input={projection}
          onClose={() => setIsOpen(false)}
        >
          {isRunning
            ? 'The current view stays as it is.'
            : 'Builds the view again from all events. The current view is used until the new one is complete.'}
        </ActionDialog>
      )}
    </Panel>
  );
};

interface RebuildProgressProps {
  readonly view: string;
  readonly rebuild: Rebuild;
  readonly isRunning: boolean;
}

const RebuildProgress = ({ view, rebuild, isRunning }: RebuildProgressProps) => {
  const { eventsRead, eventsTotal, eventsPerSecond, error } = rebuild;
  return (
    <>
      {isRunning && (
        <Progress
          value={Math.min(99, (eventsRead / Math.max(eventsTotal, 1)) * 100)}
          aria-label={`Rebuild of ${view}`}
          animated
        />
      )}
      <Text size="sm">{`${numeral(eventsRead)} of ${numeral(eventsTotal)} events, ${numeral(eventsPerSecond)} per second`}</Text>
      {error !== null && (
        <Notice color="red" title="Error">
          {error}
        </Notice>
      )}
    </>
  );
};
