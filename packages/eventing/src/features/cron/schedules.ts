import type { ConsumerContext, ConsumerExtension, WorkSource } from '../../consumers/sources.js';
import { readEnvelope } from '../../core/codec.js';
import { groupBy } from '../../core/collections.js';
import type { GaugeName, Labels, Reading } from '../../core/metrics.js';
import { done, type Message, type Outcome, type Processor, release } from '../../core/ports.js';
import type { Work } from '../../engine/tasks.js';
import type { Expiry } from '../../outbox/retention.js';
import { eventsTable } from '../../queue/events.js';
import type { Part, RuntimeContext } from '../../runtime/parts.js';
import { planRuns, runsTable } from './runs.js';
import { addRun, declareSchedules, dormantSchedules, findOutdated, listSchedules, type NamedSchedule } from './schedule-rows.js';

/** A schedule that this instance declares. */
export interface DeclaredSchedule extends NamedSchedule {
  readonly work: Work;
}

/** Runs the schedules that a service's consumers declare. Any number of instances can do so at once. */
export class Schedules implements Part {
  readonly queueTables = [runsTable];
  readonly expiries: readonly Expiry[];
  private readonly declared: readonly (DeclaredSchedule & { readonly consumer: string })[];

  constructor(
    private readonly context: RuntimeContext,
    consumers: readonly { readonly name: string; readonly schedules?: readonly DeclaredSchedule[] }[],
  ) {
    this.expiries = [dormantSchedules(context.log.service)];
    this.declared = consumers.flatMap(({ name: consumer, schedules = [] }) =>
      schedules.map((schedule) => ({ ...schedule, consumer })),
    );
  }

  namesOf(consumer: string): readonly string[] {
    return this.declared.flatMap((schedule) => (schedule.consumer === consumer ? schedule.name : []));
  }

  /** From now on, the definitions of this instance apply. */
  register(): Promise<void> {
    return this.declare(this.declared);
  }

  /** When a newer instance has gone, the definitions of this one apply again. */
  async onHeartbeat(): Promise<void> {
    const { log, instanceId } = this.context;
    if (this.declared.length > 0) await this.declare(await findOutdated(log.database, instanceId, this.declared));
  }

  extend(consumer: ConsumerContext): ConsumerExtension {
    const { name, patterns } = consumer.definition;
    const aroundEvents = (process: Processor): Processor => this.withRedrives(consumer, process);
    if (this.namesOf(name).length === 0) return { sources: [], aroundEvents };
    // A consumer without handlers leaves events to other instances, and claims only redriven runs. Their type and subject are both
    // the schedule's name.
    const redriven = {
      table: eventsTable,
      process: aroundEvents(consumer.process),
      filter: () => ({ only_redriven_runs: true }) as const,
    };
    return { sources: [this.sourceOf(consumer), ...(patterns.length === 0 ? [redriven] : [])], aroundEvents };
  }

  async readGauges(labelsOf: (consumer: string) => Labels): Promise<readonly Reading[]> {
    const { database, service } = this.context.log;
    return (await listSchedules(database, service)).flatMap(({ consumer, name, state, nextRun, lastRun }) => {
      const labels = { ...labelsOf(consumer), schedule: name };
      const timeAs = (gauge: GaugeName, time: string | null): readonly Reading[] =>
        time === null ? [] : [{ name: gauge, labels, value: Date.parse(time) / 1_000 }];
      return [
        { name: 'ordermill_schedule_dormant' as const, labels, value: Number(state === 'dormant') },
        ...timeAs('ordermill_schedule_next_run_timestamp_seconds', state === 'dormant' ? null : nextRun),
        ...timeAs('ordermill_schedule_last_run_timestamp_seconds', lastRun),
      ];
    });
  }

  private async declare(schedules: Schedules['declared']): Promise<void> {
    const { log, offsetMs } = this.context;
    for (const [consumer, own] of groupBy(schedules, (schedule) => schedule.consumer))
      await declareSchedules(log.database, consumer, own, offsetMs());
  }

  private sourceOf({ definition: { name: consumer }, processorOf, expect, watchdog, onError }: ConsumerContext): WorkSource {
    const { log, offsetMs } = this.context;
    const own = this.declared.filter((schedule) => schedule.consumer === consumer);
    const processors = new Map(own.map(({ name, work }) => [name, processorOf(work)]));
    const names = [...processors.keys()];
    // A due run that cannot be planned shows as a stall. Each poll tries it again.
    const onUnreadable = (error: Error): void => {
      watchdog.begin();
      watchdog.failed(error);
      onError(error);
    };
    return {
      table: runsTable,
      filter: () => ({ only_types: names }),
      process: oneByOne((message) => processors.get(message.envelope?.routingKey ?? '')),
      aroundClaim: async (claim, limit) => {
        const nextMs = await planRuns({ database: log.database, consumer, names, offsetMs: offsetMs(), onUnreadable }, limit);
        return nextMs > 0 ? nextMs : claim();
      },
      // The next run may be due already.
      onSettled: (_run, outcome) => {
        if (outcome.type === 'done' || outcome.type === 'park') expect(runsTable);
      },
    };
  }

  /**
   * A redriven run arrives among the consumer's events. It returns to its schedule, so that it overlaps no other run. If the schedule has been
   * deleted, `process` gets it.
   */
  private withRedrives({ definition, expect }: ConsumerContext, process: Processor): Processor {
    const { log, offsetMs } = this.context;
    const returnToSchedule: Processor = async (messages, signal) => {
      const run = messages[0] && readEnvelope(messages[0].body);
      if (!run || !(await addRun(log.database, definition.name, run.type, run.time, offsetMs())))
        return process(messages, signal);
      expect(runsTable);
      return [done];
    };
    const isRun = ({ envelope }: Message): boolean => envelope?.kind === 'schedule';
    const each = oneByOne((message) => (isRun(message) ? returnToSchedule : process));
    return (messages, signal) => (messages.some(isRun) ? each : process)(messages, signal);
  }
}

/** Passes each message separately, but concurrently, to its processor. A message without a processor is released. */
const oneByOne =
  (processorFor: (message: Message) => Processor | undefined): Processor =>
  (messages, signal) =>
    Promise.all(
      messages.map(async (message): Promise<Outcome> => (await processorFor(message)?.([message], signal))?.[0] ?? release),
    );
