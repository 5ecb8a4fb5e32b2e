import {
  problemOperations,
  queueList,
  relayList,
  systemOperations,
  type SystemProblem,
  systemProblemList,
  timerPage,
} from '@ordermill/contracts/library';
import { type Command, CommanderError } from 'commander';
import { ApiFailure, type Session } from '../client.js';
import { count, printResult, tableOf } from '../terminal.js';

interface StatusOptions {
  readonly watch?: true;
}

export const addStatusCommand = (program: Command, connect: () => Session): void => {
  program
    .command('status')
    .summary('Check the system for problems.')
    .description(
      'Check the system for problems: unpublished events, queues, retries, dead letters, held subjects and timers of each service, ' +
        'stopped refunds and disputes. ' +
        'Exits with 1 when something needs an operator.',
    )
    .option('--watch', 'refresh every 2 seconds until you press Ctrl-C')
    .action(({ watch }: StatusOptions) => (watch ? watchStatus(connect()) : showStatus(connect())));
};

const showStatus = async (session: Session): Promise<void> => {
  const status = await readStatus(session);
  printResult(session, status, linesOf(status));
  if (!status.ok) throw new CommanderError(1, 'ordermill.status', 'The system needs an operator.');
};

const refreshMs = 2_000;
const clearScreen = '\u001B[2J\u001B[H';

const watchStatus = async (session: Session): Promise<void> => {
  const { stdout, pause } = session;
  for (;;) {
    const status = await readStatus(session).catch((error: unknown) => {
      if (error instanceof ApiFailure && error.isTemporary) return { ok: false, services: [], problems: [error.message] };
      throw error;
    });
    if (stdout.isTTY === true) stdout.write(clearScreen);
    printResult(session, status, linesOf(status));
    await pause(refreshMs);
  }
};

/** Numbers are null when they could not be read. */
interface ServiceStatus {
  readonly service: string;
  readonly unpublished: number | null;
  /** The age of the oldest unpublished event. */
  readonly lagSeconds: number | null;
  readonly queued: number | null;
  readonly consumers: number | null;
  readonly retrying: number | null;
  readonly deadLetters: number | null;
  readonly failingTimers: number | null;
  /** Absent unless the consumer is paused. */
  readonly paused?: true;
}

interface Status {
  readonly ok: boolean;
  readonly services: readonly ServiceStatus[];
  readonly problems: readonly string[];
  /** They do not change the exit code. Absent when there are none. */
  readonly warnings?: readonly string[];
}

