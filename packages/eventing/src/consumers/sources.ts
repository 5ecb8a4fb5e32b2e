import type { CloudEvent } from '../core/event.js';
import type { Inbox, Message, Processor, RetryPolicy } from '../core/ports.js';
import type { ConsumerOptions, RateLimit } from '../engine/consumer-types.js';
import { isFailed } from '../engine/failures.js';
import type { PrefetchOptions } from '../engine/prefetch.js';
import type { Work } from '../engine/tasks.js';
import type { Watchdog } from '../engine/watchdog.js';
import type { ClaimLoop } from '../queue/claim-loop.js';
import { eventsTable } from '../queue/events.js';
import { LaneStore } from '../queue/lanes.js';
import { orderedTable } from '../queue/ordered.js';
import type { QueueReaderOptions } from '../queue/reader.js';
import type { QueueTable } from '../queue/table.js';
import { defaultTimersTable, namedTimersTable } from '../queue/timers.js';
import type { CatchUp } from './catch-up.js';
import type { ClaimBudget } from './claim-budget.js';
import type { TimersOptions } from './event-sourced-timers.js';
import type { PostponedMessageStore } from './postponed-message-store.js';

export interface ConsumerDefinition {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly name: string;
  /** Empty if the consumer has only schedules. It then needs no queue, and leaves events and timers to other instances. */
  readonly patterns: readonly string[];
  readonly policy: RetryPolicy;
  readonly inbox: Pick<Inbox, 'countTry' | 'forgetTries'>;
  readonly events: Work;
  /**
   * The consumer's slots, in which handlers that can be slow run concurrently. Without slots, one batch runs after another, as the
   * shop's event-sourced services require.
   */
  readonly places?: PrefetchOptions;
  /** Handles a timer and deletes it. Needs slots (`places`). */
  readonly timers?: Work | undefined;
  /** Like `timers`, for a named consumer. */
  readonly namedTimers?: Work | undefined;
  /** The types of the named timers that are deadlines for events. See `CatchUp`. */
  readonly deadlineTypes?: readonly string[];
  /** The events of a batch have equal keys. Needs slots (`places`). */
  readonly batchKeyOf?: ((event: CloudEvent) => string) | undefined;
  readonly ordered?: boolean;
  readonly exchange?: string | undefined;
  /** Whether the user decodes its messages. */
  readonly hasDecode?: boolean;
  readonly timeoutMs?: number | undefined;
  /** See `Subscription`. */
  readonly pauseWhenBusyMs?: number | undefined;
  /** See `SchedulerOptions`. */
  readonly defersTimeouts?: boolean;
  /** How many deliveries of one event type must fail in a row before that type is slowed down. Default 10. */
  readonly throttleAfter?: number;
  /** Needs slots (`places`). */
  readonly rateLimit?: RateLimit | undefined;
  /**
   * If present, all messages wait in eventing.jobs, and are claimed by group and priority (see queue/lanes.ts). Needs slots (`places`).
   */
  readonly lanes?: Pick<ConsumerOptions, 'group' | 'priorityBy' | 'trackJobs'> | undefined;
}

/** A table that a consumer reads, and what handles its jobs. */
export interface WorkSource extends Pick<
  QueueReaderOptions,
  'table' | 'process' | 'filter' | 'createStore' | 'aroundClaim' | 'onClaimed' | 'onSettled'
> {
  /** The kind of wake-up that triggers a claim. Without one, the source relies on polling. */
  readonly wakesOn?: 'queue' | 'timers' | undefined;
}

export type BeforeDeadLetter = NonNullable<QueueReaderOptions['beforeDeadLetter']>;

/** What a source can use of its consumer. */
export interface ConsumerContext {
  readonly definition: ConsumerDefinition;
  /** Handles an event with the consumer's handlers. */
  readonly process: Processor;
  /** Passes other work to the consumer's slots. */
  readonly processorOf: (work: Work) => Processor;
  /** Makes the reader of a table claim now. */
  readonly expect: (table: QueueTable) => void;
  /** Runs `beforeDeadLetter` of all features, for a source that stores a dead letter itself. */
  readonly beforeDeadLetter: BeforeDeadLetter;
  readonly watchdog: Watchdog;
  readonly onError: (error: unknown) => void;
}

