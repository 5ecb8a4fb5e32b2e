import {
  problemOperations,
  queueList,
  type QueueResponse,
  relayList,
  type RelayResponse,
  systemOperations,
  type SystemProblem,
  systemProblemList,
  timerPage,
  type TimerTotals,
} from '@ordermill/contracts/library';
import { type Command, CommanderError } from 'commander';
import { serviceOf } from '../../dead-letters/dead-letters.js';
import { classifyFailure, repeatsProblem } from '../api-messages.js';
import { ApiFailure, type Session } from '../client.js';
import { type Finding, formatFinding, summarizeOutages } from '../outages.js';
import { count, printResult, tableOf } from '../terminal.js';

interface StatusOptions {
  readonly watch?: true;
}

export const addStatusCommand = (program: Command, connect: () => Session): void => {
  program
    .command('status')
    .summary('Check the system for problems.')
    .description(
      'Check the system for problems: the links to services, databases and RabbitMQ, unpublished events, queues, retries, dead letters, lost events, held subjects and timers of each service, ' +
        'stopped refunds and disputes. ' +
        'Exits with 1 when something needs an operator.',
    )
    .option('--watch', 'refresh every 2 seconds until you press Ctrl-C')
    .action(({ watch }: StatusOptions) => (watch ? watchStatus(connect()) : showStatus(connect())));
};

const showStatus = async (session: Session): Promise<void> => {
  const status = await readStatus(session);
  printStatus(session, status);
  if (status.problems.length > 0) throw new CommanderError(1, 'ordermill.status', 'The system needs an operator.');
};

const refreshMs = 2_000;
const clearScreen = '\u001B[2J\u001B[H';

