import type { ProjectionResponse, QueueResponse, RelayResponse, SystemProblem, TimerTotals } from '@ordermill/contracts';
import { counted, duration, journeyAddress, namedServices } from './words.js';

export interface Problem {
  readonly isUrgent: boolean;
  readonly title: string;
  readonly text: string;
  /** The page to open, and the words of its link. */
  readonly to?: string;
  readonly act?: string;
}

export interface SystemState {
  /** The messages of the requests that failed. */
  readonly failures?: readonly string[];
  readonly relays: readonly RelayResponse[];
  /** Undefined while they are not known. */
  readonly queues: readonly QueueResponse[] | undefined;
  readonly timers: readonly TimerTotals[];
  readonly projections: readonly ProjectionResponse[];
  readonly reported?: readonly SystemProblem[];
  /** Whether the portal has the pages of orders. */
  readonly isShop?: boolean;
  /** Services whose databases cannot be read. */
  readonly unavailable: readonly string[];
}

const longestLagSeconds = 10;

/** As in `ordermill status`, a backlog that moves is only load. */
export const isLate = ({ lagSeconds, moving }: RelayResponse): boolean => lagSeconds >= longestLagSeconds && !moving;

/** Whether a service that handles no events, and so has no queue, is down: no process publishes its events. */
export const isStopped = ({ service, leading }: RelayResponse, queues: readonly QueueResponse[]): boolean =>
  !leading && !queues.some((queue) => queue.service === service && queue.role === 'events');

/** Whether the database of a consumer's service was not read. A consumer that is paused, busy or not in use then looks as if it had stopped. */
export const isUnknown = (consumer: string, unavailable: readonly string[]): boolean =>
  unavailable.includes(consumer.split('.')[0] ?? consumer);

/** What needs an operator, the most urgent first. */
export const problemsOf = (state: SystemState): readonly Problem[] => {
  const { relays, queues = [], timers, projections, unavailable, reported = [], failures = [] } = state;
  const explained = new Set(reported.filter(({ code }) => code === 'database_unavailable').map(({ service }) => service));
  const uncounted = new Set(queues.filter(({ unknown }) => unknown).map(({ service }) => service));
  const problems = [
    ...failures.map((text) => ({ isUrgent: true, title: 'A part of the system could not be checked', text })),
    ...unavailable
      .filter((service) => !explained.has(service))
      .map((service) =>
        urgent(
          `The database of the ${namedServices(service)} cannot be read`,
          'Check that it runs and accepts connections.',
          'queues',
        ),
      ),
    ...[...uncounted]
      .filter((name) => !reported.some(({ service, code }) => service === name && code === 'queue_missing'))
      .map((service) =>
        urgent(`The queues of the ${namedServices(service)} cannot be counted`, 'Check the nodes of RabbitMQ.', 'dead-letters'),
      ),
    ...queues
      .filter(({ role, consumers, paused }) => role === 'events' && consumers === 0 && !paused)
      .filter(({ service }) => !isUnknown(service, unavailable) && !uncounted.has(service))
      .map(({ service, ready }) =>
        urgent(
          `The ${namedServices(service)} receives no messages`,
          `Its queue has no consumer, and ${counted(ready, 'message')} wait there. Check that the service runs.`,
          'queues',
        ),
      ),
    ...relays
      .filter((relay) => state.queues && isStopped(relay, state.queues) && !isUnknown(relay.service, unavailable))
      .map(({ service }) =>
        urgent(`The ${namedServices(service)} is not running`, 'No process publishes its events. Start it.', 'queues'),
      ),
    ...relays
      .filter(isLate)
      .map(({ service, pending, lagSeconds }) =>
        urgent(
          `The ${namedServices(service)} publishes its events late`,
          `${counted(pending, 'event waits', 'events wait')}, the oldest for ${duration(lagSeconds * 1_000)}. Check the errors of the service.`,
          'queues',
        ),
      ),
    ...deadLetters(queues),
    // The lag shows a relay that is behind earlier.
    ...reported
      .filter((problem) => problem.code !== 'relay_behind' && !isShopWork(problem, state))
      .map((problem) => fromApi(problem, state)),
    ...timers
      .filter(({ failing }) => failing > 0)
      .map(({ service, failing }) => ({
        ...notUrgent(
          `${counted(failing, 'timer')} of the ${namedServices(service)} failed`,
          'Read the error, then fix its cause.',
          'timers',
        ),
        to: `/ops/timers?service=${service}&failing=true`,
      })),
    ...projections
      .filter(({ rebuild }) => rebuild?.status === 'failed')
      .map(({ view, rebuild }) =>
        notUrgent(`The rebuild of ${view} failed`, rebuild?.error ?? 'The current view is still used.', 'projections'),
      ),
  ];
  return problems.toSorted((a, b) => Number(b.isUrgent) - Number(a.isUrgent));
};

