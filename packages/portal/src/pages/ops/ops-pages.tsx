import '@mantine/core/styles/Accordion.css';
import '@mantine/core/styles/Card.css';
import '@mantine/core/styles/Checkbox.css';
import '@mantine/core/styles/Code.css';
import '@mantine/core/styles/Pill.css';
import '@mantine/core/styles/Progress.css';
import '@mantine/core/styles/ScrollArea.css';
import '@mantine/core/styles/Timeline.css';
import { Box, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { ComponentType } from 'react';
import { Navigate, Route, Routes } from 'react-router';
import { useBreakableHandlers } from '../../api/demo.js';
import { consoleQuery } from '../../api/operations.js';
import { useSession } from '../../api/session.js';
import { ActivityPage } from './activity-page.js';
import { ArchivePage } from './archive-page.js';
import { AuditPage } from './audit-page.js';
import { ConsumersPage } from './consumers-page.js';
import { DeadLetterPage } from './dead-letter-page.js';
import { DeadLettersPage } from './dead-letters-page.js';
import { FailurePage } from './failure-page.js';
import { JobsPage } from './jobs-page.js';
import { JourneyPage } from './journey-page.js';
import { LostEventsPage } from './lost-events-page.js';
import { Navigation, type Tab } from './navigation.js';
import { OverviewPage } from './overview-page.js';
import { Notice } from './parts.js';
import { ProjectionsPage } from './projections-page.js';
import { QueuesPage } from './queues-page.js';
import { RetriesPage } from './retries-page.js';
import { SagaPage } from './saga-page.js';
import { SagasPage } from './sagas-page.js';
import { SchedulesPage } from './schedules-page.js';
import { TimersPage } from './timers-page.js';

interface OpsPage extends Tab {
  readonly Page: ComponentType;
  /** The page uses routes that a console for other services does not have, or that only the demo has. */
  readonly needs?: 'shop' | 'demo';
}

const pages: readonly OpsPage[] = [
  { path: '', text: 'Overview', Page: OverviewPage },
  { path: 'dead-letters', text: 'Dead letters', Page: DeadLettersPage },
  { path: 'activity', text: 'Activity', Page: ActivityPage },
  { path: 'journeys', text: 'Journeys', group: 'Events', Page: JourneyPage },
  { path: 'archive', text: 'Archive', group: 'Events', Page: ArchivePage, needs: 'shop' },
  { path: 'projections', text: 'Projections', group: 'Events', Page: ProjectionsPage },
  { path: 'queues', text: 'Queues', group: 'Queues and consumers', Page: QueuesPage },
  { path: 'consumers', text: 'Consumers', group: 'Queues and consumers', Page: ConsumersPage },
  { path: 'retries', text: 'Retries', group: 'Queues and consumers', Page: RetriesPage },
  { path: 'lost-events', text: 'Lost events', group: 'Queues and consumers', Page: LostEventsPage },
  { path: 'timers', text: 'Timers', group: 'Timers and sagas', Page: TimersPage },
  { path: 'schedules', text: 'Schedules', group: 'Timers and sagas', Page: SchedulesPage },
  { path: 'sagas', text: 'Sagas', group: 'Timers and sagas', Page: SagasPage },
  { path: 'audit', text: 'Audit log', Page: AuditPage },
  { path: 'failure', text: 'Try a failure', Page: FailurePage, needs: 'demo' },
];

/** The pages under `/ops`, for admins. */
export const OpsPages = () => {
  const isShop = useSession().mode !== 'none';
  const isDemo = Boolean(useBreakableHandlers());
  const { data } = useQuery(consoleQuery);
  const shown = pages.filter(({ needs }) => isShop || !needs);
  return (
    <>
      <Navigation tabs={shown.filter(({ needs }) => isDemo || needs !== 'demo')} />
      {data?.readOnly && (
        <Notice color="yellow" title="Read-only mode" mb="lg">
          You can look at everything here. To change something, use a console that was started without read-only mode.
        </Notice>
      )}
      <Routes>
        {shown.map(({ path, Page }) => (
          <Route key={path} path={path} element={<Page />} />
        ))}
        <Route path="dead-letters/:service/:letter" element={<DeadLetterPage />} />
        <Route path="journeys/:orderId" element={<JourneyPage />} />
        <Route path="consumers/jobs" element={<JobsPage />} />
        <Route path="sagas/details" element={<SagaPage />} />
        <Route path="*" element={<Navigate replace to="/ops" />} />
      </Routes>
    </>
  );
};

/** The whole portal where it is a console without a shop and without sign-in. */
export const OpsConsole = () => (
  <Box maw={1120} mx="auto" p="md">
    <Text component="header" fw={700} mb="sm">
      Ordermill operations
    </Text>
    <main>
      <Routes>
        <Route path="/ops/*" element={<OpsPages />} />
        <Route path="*" element={<Navigate replace to="/ops" />} />
      </Routes>
    </main>
  </Box>
);
