import { acknowledgement, answer, answerWith, type Breakpoint, inSequence, message, statement } from './breakpoints.js';
import type { Store } from './stores.js';

/** A step of an order, and the breakpoints just before and just after it. */
export interface Step {
  readonly name: string;
  readonly before: (store: Store) => Breakpoint;
  readonly after: (store: Store) => Breakpoint;
  /** Whether the payment fails at first, so that the message goes through a retry queue. */
  readonly retried?: true;
}

/** A transaction of a service that stores an event of this type. */
const transaction = (database: string, type: string) => ({
  before: (store: Store) => store.commit(database, type, 'before'),
  after: (store: Store) => store.commit(database, type, 'after'),
});

const queue = ({ namespace }: Store): string => `${namespace}.payment`;
const retryQueue = (store: Store): string => `${queue(store)}.retry.1000`;

const steps = {
  commit: { name: 'commit', ...transaction('order', 'order.created') },
  publish: {
    name: 'publish',
    before: () => message('publish', 'order.created', 'before'),
    after: () => message('publish', 'order.created', 'after'),
  },
  confirm: {
    name: 'confirm',
    before: () => acknowledgement('publish', 'order.created', 'before'),
    after: () => acknowledgement('publish', 'order.created', 'after'),
  },
  checkpoint: {
    name: 'checkpoint',
    before: ({ words }) => statement('order', words.checkpoint),
    after: ({ words }) => answer('order', words.checkpoint),
  },
  deliver: {
    name: 'deliver',
    before: () => message('deliver', 'order.created', 'before'),
    after: () => message('deliver', 'order.created', 'after'),
  },
  handle: { name: 'handler commit', ...transaction('payment', 'payment.confirmed') },
  settle: {
    name: 'settle',
    before: () => acknowledgement('deliver', 'order.created', 'before'),
    after: () => acknowledgement('deliver', 'order.created', 'after'),
  },
  retryCopy: {
    name: 'retry copy',
    retried: true,
    before: (store) => message('publish', retryQueue(store), 'before'),
    after: (store) => acknowledgement('publish', retryQueue(store), 'before'),
  },
  retrySettle: {
    name: 'original settled',
    retried: true,
    before: () => acknowledgement('deliver', 'order.created', 'before'),
    after: () => acknowledgement('deliver', 'order.created', 'after'),
  },
  timerClaim: {
    name: 'timer claim',
    before: (store) => inSequence(store.commit('order', 'order.dispatch-due', 'after'), statement('order', store.words.claim)),
    after: ({ words }) => answerWith('order', words.claim, 'order.dispatch-due'),
  },
  timerFire: { name: 'timer fire', ...transaction('order', 'order.sent') },
} satisfies Record<string, Step>;

const allSteps: readonly Step[] = Object.values(steps);

const faults = {
  kill: 'process killed',
  broker: 'broker connection lost',
  database: 'database connection lost',
  confirm: 'confirm lost',
  redelivery: 'message redelivered',
} as const;

type Fault = keyof typeof faults;

const moments = ['before', 'after'] as const;
type Moment = (typeof moments)[number];

/** One fault at one moment of one step. */
export interface Cell {
  readonly step: Step;
  readonly moment: Moment;
  readonly fault: Fault;
  readonly breakpoints: (store: Store) => readonly Breakpoint[];
  /** Whether the order is committed before the fault. */
  readonly committed: boolean;
}

const { commit, publish, confirm, checkpoint, deliver, handle, settle, retryCopy, retrySettle, timerClaim, timerFire } = steps;

/** The steps that use each connection. A lost connection has no effect on other steps. */
const stepsWith: Readonly<Record<'kill' | 'broker' | 'database', readonly Step[]>> = {
  kill: allSteps,
  broker: [commit, publish, confirm, checkpoint, deliver, handle, settle, retryCopy, retrySettle, timerFire],
  database: [commit, publish, confirm, checkpoint, deliver, handle, settle, retryCopy, timerClaim, timerFire],
};

const cellsOf = (step: Step, moment: Moment): readonly Cell[] =>
  (['broker', 'database', 'kill'] as const)
    .filter((fault) => stepsWith[fault].includes(step))
    .map((fault) => ({
      step,
      moment,
      fault,
      breakpoints: (store) => [step[moment](store)],
      committed: step !== commit || moment === 'after',
    }));

/** An acknowledgement is lost. Its connection is reset when the effects of the message are there. */
const lostAcknowledgements: readonly Cell[] = (
  [
    [
      confirm,
      'confirm',
      () => [acknowledgement('publish', 'order.created', 'lost'), acknowledgement('deliver', 'order.created', 'after')],
    ],
    [
      retryCopy,
      'confirm',
      (store: Store) => [acknowledgement('publish', retryQueue(store), 'lost'), message('deliver', queue(store), 'after')],
    ],
    [
      settle,
      'redelivery',
      () => [acknowledgement('deliver', 'order.created', 'lost'), acknowledgement('deliver', 'payment.confirmed', 'after')],
    ],
    [
      retrySettle,
      'redelivery',
      // Waits for the payment, because one acknowledgement could be for the copy, too.
      (store: Store) => [acknowledgement('deliver', 'order.created', 'lost'), handle.after(store)],
    ],
  ] as const
).map(([step, fault, breakpoints]) => ({ step, moment: 'before', fault, breakpoints, committed: true }));

/** By row. The last fault of each row kills the process. */
export const cells: readonly Cell[] = allSteps.flatMap((step) =>
  moments.flatMap((moment) => [
    ...lostAcknowledgements.filter((cell) => cell.step === step && cell.moment === moment),
    ...cellsOf(step, moment),
  ]),
);

export const nameOf = ({ step, moment, fault }: Cell): string => `${step.name}, ${moment}: ${faults[fault]}`;

/** The matrix in Markdown: a row for each moment of a step, a column for each fault. */
export const renderMatrix = (): readonly string[] => {
  const columns = Object.keys(faults) as Fault[];
  const has = (step: Step, moment: Moment, fault: Fault): boolean =>
    cells.some((cell) => cell.step === step && cell.moment === moment && cell.fault === fault);
  return [
    `| step | moment | ${columns.map((fault) => faults[fault]).join(' | ')} |`,
    `| --- | --- | ${columns.map(() => '---').join(' | ')} |`,
    ...allSteps.flatMap((step) =>
      moments.map(
        (moment) => `| ${step.name} | ${moment} | ${columns.map((fault) => (has(step, moment, fault) ? '×' : '')).join(' | ')} |`,
      ),
    ),
  ];
};