const watchStatus = async (session: Session): Promise<void> => {
  const { stdout, pause } = session;
  for (;;) {
    const status = await readStatus(session).catch((error: unknown) => {
      if (error instanceof ApiFailure && error.isTemporary)
        return { services: [], problems: [describeFailure(error)], warnings: [] };
      throw error;
    });
    if (stdout.isTTY === true) stdout.write(clearScreen);
    printStatus(session, status);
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
  readonly services: readonly ServiceStatus[];
  readonly problems: readonly Finding[];
  /** They do not change the exit code. */
  readonly warnings: readonly Finding[];
}

/** What the API has answered. */
interface Readings {
  readonly relays: readonly RelayResponse[];
  /** Undefined if they could not be read. */
  readonly queues: readonly QueueResponse[] | undefined;
  readonly timers: readonly TimerTotals[];
  readonly reported: readonly SystemProblem[];
  /** The services whose databases could not be read. */
  readonly unavailable: readonly string[];
  /** The requests that failed, each message once. */
  readonly failures: readonly Finding[];
}

const readStatus = async (session: Session): Promise<Status> => judge(await readSystem(session), session.programName);

/** Reads what it can, because the broker or the database of a service may be down. Rejects when nothing can be read. */
const readSystem = async ({ client }: Session): Promise<Readings> => {
  const failures: ApiFailure[] = [];
  const noteFailure = (error: unknown): undefined => {
    if (!(error instanceof ApiFailure)) throw error;
    failures.push(error);
  };
  // The earliest releases have no list of problems.
  const unlessMissing = (error: unknown): undefined => {
    if (!(error instanceof ApiFailure && error.status === 404)) noteFailure(error);
  };
  const answers = await Promise.all([
    client.call(systemOperations.listRelays, relayList).catch(noteFailure),
    client.call(systemOperations.listQueues, queueList).catch(noteFailure),
    client.call(systemOperations.listTimers, timerPage, { query: { limit: '1' } }).catch(noteFailure),
    client.call(problemOperations.listProblems, systemProblemList).catch(unlessMissing),
  ]);
  if (failures[0] && answers.every((answer) => answer === undefined)) throw failures[0];
  const [relays, queues, timers, reported] = answers;
  return {
    relays: relays?.data ?? [],
    queues: queues?.data,
    timers: timers?.totals ?? [],
    reported: reported?.data ?? [],
    unavailable: answers.flatMap((answer) => answer?.unavailable ?? []),
    failures: [...new Map(failures.map((failure) => [failure.message, describeFailure(failure)])).values()],
  };
};

const describeFailure = ({ message }: ApiFailure): Finding => ({ code: classifyFailure(message), message });

/** Causes come before their symptoms, so that the first line is the one to act on. */
const judge = (readings: Readings, programName: string): Status => {
  const { relays, failures } = readings;
  const services = listNames(readings).map((service) => summarize(service, readings));
  const stopped = relays.filter((relay) => hasStopped(relay, readings));

  const describe = (problem: SystemProblem): Finding => ({
    ...problem,
    message: problem.message + adviseOn(problem, programName),
  });
  // `findSymptoms` reports a relay that is behind, and does so sooner than the API.
  const reported = readings.reported.filter(({ code }) => code !== 'relay_behind');
  const errors = reported.filter(({ severity }) => severity === 'error');
  const problems = [
    ...errors.filter(isBrokenLink).map(describe),
    ...failures.filter((failure) => !errors.some((problem) => repeatsProblem(failure, problem))),
    ...stopped.map(({ service }) => ({ service, code: 'no_relay', message: 'not running. Start the service.' })),
    ...services.flatMap((service) => findSymptoms(service, readings, programName)),
    ...errors.filter((problem) => !isBrokenLink(problem)).map(describe),
  ];
  const warnings = reported.filter(({ severity }) => severity === 'warning').map(describe);
  return { services, problems, warnings };
};

/** The API names no command, because it does not know which program will show its problems. */
const adviseOn = ({ service, code }: SystemProblem, programName: string): string => {
  if (code === 'subjects_held') return ` See: ${programName} consumers held`;
  if (code === 'handlers_failing') return ` To list them, run: ${programName} retries list --consumer ${service}`;
  if (code === 'events_lost') return ` To send them again, run: ${programName} lost-events resend --consumer ${service}`;
  if (code === 'log_behind')
    return ` If the data is gone for good, run: ${programName} lost-events accept --publisher ${service} --problem log_behind`;
  return '';
};

/** Each service, followed by its named consumers. */
const listNames = ({ relays, queues = [], timers, unavailable }: Readings): readonly string[] => {
  const names = [...relays, ...queues, ...timers].map(({ service }) => service).concat(unavailable);
  const consumersOf = (service: string) => names.filter((name) => name.startsWith(`${service}.`));
  return [...new Set(names.flatMap((service) => [service, ...consumersOf(service)]))];
};

const summarize = (service: string, { relays, queues = [], timers, unavailable }: Readings): ServiceStatus => {
  const relay = relays.find((each) => each.service === service);
  const own = queues.filter((queue) => queue.service === service);
  // Without its database, the work in its tables is not counted, and a consumer that is paused or busy looks like one that has stopped.
  const isPartlyRead = unavailable.includes(serviceOf(service)) || own.some(({ unknown }) => unknown);
  /** Null when it is not known, or when the service has no such queue because it handles no events. */
  const sum = (role: QueueResponse['role'], field: 'ready' | 'consumers'): number | null => {
    const chosen = own.filter((queue) => queue.role === role);
    const total = chosen.reduce((all, queue) => all + queue[field], 0);
    return chosen.length === 0 || (total === 0 && isPartlyRead) ? null : total;
  };
  return {
    service,
    unpublished: relay?.pending ?? null,
    lagSeconds: relay?.lagSeconds ?? null,
    queued: sum('events', 'ready'),
    consumers: sum('events', 'consumers'),
    retrying: sum('retry', 'ready'),
    deadLetters: sum('dead letters', 'ready'),
    failingTimers: timers.find((each) => each.service === service)?.failing ?? null,
    ...(own.some(({ paused }) => paused) && { paused: true }),
  };
};

/** Whether the problem is about the connection to a database, to RabbitMQ or to a service. */
const isBrokenLink = ({ code }: SystemProblem): boolean =>
  ['database_', 'broker_', 'service_'].some((prefix) => code.startsWith(prefix)) ||
  ['wrong_service', 'consumer_detached'].includes(code);

const hasError = ({ reported }: Readings, consumer: string, ...codes: readonly string[]): boolean =>
  reported.some(({ service, code, severity }) => service === serviceOf(consumer) && severity === 'error' && codes.includes(code));

/** A service that has lost a server looks as if it had stopped, but starting it would not help. */
const isCutOff = (readings: Readings, consumer: string): boolean =>
  hasError(readings, consumer, 'database_unavailable', 'broker_disconnected', 'consumer_detached', 'service_unready');

/** A service without handlers has no consumers to count, so only a relay without a leader shows that it has stopped. */
const hasStopped = ({ service, leading }: RelayResponse, readings: Readings): boolean => {
  const { queues, unavailable } = readings;
  if (leading || !queues || unavailable.includes(service) || isCutOff(readings, service)) return false;
  return !queues.some((queue) => queue.service === service && queue.role === 'events');
};

// As in the portal. An event is usually published within 50 ms.
const maxLagSeconds = 10;

const findSymptoms = (status: ServiceStatus, readings: Readings, programName: string): readonly Finding[] => {
  const { service, consumers, lagSeconds, deadLetters, failingTimers } = status;
  const isMoving = readings.relays.some((relay) => relay.service === service && relay.moving);
  const found: Finding[] = [];
  const add = (code: string, message: string): void => {
    found.push({ service, code, message });
  };
  if (readings.unavailable.includes(service) && !hasError(readings, service, 'database_unavailable'))
    add('database_unavailable', 'its database cannot be reached.');
  const isMissing = readings.reported.some((problem) => problem.service === service && problem.code === 'queue_missing');
  const uncounted = readings.queues?.filter((queue) => queue.service === service && queue.unknown) ?? [];
  const advice = uncounted.some(({ role }) => role === 'dead letters')
    ? `For the reason, run: ${programName} dead-letters list --consumer ${service}`
    : 'Check the nodes of RabbitMQ, because a queue needs a majority of them.';
  if (!isMissing && uncounted.length > 0) add('queue_unknown', `its queues cannot be counted. ${advice}`);
  if (consumers === 0 && !status.paused && !isCutOff(readings, service))
    add('no_consumer', 'no instance is receiving events. Start the service.');
  if (lagSeconds !== null && lagSeconds >= maxLagSeconds && !isMoving)
    add('relay_behind', `an event has waited ${Math.round(lagSeconds)} s to be published. Check the service and RabbitMQ.`);
  if (deadLetters)
    add('dead_letters', `${count(deadLetters, 'dead letter')}. See: ${programName} dead-letters groups --service ${service}`);
  if (failingTimers)
    add('timers_failing', `${count(failingTimers, 'timer')} failed. See: ${programName} timers --failing --service ${service}`);
  return found;
};

const head = ['SERVICE', 'UNPUBLISHED', 'OLDEST', 'QUEUED', 'RETRYING', 'DEAD LETTERS', 'FAILING TIMERS'];

/** The JSON has every problem, while the text summarises an outage. */
const printStatus = (session: Session, status: Status): void => {
  const { services, problems, warnings } = status;
  const json = {
    ok: problems.length === 0,
    services,
    problems: problems.map(formatFinding),
    ...(warnings.length > 0 && { warnings: warnings.map(formatFinding) }),
  };
  printResult(session, json, linesOf(status));
};

const linesOf = ({ services, problems, warnings }: Status): readonly string[] => {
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
  const { lines, others } = summarizeOutages([...problems, ...warnings]);
  return [
    ...table,
    ...(problems.length === 0 ? ['No problems.'] : lines),
    ...others.map((finding) => (warnings.includes(finding) ? 'Warning: ' : '') + formatFinding(finding)),
  ];
};
