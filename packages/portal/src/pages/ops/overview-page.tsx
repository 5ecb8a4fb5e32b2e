import { Anchor, Button, Group, Progress, Stack, Table, Text } from '@mantine/core';
import type { CrashTest, ServiceStatus } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { crashTestQuery, startCrashTest, statusQuery, useOpsAction } from '../../api/operations.js';
import { useSession } from '../../api/session.js';
import { PageHeader, Panel } from '../../components/page.js';
import { StatusBadge, TextLink } from '../../components/values.js';
import { type Badge, sentence } from '../../format/words.js';
import { describeProblems, describeShopWork, type Problem } from './problems.js';
import { ActionError, Loaded, Notice, Rows } from './parts.js';
import { duration, numeral, serviceTitle } from './words.js';

/** The state of each service, and then what needs attention. */
export const OverviewPage = () => {
  const status = useQuery(statusQuery);
  const isShop = useSession().mode !== 'none';
  const problems = describeProblems(status.data?.problems ?? [], isShop, status.data?.outages);
  const shopWork = describeShopWork(status.data?.problems ?? [], isShop);
  return (
    <>
      <PageHeader title="Operations" below="The state of the system now. It is read again every few seconds." />
      <Stack gap="lg">
        <Panel title="Services">
          <Loaded query={status} what="services">
            {({ services }) => <Services services={services} />}
          </Loaded>
        </Panel>
        <Stack gap="sm" component="section" aria-label="What needs attention">
          {problems.map((problem, index) => (
            <ProblemNotice key={`${index} ${problem.title}`} problem={problem} />
          ))}
          {problems.length === 0 && status.isSuccess && (
            <Notice color="green" title={shopWork === undefined ? 'Nothing needs attention' : 'Nothing needs an operator'}>
              All services run, events are published on time, and there are no dead letters.
            </Notice>
          )}
          {shopWork !== undefined && (
            <Text size="sm">
              {shopWork} <TextLink to="/shop">Open Today</TextLink>
            </Text>
          )}
        </Stack>
        <CrashTestSection />
      </Stack>
    </>
  );
};

const ProblemNotice = ({ problem: { isUrgent, title, text, to, act } }: { readonly problem: Problem }) => (
  <Notice color={isUrgent ? 'red' : 'yellow'} title={title}>
    <Group justify="space-between" gap="sm">
      <Text size="sm" flex="1 1 20rem" style={{ overflowWrap: 'anywhere' }}>
        {text}
      </Text>
      {to !== undefined && (
        <Button component={Link} to={to} size="compact-sm" variant="default">
          {act}
        </Button>
      )}
    </Group>
  </Notice>
);

const counts = ['Dead letters', 'Events to publish', 'Messages waiting', 'Retries waiting', 'Timers'];

const Services = ({ services }: { readonly services: readonly ServiceStatus[] }) => (
  <Rows label="Services" head={['Service', 'State', ...counts]} numeric={counts} minWidth={640} highlightOnHover>
    {services.map((status) => (
      <ServiceRow key={status.service} status={status} />
    ))}
  </Rows>
);

const tones: Partial<Record<ServiceStatus['state'], Badge['tone']>> = {
  running: 'good',
  paused: 'waiting',
  'not checked': 'waiting',
};

const ServiceRow = ({ status }: { readonly status: ServiceStatus }) => {
  const { service, state, deadLetters, unpublished, lagSeconds, queued, retrying, timers, incomplete } = status;
  const textOf = (count: number | null): string => (count === null && incomplete ? 'Unknown' : numeral(count ?? 0));
  return (
    <Table.Tr>
      <Table.Th scope="row">{serviceTitle(service)}</Table.Th>
      <Table.Td>
        <StatusBadge badge={{ text: sentence(state), tone: tones[state] ?? 'bad' }} />
      </Table.Td>
      <Table.Td ta="right">
        {deadLetters ? (
          <Anchor component={Link} to={`/ops/dead-letters?consumer=${service}`} size="sm" fw={600}>
            {numeral(deadLetters)}
          </Anchor>
        ) : (
          textOf(deadLetters)
        )}
      </Table.Td>
      <Table.Td ta="right">
        {unpublished === null ? '–' : numeral(unpublished)}
        {lagSeconds !== null && lagSeconds >= 1 && ` (${duration(lagSeconds * 1_000)} late)`}
      </Table.Td>
      <Table.Td ta="right">{textOf(queued)}</Table.Td>
      <Table.Td ta="right">{textOf(retrying)}</Table.Td>
      <Table.Td ta="right">{timers === null ? '–' : numeral(timers)}</Table.Td>
    </Table.Tr>
  );
};

/** Shown in development only. */
const CrashTestSection = () => {
  const { data: test } = useQuery(crashTestQuery);
  const start = useOpsAction(startCrashTest);
  if (!test || test.status === 'not offered') return null;
  const isRunning = test.status === 'running' || start.isPending;
  return (
    <Panel
      title="Crash test"
      aside={
        <Button color="red" loading={isRunning} onClick={() => start.mutate({})}>
          Crash
        </Button>
      }
    >
      <Text size="sm" c="dimmed" maw="44rem">
        Starts a copy of the system, places 20 orders there, and kills the process while it handles them. Then it starts the copy
        again and counts the deliveries. Your own data is not touched.
      </Text>
      <div role="status">{'step' in test && <CrashTestResult test={test} />}</div>
      <ActionError error={start.error} />
    </Panel>
  );
};

const CrashTestResult = ({ test: { status, step, orders, delivered, lost, twice, error } }: { readonly test: CrashTest }) => {
  if (status === 'running')
    return (
      <Stack gap={6} mt="md">
        <Text size="sm" fw={600}>
          {step}…
        </Text>
        <Progress value={(delivered / orders) * 100} aria-label="Delivered orders" animated />
        <Text size="sm">{`${delivered} of ${orders} orders delivered`}</Text>
      </Stack>
    );
  if (status === 'failed')
    return (
      <Notice mt="md" color="red" title="The crash test failed">
        {error}
      </Notice>
    );
  const isGood = lost + twice === 0;
  return (
    <Notice mt="md" color={isGood ? 'green' : 'red'} title={`${delivered} delivered, ${lost} lost, ${twice} twice`}>
      {isGood
        ? 'Every order was delivered once, although the process was killed.'
        : 'Orders were lost or handled twice. This is a bug: please report it.'}
    </Notice>
  );
};