/** Shows what can be read: the broker or the database of a service may be down. Rejects when nothing can be read. */
const readStatus = async ({ client, programName }: Session): Promise<Status> => {
  const failures: ApiFailure[] = [];
  const read = <Answer>(answer: Promise<Answer>): Promise<Answer | undefined> =>
    answer.catch((error: unknown) => {
      if (!(error instanceof ApiFailure)) throw error;
      failures.push(error);
      return undefined;
    });
  const [relays, queues, timers] = await Promise.all([
    read(client.call(systemOperations.listRelays, relayList)),
    read(client.call(systemOperations.listQueues, queueList)),
    read(client.call(systemOperations.listTimers, timerPage, { query: { limit: '1' } })),
  ]);
  if (failures[0] && !relays && !queues && !timers) throw failures[0];

  const reported = await read(
    client.call(problemOperations.listProblems, systemProblemList).catch((error: unknown) => {
      if (error instanceof ApiFailure && error.status === 404) return undefined; // a server of an earlier release
      throw error;
    }),
  );
  const messagesOf = (severity: SystemProblem['severity']): readonly string[] =>
    (reported?.data ?? [])
      .filter((problem) => problem.severity === severity && problem.code !== 'relay_behind') // the lag shows it earlier
      .map(
        ({ service, code, message }) =>
          `${service}: ${message}${code === 'subjects_held' ? ` See: ${programName} consumers held` : ''}`,
      );

  const unavailable = new Set([relays, queues, timers, reported].flatMap((answer) => answer?.unavailable ?? []));
  const known = [...(relays?.data ?? []), ...(queues?.data ?? []), ...(timers?.totals ?? [])];
  const listed = [...known.map(({ service }) => service), ...unavailable];
  const names = new Set(listed.flatMap((service) => [service, ...listed.filter((name) => name.startsWith(`${service}.`))]));
  // Without its database, a consumer that is paused, busy or not in use looks like one that has stopped.
  const isUnknown = (consumer: string): boolean => unavailable.has(consumer.split('.')[0] ?? consumer);
  const services = [...names].map((service): ServiceStatus => {
    const relay = relays?.data.find((each) => each.service === service);
    /** Null when it is not known, or when the service has no such queue because it handles no events. */
    const sum = (role: string, field: 'ready' | 'consumers'): number | null => {
      const own = queues?.data.filter((queue) => queue.service === service && queue.role === role) ?? [];
      return own.length === 0 ? null : own.reduce((all, queue) => all + queue[field], 0);
    };
    const consumers = sum('events', 'consumers');
    return {
      service,
      unpublished: relay?.pending ?? null,
      lagSeconds: relay?.lagSeconds ?? null,
      queued: sum('events', 'ready'),
      consumers: consumers === 0 && isUnknown(service) ? null : consumers,
      retrying: sum('retry', 'ready'),
      deadLetters: sum('dead letters', 'ready'),
      failingTimers: timers?.totals.find((each) => each.service === service)?.failing ?? null,
      ...(queues?.data.some((queue) => queue.service === service && queue.paused) && { paused: true }),
    };
  });
  // A service without a queue handles no events. It runs while a process publishes its events.
  const hasQueue = (service: string): boolean | undefined =>
    queues?.data.some((queue) => queue.service === service && queue.role === 'events');
  const stopped =
    relays?.data.filter(({ service, leading }) => !leading && !isUnknown(service) && hasQueue(service) === false) ?? [];
  const problems = [
    ...new Set(failures.map(({ message }) => message)),
    ...stopped.map(({ service }) => `${service}: not running. Start the service.`),
    ...services.flatMap((service) => problemsOf(service, unavailable.has(service.service), programName)),
    ...messagesOf('error'),
  ];
  const warnings = messagesOf('warning');
  return { ok: problems.length === 0, services, problems, ...(warnings.length > 0 && { warnings }) };
};

// As in the portal. An event is usually published within 50 ms.
const longestLagSeconds = 10;

const problemsOf = (status: ServiceStatus, isUnavailable: boolean, programName: string): readonly string[] => {
  const { service, consumers, lagSeconds, deadLetters, failingTimers } = status;
  const found: string[] = [];
  if (isUnavailable) found.push('its database cannot be reached.');
  if (consumers === 0 && !status.paused) found.push('no instance is receiving events. Start the service.');
  if (lagSeconds !== null && lagSeconds >= longestLagSeconds)
    found.push(`an event has waited ${Math.round(lagSeconds)} s to be published. Check the service and RabbitMQ.`);
  if (deadLetters)
    found.push(`${count(deadLetters, 'dead letter')}. See: ${programName} dead-letters groups --service ${service}`);
  if (failingTimers)
    found.push(`${count(failingTimers, 'timer')} failed. See: ${programName} timers --failing --service ${service}`);
  return found.map((problem) => `${service}: ${problem}`);
};

const head = ['SERVICE', 'UNPUBLISHED', 'OLDEST', 'QUEUED', 'RETRYING', 'DEAD LETTERS', 'FAILING TIMERS'];

const linesOf = ({ ok, services, problems, warnings = [] }: Status): readonly string[] => {
  const rows = services.map((each) => [
    each.service,
    each.unpublished,
    each.lagSeconds === null ? null : `${Math.round(each.lagSeconds)} s`,
    each.queued,
    each.retrying,
    each.deadLetters,
    each.failingTimers,
  ]);
  const table = rows.length > 0 ? [...tableOf(head, rows), ''] : [];
  return [...table, ...(ok ? ['No problems.'] : problems), ...warnings.map((warning) => `Warning: ${warning}`)];
};
