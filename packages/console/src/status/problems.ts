import type { SystemProblem } from '@ordermill/contracts/library';
import type { Problem } from '@ordermill/eventing';
import {
  adviseCommand,
  countHeld,
  isRateLimited,
  messageOf,
  MissingConsumers,
  readOldTransactionProblems,
  readRelayProblems,
  readReportedProblems,
} from '@ordermill/eventing/internal';
import type { Application, Sources } from '../application.js';
import { isJustSet } from '../consumers/timers.js';
import { withoutTable } from '../database/errors.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { readInTime } from '../database/services.js';
import { counted, readLossProblems } from '../lost-events/findings.js';
import type { LossChecker } from '../lost-events/loss-checker.js';
import { failingHandlers } from '../retries/failing-handlers.js';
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
      const message = `The console cannot read its database: ${messageOf(error)}. Check PostgreSQL and the console's URL for it.`;
      return { data: [{ service, code: 'database_unavailable', severity: 'error', message } as const], unavailable: [service] };
    }
  };
  const results = await Promise.all(databases.map(check));
  return { data: results.flatMap(({ data }) => data), unavailable: results.flatMap(({ unavailable }) => unavailable) };
};

/** A handler within its timeout, and the work behind it, are only warnings. If it hangs, `handler_timeout` follows. */
const tolerateSlowHandlers = (problems: readonly SystemProblem[]): readonly SystemProblem[] => {
  const hasSlowHandler = (consumer: string): boolean =>
    problems.some(({ code, message }) => code === 'slow_handler' && message.startsWith(`A handler of ${consumer} `));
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
    ...(await problemsOfStatus(database, namespace)).map(({ code, message }): SystemProblem => ({
      service,
      code,
      severity: 'error',
      message: withoutDiscardCommand(message),
    })),
    ...(await readOnlyDatabase(database)),
    ...(await problemsOfConsumers(database, namespace)),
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

/** What `status()` of the service reports, except for held subjects and timers, about which the console knows more. */
const problemsOfStatus = async (database: ServiceDatabase, namespace: string): Promise<readonly Problem[]> => {
  const { service } = database;
  return [
    ...(await problemsOfRelay(database)),
    ...(await problemsOfInstances(database)),
    // As in `status()`, a failure is left out: earlier schemas lack the functions, and a role may lack the right to call them.
    ...(await new MissingConsumers({ database, service }, namespace).problems().catch(() => [])),
    ...(await readOldTransactionProblems(database).catch(withoutTable)),
  ];
};

/** The library advises starting an instance whenever no relay leads, but the console can see whether that would help. */
const problemsOfRelay = async (database: ServiceDatabase): Promise<readonly Problem[]> => {
  const problems = await readRelayProblems(database, database.service).catch(withoutTable);
  const others = problems.filter(({ code }) => code !== 'no_relay');
  if (others.length === problems.length) return problems;
  if ((await database.instances()).length > 0) {
    const message =
      'An instance was running within the last 30 seconds, but its events are not being published. Check its log and its other problems.';
    return [...others, { code: 'no_relay', message }];
  }
  // In a long shared log, the search for events gives up without having found one.
  const isOnlyGuess = (await unknownService(database)).length > 0 && (await database.relay()).lagSeconds === 0;
  return isOnlyGuess ? others : problems;
};

const problemsOfInstances = async (database: ServiceDatabase): Promise<readonly Problem[]> => {
  const current: Problem[] = [];
  for (const problem of await readReportedProblems(database, database.service).catch(withoutTable))
    if (!(await isHandledTimeout(database, problem))) current.push(problem);
  return current;
};

/** An instance reports a timeout for 150 seconds, because it does not learn that another instance has handled the retry. */
const isHandledTimeout = async (database: ServiceDatabase, { code, message }: Problem): Promise<boolean> => {
  if (code !== 'handler_timeout') return false;
  const [, consumer, eventId] = /^A handler of (\S+) was given up on \S+ (\S+) \(subject /.exec(message) ?? [];
  const rows = await database.queryOptional({
    text: `select 1 from ${await database.handledMessages()} where service = $1 and id = $2 and handled_at > now() - interval '3 minutes'
           union all
           select 1 from eventing.fired_timers where consumer = $1 and id::text = $2 and fired_at > now() - interval '3 minutes'`,
    values: [consumer, eventId],
  });
  return rows.length > 0;
};

/** An operator in a hurry runs the command that is printed. After this one, an order could stay without its payment for ever. */
const withoutDiscardCommand = (message: string): string => message.replace(/ To lose the event instead, run: .*$/s, '');

/** The console may have been given a read-only role or a replica on purpose. A relay that renews its lease shows that the service can write. */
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
    const { subjects, events, parked } = await countHeld(database, consumer);
    if (subjects === 0) continue;
    const advice = parked > 0 ? `Fix the cause, then redrive ${counted(parked, 'dead letter')}.` : 'The consumer will retry.';
    const message = `Failures hold back ${counted(subjects, 'subject')} with ${counted(events, 'event')}. ${advice}`;
    found.push({ service: consumer, code: 'subjects_held', severity: parked > 0 ? 'error' : 'warning', message });
  }
  return found;
};

