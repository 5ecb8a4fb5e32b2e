import '@mantine/core/styles/Accordion.css';
import '@mantine/core/styles/Card.css';
import '@mantine/core/styles/Checkbox.css';
import '@mantine/core/styles/Code.css';
import '@mantine/core/styles/Pill.css';
import '@mantine/core/styles/Progress.css';
import '@mantine/core/styles/ScrollArea.css';
import '@mantine/core/styles/Timeline.css';
import { Box, Group, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { type ComponentType, useEffect, useRef } from 'react';
import { Navigate, Route, Routes, useLocation } from 'react-router';
import { consoleQuery } from '../../api/operations.js';
import { useSession } from '../../api/session.js';
import { useIsNarrow } from '../../components/page.js';
import { ActivityPage } from './activity-page.js';
import { ArchivePage } from './archive-page.js';
import { AuditPage } from './audit-page.js';
import { ConsumersPage } from './consumers-page.js';
import { DeadLetterPage } from './dead-letter-page.js';
import { DeadLettersPage } from './dead-letters-page.js';
import { JobsPage } from './jobs-page.js';
import { JourneyPage } from './journey-page.js';
import { OverviewPage } from './overview-page.js';
import { Notice, SectionTab } from './parts.js';
import { ProjectionsPage } from './projections-page.js';
import { QueuesPage } from './queues-page.js';
import { SagaPage } from './saga-page.js';
import { SagasPage } from './sagas-page.js';
import { SchedulesPage } from './schedules-page.js';
import { TimersPage } from './timers-page.js';

interface OpsPage {
  readonly path: string;
  readonly text: string;
  readonly Page: ComponentType;
  /** Uses the APIs of Ordermill's services. A console for other services does not have them. */
  readonly needsServices?: true;
}

const pages: readonly OpsPage[] = [
  { path: '', text: 'Overview', Page: OverviewPage },
  { path: 'dead-letters', text: 'Dead letters', Page: DeadLettersPage },
  { path: 'activity', text: 'Activity', Page: ActivityPage },
  { path: 'journeys', text: 'Journeys', Page: JourneyPage },
  { path: 'archive', text: 'Archive', Page: ArchivePage, needsServices: true },
  { path: 'queues', text: 'Queues', Page: QueuesPage },
  { path: 'consumers', text: 'Consumers', Page: ConsumersPage },
  { path: 'timers', text: 'Timers', Page: TimersPage },
  { path: 'schedules', text: 'Schedules', Page: SchedulesPage },
  { path: 'sagas', text: 'Sagas', Page: SagasPage },
  { path: 'projections', text: 'Projections', Page: ProjectionsPage },
  { path: 'audit', text: 'Audit log', Page: AuditPage },
];

/** The pages under `/ops`, for admins. */
export const OpsPages = () => {
  const isShop = useSession().mode !== 'none';
  const { data } = useQuery(consoleQuery);
  const shown = pages.filter(({ needsServices }) => isShop || !needsServices);
  return (
    <>
      <Navigation shown={shown} />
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

const Navigation = ({ shown }: { readonly shown: readonly OpsPage[] }) => {
  const isNarrow = useIsNarrow();
  const nav = useRef<HTMLDivElement>(null);
  const current = useLocation().pathname.split('/')[2] ?? '';
  useEffect(() => {
    nav.current?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
  }, [current]);
  return (
    <Group
      component="nav"
      ref={nav}
      aria-label="Pages for operators"
      gap={2}
      wrap={isNarrow ? 'nowrap' : 'wrap'}
      mb="lg"
      style={{ overflowX: 'auto' }}
    >
      {shown.map(({ path, text }) => (
        <SectionTab key={path} section="ops" path={path}>
          {text}
        </SectionTab>
      ))}
    </Group>
  );
};
