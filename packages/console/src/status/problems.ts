import type { SystemProblem } from '@ordermill/contracts/library';
import type { Problem } from '@ordermill/eventing';
import {
  adviseCommand,
  countHeld,
  messageOf,
  MissingConsumers,
  readOldTransactionProblems,
  readRelayProblems,
  readReportedProblems,
  withDeadline,
} from '@ordermill/eventing/internal';
import type { Application, Sources } from '../application.js';
import { OutdatedSchema } from '../database/errors.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { readInTime } from '../database/services.js';
import { counted, readLossProblems } from '../lost-events/findings.js';
import type { LossChecker } from '../lost-events/loss-checker.js';
import { RabbitMqBroker } from '../rabbitmq/broker.js';
import { describeMissing } from '../rabbitmq/connection.js';
import { failingHandlers } from '../retries/failing-handlers.js';
import { lateTimers } from './late-timers.js';
import { stalledQueues } from './stalled-queues.js';
import { unknownService } from './unknown-service.js';

interface ProblemSources extends Pick<Sources, 'broker'> {
  readonly checker: LossChecker;
}

/** The problems of these services. Never rejects, because whatever cannot be checked is a problem too. */
export const listProblems = async (
  databases: readonly ServiceDatabase[],
  namespace: string,
  sources: ProblemSources,
  application: Application,
): Promise<{ readonly data: readonly SystemProblem[]; readonly unavailable: readonly string[] }> => {
  const read = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
    const found = await Promise.all([readProblems(database, namespace, sources), application.problemsOf(database)]);
    // An old transaction concerns the whole database, so only the first of its services reports it.
    const isFirst = databases.find((other) => other.sharesPoolWith(database)) === database;
    const problems = found.flat().filter(({ code }) => isFirst || code !== 'old_transaction');
    return application.limitsHandlers ? tolerateSlowHandlers(problems) : problems;
  };
  const check = async (database: ServiceDatabase) => {
    const { service } = database;
    try {
      return { data: await readInTime(read(database)), unavailable: [] };
    } catch (error) {
      return { data: [describeUnreadDatabase(service, error)], unavailable: [service] };
    }
  };
  const results = await Promise.all(databases.map(check));
  return { data: results.flatMap(({ data }) => data), unavailable: results.flatMap(({ unavailable }) => unavailable) };
};

export const describeUnreadDatabase = (service: string, error: unknown): SystemProblem => {
  if (error instanceof OutdatedSchema) return { service, code: 'schema_incomplete', severity: 'error', message: error.message };
  const reason = messageOf(error);
  const message = `The console cannot read its database: ${reason}. Check PostgreSQL and the console's URL for it.`;
  return { service, code: 'database_unavailable', severity: 'error', message, reason };
};

/** Where every handler has a timeout, a slow handler and the queue behind it are only warnings, because a handler that hangs will time out. */
const tolerateSlowHandlers = (problems: readonly SystemProblem[]): readonly SystemProblem[] => {
  const hasSlowHandler = (consumer: string): boolean =>
    problems.some((problem) => problem.code === 'slow_handler' && problem.consumer === consumer);
  return problems.map((problem) => {
    const isTolerated = problem.code === 'slow_handler' || (problem.code === 'queue_stalled' && hasSlowHandler(problem.service));
    return isTolerated ? { ...problem, severity: 'warning' } : problem;
  });
};

/** The problems that the schema `eventing` of a service shows. */
export const readProblems = async (
  database: ServiceDatabase,
  namespace: string,
  { broker, checker }: ProblemSources,
): Promise<readonly SystemProblem[]> => {
  const { service } = database;
  return [
    ...(await problemsOfStatus(database, namespace)).map((problem): SystemProblem => ({
      service,
      severity: 'error',
      ...problem,
    })),
    ...(await readOnlyDatabase(database)),
    ...(await problemsOfConsumers(database, namespace)),
    ...(broker instanceof RabbitMqBroker ? await missingQueues(database, broker) : []),
    ...(await failingHandlers(database)),
    ...(await stalledQueues(database, checker)),
    ...(await readLossProblems(checker, database)),
    ...(broker ? [] : await hiddenBroker(database)),
    ...(await pausedConsumers(database)),
    ...(await lateTimers(database)),
    ...(await unroutedEvents(database)),
    ...(await unknownService(database)),
  ];
};

/** What the library's `status()` would report. Held subjects and timers are left out, because the console has better checks for them. */
const problemsOfStatus = async (database: ServiceDatabase, namespace: string): Promise<readonly Problem[]> => {
  const { service } = database;
  return [
    ...(await problemsOfRelay(database)),
    ...(await problemsOfInstances(database)),
    // As in `status()`, a failure of this check is ignored, because a role may lack the right to call its functions.
    ...(await new MissingConsumers({ database, service }, namespace).problems().catch(() => [])),
    ...(await readOldTransactionProblems(database)),
  ];
};