/** For a console without a broker, after a service has changed to RabbitMQ. */
const hiddenBroker = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  if (!(await database.instances()).some(({ transport }) => transport === 'rabbitmq')) return [];
  const message =
    'It runs on RabbitMQ, whose queues and dead letters are not shown. Start the console with --broker and its URL.';
  return [{ service: database.service, code: 'other_broker', severity: 'error', message }];
};

const pausedConsumers = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> =>
  (await database.pauses()).map(({ consumer, until }) => ({
    service: consumer,
    code: 'consumer_paused',
    severity: 'warning',
    message: `Its events, timers and schedules are waiting, because it is paused until ${until ? `${until.toISOString().slice(0, 19).replace('T', ' ')} UTC` : 'it is resumed'}.`,
  }));

interface OverdueTimer {
  readonly type: string;
  readonly seconds: number;
  readonly isClaimed: boolean;
}

/** A pause or a rate limit makes timers wait on purpose. While the service runs, a backlog that moves and a new timer are not late either. */
const lateTimers = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const { service } = database;
  const isRunning = (await database.instances()).length > 0;
  const [oldest] = await database.queryOptional<OverdueTimer>({
    text: `select type, extract(epoch from now() - due)::int as seconds, coalesce(claimed_until > now(), false) as "isClaimed"
           from eventing.timers where service = $1 and due < now() - interval '1 minute' and not ($2 and ${isJustSet})
           order by due limit 1`,
    values: [service, isRunning],
  });
  if (!oldest || (await database.pauses()).some(({ consumer }) => consumer === service)) return [];
  if (await isRateLimited(database, service).catch(() => false)) return [];
  if (isRunning && (await isBacklogMoving(database, oldest))) return [];
  const message = `A timer of the type ${oldest.type} has been due for ${counted(oldest.seconds, 'second')}. Check that an instance is running, and that it has a handler that does not hang.`;
  return [{ service, code: 'timers_late', severity: 'error', message }];
};

/**
 * Timers of other types count only while the oldest timer is claimed, because otherwise they may be passing a timer that no instance handles. A
 * timer's record has the time at which its transaction began, which for a slow handler can be a minute before its end.
 */
const isBacklogMoving = async (database: ServiceDatabase, { type, isClaimed }: OverdueTimer): Promise<boolean> => {
  const rows = await database.queryOptional({
    text: `select 1 as found from eventing.fired_timers
           where consumer = $1 and fired_at > now() - interval '2 minutes' and (type = $2 or $3) limit 1`,
    values: [database.service, type, isClaimed],
  });
  return rows.length > 0;
};

/** Only a warning: a service may publish types that no other service needs. */
const unroutedEvents = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const { service } = database;
  const rows = await database.queryOptional<{ events: number; since: Date }>({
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
