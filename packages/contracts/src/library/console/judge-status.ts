// The console finds problems, and the gateway adds those of its links to the services. Whichever of them answers last decides here what the
// problems mean together, so the command line and the pages only show the result.
import type { Outage, ServiceStatus, StatusProblem, StatusResponse } from './status.js';

export type ServiceNumbers = Omit<ServiceStatus, 'state'>;

/** Its result can be judged again, together with further problems. */
export const judgeStatus = (services: readonly ServiceNumbers[], found: readonly StatusProblem[]): StatusResponse => {
  const problems = found.filter((problem) => !isMisleading(problem, found)).toSorted((a, b) => rankOf(a) - rankOf(b));
  const { outages, explained } = findOutages(problems);
  return {
    services: services.map((numbers) => ({ ...numbers, state: chooseState(numbers, problems) })),
    problems: problems.map((problem) => ({ ...problem, inOutage: explained.has(problem) })),
    outages,
  };
};

/** The service of a consumer, whose name is `SERVICE` or `SERVICE.NAME`. */
const ownerOf = (consumer = ''): string => consumer.split('.')[0] ?? '';

const cutOffCodes = new Set(['database_unavailable', 'broker_disconnected', 'consumer_detached', 'service_unready']);

/** A service that has lost a server looks as if it had stopped, but starting it would not help. */
const isMisleading = ({ service, stopped = false }: StatusProblem, all: readonly StatusProblem[]): boolean =>
  stopped && all.some((other) => other.service === ownerOf(service) && other.severity === 'error' && cutOffCodes.has(other.code));

/** Broken connections to a database, to RabbitMQ or to a service come first, so that the first problem is the one to act on. */
const rankOf = ({ code, severity }: StatusProblem): number => {
  if (severity === 'warning') return 2;
  return /^(?:database_|broker_|service_|wrong_service$|consumer_detached$)/.test(code) ? 0 : 1;
};

/** These concern single events, timers or orders, so the service itself may be working. */
const workCodes = new Set(['dead_letters', 'timers_failing', 'subjects_held', 'more_payments', 'relay_behind']);

const chooseState = (numbers: ServiceNumbers, problems: readonly StatusProblem[]): ServiceStatus['state'] => {
  const errors = problems.filter(({ severity }) => severity === 'error');
  const own = errors.filter(({ service }) => service === numbers.service);
  const withOwner = errors.filter(({ service }) => service === numbers.service || service === ownerOf(numbers.service));
  if (numbers.paused) return 'paused';
  if (numbers.consumers === 0) return 'not connected';
  if (withOwner.some(({ code }) => code === 'database_unavailable')) return 'no database';
  if (own.some(({ stopped }) => stopped)) return 'not running';
  if (own.some(({ code }) => code === 'relay_behind')) return 'late';
  if (withOwner.some(({ code, orderId, stopped }) => !workCodes.has(code) && orderId === undefined && !stopped))
    return 'has problems';
  return numbers.incomplete ? 'not checked' : 'running';
};

/** A service that has lost a server also shows these problems, whose advice would not help then. */
const consequenceCodes = new Set([
  'approval_overdue',
  'consumer_detached',
  'consumer_missing',
  'events_unchecked',
  'more_approvals',
  'no_consumer',
  'no_relay',
  'queue_stalled',
  'relay_behind',
  'stalled',
  'timers_late',
]);

/** When a server is down, every service reports it, and so does every check that finds waiting work. This names each outage once. */
const findOutages = (problems: readonly StatusProblem[]): { outages: Outage[]; explained: ReadonlySet<StatusProblem> } => {
  const outages: Outage[] = [];
  const explained = new Set<StatusProblem>();
  for (const causes of groupCauses(problems)) {
    const others = problems.filter((problem) => !explained.has(problem));
    // A service that started while RabbitMQ was down may report only that it is not attached.
    const detached = causes.some(({ unreachable }) => unreachable)
      ? others.filter(({ code }) => code === 'consumer_detached')
      : [];
    const affected = new Set(
      [...causes, ...detached].flatMap((problem) => (isAboutServer(problem) ? [] : (problem.service ?? []))),
    );
    const consequences = others.filter(({ service, code }) => consequenceCodes.has(code) && affected.has(ownerOf(service)));
    for (const problem of [...causes, ...consequences]) explained.add(problem);
    const clearest = causes.find(isAboutServer) ?? causes[0];
    outages.push({
      server: clearest.code.startsWith('broker_') ? 'RabbitMQ' : 'PostgreSQL',
      ...(!isAboutServer(clearest) && { service: clearest.service }),
      message: clearest.message,
      affected: causes.length + consequences.length > 1 ? [...affected] : [],
    });
  }
  return { outages, explained };
};

/** The console's own check of RabbitMQ may be listed under a service, but it is about the server. */
const isAboutServer = ({ code }: StatusProblem): boolean => code === 'broker_unavailable';

/** The problems that report the same outage. */
type Causes = readonly [StatusProblem, ...StatusProblem[]];

const groupCauses = (problems: readonly StatusProblem[]): readonly Causes[] => {
  const isBrokerDown = problems.some(({ unreachable }) => unreachable);
  const nameOutage = ({ code, message, reason = message }: StatusProblem): string | undefined => {
    if (code === 'database_unavailable') return `PostgreSQL: ${reason}`;
    if (!code.startsWith('broker_')) return undefined;
    // All services share the broker, but each can have lost it with another error.
    if (isBrokerDown) return 'RabbitMQ is down';
    return code === 'broker_blocked' ? 'RabbitMQ is blocked' : `RabbitMQ: ${message}`;
  };
  const groups = new Map<string, Causes>();
  for (const problem of problems) {
    const name = nameOutage(problem);
    if (name === undefined) continue;
    const earlier = groups.get(name);
    groups.set(name, earlier ? [...earlier, problem] : [problem]);
  }
  return [...groups.values()];
};
