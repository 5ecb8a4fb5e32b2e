import { Anchor, Button, Group, Progress, Stack, Table, Text } from '@mantine/core';
import type { CrashTest, QueueResponse, SystemProblem } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import {
  consoleQuery,
  crashTestQuery,
  problemsQuery,
  relaysQuery,
  startCrashTest,
  timersQuery,
  useOpsAction,
} from '../../api/operations.js';
import { PageHeader, Panel } from '../../components/page.js';
import { StatusBadge } from '../../components/values.js';
import type { Badge as Status } from '../../format/words.js';
import { describeShopWork, isLate, isStopped, type Problem, problemsOf } from './problems.js';
import { Loaded, Notice, TextLink } from './parts.js';
import { useSystemState } from './system-state.js';
import { duration, numeral, serviceTitle } from './words.js';

/** The state of each service, and then what needs attention. */
export const OverviewPage = () => {
  const { state, queues, isComplete } = useSystemState();
  const problems = problemsOf(state);
  const shopWork = describeShopWork(state);
  return (
    <>
      <PageHeader title="Operations" below="The state of the system now. It is read again every few seconds." />
      <Stack gap="lg">
        <Panel title="Services">
          <Loaded query={queues} what="queues" showsUnknown>
            {({ data }) => <Services queues={data} unavailable={state.unavailable} />}
          </Loaded>
        </Panel>
        <Stack gap="sm" component="section" aria-label="What needs attention">
          {problems.map((problem, index) => (
            <ProblemNotice key={`${index} ${problem.title}`} problem={problem} />
          ))}
          {problems.length === 0 && isComplete && (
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

interface ServicesProps {
  readonly queues: readonly QueueResponse[];
  readonly unavailable: readonly string[];
}

const Services = ({ queues, unavailable }: ServicesProps) => {
  const { data } = useQuery(consoleQuery);
  const reported = useQuery(problemsQuery);
  const errors = (reported.data?.data ?? []).filter((problem) => problem.severity === 'error' && !isAboutWork(problem));
  const relays = useQuery(relaysQuery).data?.data;
  const timers = useQuery(timersQuery({ limit: '1' })).data?.totals;
  const rows = data?.services.flatMap((owner) => {
    const consumers = queues.map(({ service }) => service).filter((name) => name.startsWith(`${owner}.`));
    return [owner, ...new Set(consumers)].map((service) => ({ owner, service }));
  });
  return (
    <Table.ScrollContainer minWidth={640} type="native" tabIndex={0} role="group" aria-label="Services">
      <Table verticalSpacing="sm" highlightOnHover>
        <Table.Thead>
          <Table.Tr>
            <Table.Th>Service</Table.Th>
            <Table.Th>State</Table.Th>
            <Table.Th ta="right">Dead letters</Table.Th>
            <Table.Th ta="right">Events to publish</Table.Th>
            <Table.Th ta="right">Messages waiting</Table.Th>
            <Table.Th ta="right">Retries waiting</Table.Th>
            <Table.Th ta="right">Timers</Table.Th>
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {rows?.map(({ owner, service }) => {
            const own = queues.filter((queue) => queue.service === service);
            const waiting = (role: QueueResponse['role']): number =>
              own.reduce((sum, queue) => sum + (queue.role === role ? queue.ready : 0), 0);
            const isPartlyRead = unavailable.includes(owner) || own.some(({ unknown }) => unknown);
            const textOf = (count: number): string => (count === 0 && isPartlyRead ? 'Unknown' : numeral(count));
            const timersWaiting = timers?.find((each) => each.service === service)?.waiting;
            const relay = relays?.find((each) => each.service === owner);
            const isService = service === owner;
            const letters = waiting('dead letters');
            return (
              <Table.Tr key={service}>
                <Table.Th scope="row">{serviceTitle(service)}</Table.Th>
                <Table.Td>
                  <StatusBadge
                    badge={stateOf({
                      isChecked: reported.isSuccess && relay !== undefined && !isPartlyRead,
                      hasErrors: errors.some((problem) => problem.service === service || problem.service === owner),
                      isUnavailable: unavailable.includes(owner),
                      consumers: isPartlyRead ? undefined : own.find(({ role }) => role === 'events')?.consumers,
                      isPaused: own.some(({ paused }) => paused),
                      isBehind: isService && relay !== undefined && isLate(relay),
                      hasStopped: isService && relay !== undefined && isStopped(relay, queues),
                    })}
                  />
                </Table.Td>
                <Table.Td ta="right">
                  {letters === 0 ? (
                    textOf(letters)
                  ) : (
                    <Anchor component={Link} to={`/ops/dead-letters?consumer=${service}`} size="sm" fw={600}>
                      {numeral(letters)}
                    </Anchor>
                  )}
                </Table.Td>
                <Table.Td ta="right">
                  {isService && relay ? numeral(relay.pending) : '–'}
                  {isService && relay && relay.lagSeconds >= 1 && ` (${duration(relay.lagSeconds * 1_000)} late)`}
                </Table.Td>
                <Table.Td ta="right">{textOf(waiting('events'))}</Table.Td>
                <Table.Td ta="right">{textOf(waiting('retry'))}</Table.Td>
                <Table.Td ta="right">{isService && timersWaiting !== undefined ? numeral(timersWaiting) : '–'}</Table.Td>
              </Table.Tr>
            );
          })}
        </Table.Tbody>
      </Table>
    </Table.ScrollContainer>
  );
};

/** These problems concern single orders or subjects, or a lag that is judged separately, so the service itself may be working. */
const isAboutWork = ({ code, orderId }: SystemProblem): boolean =>
  orderId !== undefined || ['more_payments', 'subjects_held', 'relay_behind'].includes(code);

interface ServiceState {
  readonly isChecked: boolean;
  readonly hasErrors: boolean;
  /** Undefined when the service has no queue, because it handles no events. */
  readonly consumers: number | undefined;
  readonly isBehind: boolean;
  readonly isUnavailable: boolean;
  readonly hasStopped: boolean;
  readonly isPaused: boolean;
}

const stateOf = ({ isChecked, hasErrors, consumers, isBehind, isUnavailable, hasStopped, isPaused }: ServiceState): Status => {
  if (isPaused) return { text: 'Paused', tone: 'waiting' };
  if (consumers === 0) return { text: 'Not connected', tone: 'bad' };
  if (isUnavailable) return { text: 'No database', tone: 'bad' };
  if (hasStopped) return { text: 'Not running', tone: 'bad' };
  if (isBehind) return { text: 'Late', tone: 'bad' };
  if (hasErrors) return { text: 'Has problems', tone: 'bad' };
  return isChecked ? { text: 'Running', tone: 'good' } : { text: 'Not checked', tone: 'waiting' };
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
        <Button color="red" loading={isRunning} onClick={() => start.mutate()}>
          Crash
        </Button>
      }
    >
      <Text size="sm" c="dimmed" maw="44rem">
        Starts a copy of the system, places 20 orders there, and kills the process while it handles them. Then it starts the copy
        again and counts the deliveries. Your own data is not touched.
      </Text>
      <div role="status">{'step' in test && <CrashTestResult test={test} />}</div>
      {start.error && (
        <Notice mt="md" color="red" title="The crash test did not start" role="alert">
          {start.error.message}
        </Notice>
      )}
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