/** What a feature adds to a consumer. */
export interface ConsumerExtension {
  readonly sources: readonly WorkSource[];
  /** Wraps the processor of eventing.jobs, where redriven dead letters of every kind arrive. */
  readonly aroundEvents?: (process: Processor) => Processor;
  /** Wraps the processor of a named consumer's timers. */
  readonly aroundTimers?: (process: Processor) => Processor;
  /** Called before a dead letter of any kind is stored, and again if it rejects. If it resolves with false, there is no dead letter. */
  readonly beforeDeadLetter?: BeforeDeadLetter;
}

interface SourcesOptions {
  readonly extensions: readonly ConsumerExtension[];
  readonly loop: ClaimLoop;
  /** Present if the consumer claims from lanes. */
  readonly budget: ClaimBudget | undefined;
  /** Makes the reader of a table claim, although no job was written. */
  readonly wake: (table: QueueTable) => void;
  /** Whether the consumer may have events in the tables of ordered consumers. */
  readonly readsOrdered: boolean;
  readonly postponed: PostponedMessageStore;
  readonly catchUp: CatchUp | undefined;
  readonly onTimerFailure: TimersOptions['onFailure'];
}

/** The sources of a consumer: those for its handlers, and those that features add. */
export const sourcesOf = (
  { definition, process, processorOf, expect, onError }: ConsumerContext,
  { extensions, loop, budget, wake, readsOrdered, postponed, catchUp, onTimerFailure }: SourcesOptions,
): readonly WorkSource[] => {
  const { patterns, ordered, timers, namedTimers, lanes, places: slots } = definition;
  // The wake-up 'queue' goes to the one table in which this consumer expects its new events. The other table relies on polling.
  const tableOfNewEvents = ordered ? orderedTable : eventsTable;
  const wakeUpOf = (table: QueueTable): WorkSource['wakesOn'] => (table === tableOfNewEvents ? 'queue' : undefined);
  const storeOf = ({ decode }: Work, { isTimers }: { readonly isTimers: boolean }): WorkSource['createStore'] => {
    if (!lanes || !budget) return undefined;
    return (options) =>
      new LaneStore(options, {
        loop,
        group: lanes.group,
        priorityBy: lanes.priorityBy,
        batchSize: slots?.batchSize ?? 1,
        isTimers,
        hasUniqueIds: !isTimers && Boolean(lanes.trackJobs),
        subjectLimits: budget.subjectLimits,
        decode,
        onReady: () => wake(options.table),
        // A group's events and timers share its limits. This claim has let the other kind go first, so wake the reader of that kind.
        onYield: () => wake(isTimers ? eventsTable : namedTimersTable),
        onError,
      });
  };
  const sourcesOfFeatures = extensions.flatMap(({ sources }) => sources);
  if (patterns.length === 0) return sourcesOfFeatures;
  const sources: WorkSource[] = [];
  if (timers)
    sources.push({
      table: defaultTimersTable,
      process: processorOf({ ...timers, finalReasons: ['crashed', 'rejected'] }),
      wakesOn: 'timers',
      onSettled: ({ key, rounds, message }, outcome) => {
        if (!isFailed(outcome)) return;
        // Only a timer that could be read has an event in its failure.
        const event = outcome.failure.event && timers.decode(message as Message);
        onTimerFailure?.(outcome.failure, { key, failedDeliveries: rounds, ...(event && { event }) });
      },
    });
  if (namedTimers)
    sources.push({
      table: namedTimersTable,
      process: extensions.reduce(
        (inner, { aroundTimers }) => aroundTimers?.(inner) ?? inner,
        catchUp?.aroundTimers(processorOf(namedTimers)) ?? processorOf(namedTimers),
      ),
      createStore: storeOf(namedTimers, { isTimers: true }),
      wakesOn: 'timers',
      // Events of the timer's group may have waited for it.
      onSettled: lanes && (() => wake(eventsTable)),
      onClaimed: ({ overdueMs }) => catchUp?.noteOverdue(overdueMs),
    });
  sources.push({
    table: eventsTable,
    process: extensions.reduce((inner, { aroundEvents }) => aroundEvents?.(inner) ?? inner, process),
    createStore: storeOf(definition.events, { isTimers: false }),
    wakesOn: wakeUpOf(eventsTable),
    onClaimed: ({ claimedUpTo }) => postponed.reach(claimedUpTo),
  });
  if (readsOrdered)
    sources.push({
      table: orderedTable,
      process,
      wakesOn: wakeUpOf(orderedTable),
      // Once an event is done, or a job had no message to handle, the next event of the subject may be due.
      onSettled: ({ message }, outcome) => {
        if (!message || outcome.type === 'done') expect(orderedTable);
      },
    });
  return [...sources, ...sourcesOfFeatures];
};