/** Today lists the payment cases of orders for the shop's staff. A console without the shop has no such page, so it shows each case itself. */
const isShopWork = ({ service, code, orderId }: SystemProblem, { isShop = false }: Pick<SystemState, 'isShop'>): boolean =>
  isShop && service === 'payment' && (orderId !== undefined || code === 'more_payments');

/** One sentence for all the work that Today lists, if there is any. */
export const describeShopWork = (state: Pick<SystemState, 'reported' | 'isShop'>): string | undefined => {
  const work = (state.reported ?? []).filter((problem) => isShopWork(problem, state));
  const cases = work.filter(({ orderId }) => orderId !== undefined);
  if (cases.length === 0) return undefined;
  const number = counted(
    cases.length,
    'payment case, such as a refund or a dispute, waits',
    'payment cases, such as refunds and disputes, wait',
  );
  return `${cases.length < work.length ? 'More than ' : ''}${number} for the shop’s staff.`;
};

const fromApi = ({ service, code, severity, message, orderId }: SystemProblem, { isShop }: SystemState): Problem => {
  const name = namedServices(service);
  const known: Readonly<Record<string, Pick<Problem, 'title' | 'to' | 'act'>>> = {
    database_unavailable: { title: `The database of the ${name} does not work` },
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
    queue_stalled: { title: `The queue of the ${name} does not move`, to: '/ops/queues', act: 'Open queues' },
    handler_missing: { title: `Events of the ${name} wait for a process that has all handlers` },
    shop_database: { title: `An embedded ${name} leaves its events to the shop` },
    queue_missing: { title: `A queue of the ${name} is missing` },
    slowed_down: { title: `The ${name} has slowed down after failures`, to: '/ops/queues', act: 'Open queues' },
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
    text: message,
    ...known[code],
    ...(orderId !== undefined && { to: isShop ? `/orders/${orderId}` : journeyAddress(orderId), act: 'Open order' }),
  };
};

const notUrgent = (title: string, text: string, page: 'queues' | 'timers' | 'projections' | 'dead-letters'): Problem => ({
  isUrgent: false,
  title,
  text,
  to: `/ops/${page}`,
  act: `Open ${page.replace('-', ' ')}`,
});

const urgent = (...problem: Parameters<typeof notUrgent>): Problem => ({ ...notUrgent(...problem), isUrgent: true });

const deadLetters = (queues: readonly QueueResponse[]): readonly Problem[] => {
  const letters = queues.filter(({ role, ready }) => role === 'dead letters' && ready > 0);
  const count = letters.reduce((sum, { ready }) => sum + ready, 0);
  if (count === 0) return [];
  const services = namedServices(...new Set(letters.map(({ service }) => service)));
  const them = count === 1 ? 'it' : 'them';
  const text = `The ${services} could not handle ${them}. Find the cause, then redrive ${them}.`;
  return [notUrgent(counted(count, 'dead letter'), text, 'dead-letters')];
};