/** The library advises starting an instance whenever no relay leads, but the console can see whether that would help. */
const problemsOfRelay = async (database: ServiceDatabase): Promise<readonly Problem[]> => {
  // An operator in a hurry runs the command that is printed, and after a discard an order could stay without its payment for ever.
  const problems = await readRelayProblems(database, database.service, { offersDiscard: false });
  const others = problems.filter(({ code }) => code !== 'no_relay');
  if (others.length === problems.length) return problems;
  if ((await database.instances()).length > 0) {
    const message =
      'An instance was running within the last 30 seconds, but its events are not being published. Check its log and its other problems.';
    return [...others, { code: 'no_relay', message }];
  }
  // In a long shared log, the library stops searching for unpublished events and assumes that there are some. That is no reason to tell an
  // operator to start a service that the database does not know.
  const isOnlyGuess = (await unknownService(database)).length > 0 && (await database.relay()).lagSeconds === 0;
  return isOnlyGuess ? others : problems;
};

const problemsOfInstances = async (database: ServiceDatabase): Promise<readonly Problem[]> => {
  const current: Problem[] = [];
  for (const problem of await readReportedProblems(database, database.service))
    if (!(await isHandledTimeout(database, problem))) current.push(problem);
  return current;
};

/** Whether a timed-out event has been handled since. Its instance keeps reporting it for 150 seconds if another instance handled the retry. */
const isHandledTimeout = async (database: ServiceDatabase, { code, consumer, eventId }: Problem): Promise<boolean> => {
  if (code !== 'handler_timeout' || eventId === undefined) return false;
  const rows = await database.query({
    text: `select 1 from ${await database.handledMessages()} where service = $1 and id = $2 and handled_at > now() - interval '3 minutes'
           union all
           select 1 from eventing.fired_timers where consumer = $1 and id::text = $2 and fired_at > now() - interval '3 minutes'`,
    values: [consumer, eventId],
  });
  return rows.length > 0;
};

/** The console may use a read-only role or a replica on purpose, so this is a problem only if the service's relay cannot renew its lease either. */
const readOnlyDatabase = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const rows = await database.query({ text: `select 1 where current_setting('transaction_read_only') = 'on'` });
  if (rows.length === 0 || (await database.relay()).leading) return [];
  const message =
    'Its database is read-only, and no instance writes to it. Check whether the disk is full or the server is a standby.';
  return [{ service: database.service, code: 'database_unavailable', severity: 'error', message }];
};

const problemsOfConsumers = async (database: ServiceDatabase, namespace: string): Promise<readonly SystemProblem[]> => {
  const found: SystemProblem[] = [];
  const consumers = await database.consumers();
  const other = consumers.find((each) => each.namespace !== namespace)?.namespace;
  if (other !== undefined) {
    const message = `It uses the namespace ${other}, so its queues are not shown. Start the console with --namespace ${other}.`;
    found.push({ service: database.service, code: 'other_namespace', severity: 'error', message });
  }
  for (const { consumer } of consumers) {
    const { subjects, events, parked: letters } = await countHeld(database, consumer);
    if (subjects === 0) continue;
    const advice = letters > 0 ? `Fix the cause, then redrive ${counted(letters, 'dead letter')}.` : 'The consumer will retry.';
    const message = `Failures hold back ${counted(subjects, 'subject')} with ${counted(events, 'event')}. ${advice}`;
    found.push({ service: consumer, code: 'subjects_held', severity: letters > 0 ? 'error' : 'warning', message });
  }
  return found;
};

/** The list of queues reports a broker that does not answer, which must not hide the problems in the database. */
const missingQueues = async (database: ServiceDatabase, broker: RabbitMqBroker): Promise<readonly SystemProblem[]> => {
  const finding = broker.findMissing(await database.consumersOnBroker());
  const missing = await withDeadline(finding, 10_000, () => []).catch(() => []);
  return missing.map(({ service, queue }) => ({
    service,
    code: 'queue_missing',
    severity: 'error',
    message: describeMissing(queue),
  }));
};

/** For a console without a broker, after a service has changed to RabbitMQ. */
const hiddenBroker = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  if (!(await database.instances()).some(({ transport }) => transport === 'rabbitmq')) return [];
  const message =
    'It runs on RabbitMQ, whose queues and dead letters are not shown. Start the console with --broker and its URL.';
  return [{ service: database.service, code: 'other_broker', severity: 'error', message }];
};

const pausedConsumers = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> =>
  (await database.pauses()).map(({ consumer, until }) => {
    const end = until ? `${until.toISOString().slice(0, 19).replace('T', ' ')} UTC` : 'it is resumed';
    const message = `Its events, timers and schedules are waiting, because it is paused until ${end}.`;
    return { service: consumer, code: 'consumer_paused', severity: 'warning', message };
  });

/** Only a warning: a service may publish types that no other service needs. */
const unroutedEvents = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const { service } = database;
  const rows = await database.query<{ events: number; since: Date }>({
    text: `select sum(unrouted)::int as events, min(at) - interval '1 minute' as since from eventing.samples
           where consumer = $1 and at > now() - interval '1 day' and unrouted > 0 having count(*) > 0`,
    values: [service],
  });
  return rows.map(({ events, since }) => ({
    service,
    code: 'events_unrouted',
    severity: 'warning',
    message:
      `${counted(events, 'event')} reached no queue in the last 24 hours. If a subscriber was missing, ` +
      `start it and run: ${adviseCommand(`republish --service ${service} --since ${since.toISOString()}`)}`,
  }));
};
