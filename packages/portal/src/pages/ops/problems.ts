import type { Outage, StatusProblem } from '@ordermill/contracts/internal';
import { counted, journeyAddress, namedServices } from './words.js';

export interface Problem {
  readonly isUrgent: boolean;
  readonly title: string;
  readonly text: string;
  /** The page to open, and the words of its link. */
  readonly to?: string;
  readonly act?: string;
}

/** A notice for each outage, and then for each problem that no outage explains. `isShop` says whether the portal has the pages of orders. */
export const describeProblems = (
  problems: readonly StatusProblem[],
  isShop: boolean,
  outages: readonly Outage[] = [],
): readonly Problem[] => {
  const unexplained = outages.length === 0 ? problems : problems.filter(({ inOutage }) => !inOutage);
  const others = unexplained.filter((problem) => !(isShop && isShopWork(problem)));
  return [...outages.map(describeOutage), ...others.map((problem) => describeProblem(problem, isShop))];
};

const describeOutage = ({ server, service, message, affected }: Outage): Problem => {
  const services = affected.length === 0 && service !== undefined ? [service] : affected;
  return {
    isUrgent: true,
    title: services.length === 0 ? `${server} does not work` : `${server} does not work for the ${namedServices(...services)}`,
    text: capitalize(message),
  };
};

const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Today lists the payment cases of orders for the shop's staff. A console without the shop has no such page, so it shows each case itself. */
const isShopWork = ({ service, code, orderId }: StatusProblem): boolean =>
  service === 'payment' && (orderId !== undefined || code === 'more_payments');

/** One sentence for all the work that Today lists, if there is any. */
export const describeShopWork = (problems: readonly StatusProblem[], isShop: boolean): string | undefined => {
  const work = problems.filter(isShopWork);
  const cases = work.filter(({ orderId }) => orderId !== undefined);
  if (!isShop || cases.length === 0) return undefined;
  const number = counted(
    cases.length,
    'payment case, such as a refund or a dispute, waits',
    'payment cases, such as refunds and disputes, wait',
  );
  return `${cases.length < work.length ? 'More than ' : ''}${number} for the shop’s staff.`;
};

const describeProblem = ({ service = '', code, severity, message, orderId }: StatusProblem, isShop: boolean): Problem => {
  const name = namedServices(service);
  const queues = { to: '/ops/queues', act: 'Open queues' };
  const deadLetters = { to: '/ops/dead-letters', act: 'Open dead letters' };
  const known: Readonly<Record<string, Pick<Problem, 'title' | 'to' | 'act'>>> = {
    database_unavailable: { title: `The database of the ${name} does not work` },
    request_failed: { title: 'A part of the system could not be checked' },
    schema_incomplete: { title: `The database of the ${name} must be migrated` },
    no_consumer: { title: `The ${name} receives no messages`, ...queues },
    no_relay: { title: `The ${name} publishes no events`, ...queues },
    relay_behind: { title: `The ${name} publishes its events late`, ...queues },
    queue_unknown: { title: `The queues of the ${name} cannot be counted`, ...deadLetters },
    dead_letters: { title: `The ${name} has dead letters`, ...deadLetters },
    timers_failing: {
      title: `Timers of the ${name} failed`,
      to: `/ops/timers?service=${service}&failing=true`,
      act: 'Open timers',
    },
    rebuild_failed: { title: `A rebuild in the ${name} failed`, to: '/ops/projections', act: 'Open projections' },
    service_unreachable: { title: `An instance of the ${name} takes no requests` },
    broker_disconnected: { title: `The ${name} has lost RabbitMQ` },
    broker_blocked: { title: 'RabbitMQ accepts no events' },
    broker_unavailable: { title: 'RabbitMQ failed its check' },
    event_refused: { title: `RabbitMQ refuses an event of the ${name}`, to: '/ops/queues', act: 'Open refused events' },
    subjects_held: { title: `The ${name} holds back events`, to: '/ops/consumers', act: 'Open held subjects' },
    consumer_paused: { title: `The ${name} is paused`, to: '/ops/consumers', act: 'Open consumers' },
    events_unrouted: { title: `Events of the ${name} reached no queue`, to: '/ops/activity', act: 'Open activity' },
    events_lost: { title: `The ${name} has missed events`, to: '/ops/lost-events', act: 'Open lost events' },
    log_behind: { title: `The database of the ${name} lacks events`, to: '/ops/lost-events', act: 'Open lost events' },
    events_unchecked: { title: `The ${name} is not checked for lost events` },
    handlers_failing: {
      title: `Handlers of the ${name} keep failing`,
      to: `/ops/retries?consumer=${service}`,
      act: 'Open retries',
    },
    timers_late: { title: `A timer of the ${name} is late`, to: '/ops/timers', act: 'Open timers' },
    queue_stalled: { title: `The queue of the ${name} does not move`, ...queues },
    handler_missing: { title: `Events of the ${name} wait for a process that has all handlers` },
    shop_database: { title: `An embedded ${name} leaves its events to the shop` },
    queue_missing: { title: `A queue of the ${name} is missing` },
    slowed_down: { title: `The ${name} has slowed down after failures`, ...queues },
    slow_handler: { title: `A handler of the ${name} is slow` },
    handler_timeout: { title: `A handler of the ${name} timed out` },
    service_unknown: { title: `The ${name} is not in its database` },
    refund_stopped: { title: 'A refund has stopped' },
    dispute_open: { title: 'A payment is disputed' },
    sent_unpaid: { title: 'Goods have left unpaid' },
    payment_undecided: { title: 'A payment has neither arrived nor failed' },
    payment_unbalanced: { title: 'A payment does not balance' },
    approval_overdue: { title: 'An order waits for an approval' },
    tables_exposed: { title: 'Other database roles can use the shop’s tables' },
    setting_unset: { title: 'A setting of the shop is not set' },
  };
  return {
    isUrgent: severity === 'error',
    title: `The ${name} needs attention`,
    text: capitalize(message),
    ...known[code],
    ...(orderId !== undefined && { to: isShop ? `/orders/${orderId}` : journeyAddress(orderId), act: 'Open order' }),
  };
};
