import { decodeEnvelope } from '../core/codec.js';
import type { Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import type { Message, Outcome, Problem, Processor } from '../core/ports.js';
import { done, release } from '../handling/retries.js';
import type { Work } from '../handling/scheduler.js';
import { TableQueue, type TableQueueOptions } from '../postgres/table-queue.js';
import { type Run, Runs } from './runs.js';
import { addRun, declareSchedules, keepSchedules, type NamedSchedule } from './schedule-rows.js';

/** A schedule that this instance declares. */
export interface DeclaredSchedule extends NamedSchedule {
  readonly work: Work;
}

interface SchedulesOptions extends Omit<TableQueueOptions, 'process'> {
  readonly database: Queryable;
  readonly consumer: string;
  readonly declared: readonly DeclaredSchedule[];
  /** How far tests have moved the time. */
  readonly offsetMs: () => number;
  /** Gives work to the places of the consumer. */
  readonly processorOf: (work: Work) => Processor;
}

const keepEachMs = 3_600_000;

/** Runs the schedules of one consumer. Any number of instances can do so at once. */
export class Schedules {
  readonly names: readonly string[];
  private readonly queue: TableQueue<Run>;
  private keeping: NodeJS.Timeout | undefined;

  constructor(private readonly options: SchedulesOptions) {
    const { declared, processorOf, watchdog } = options;
    const processors = new Map(declared.map(({ name, work }) => [name, processorOf(work)]));
    const process = oneByOne((message) => processors.get(message.envelope?.routingKey ?? ''));
    this.names = [...processors.keys()];
    const onStuck = (error: unknown): void => {
      watchdog?.begin();
      watchdog?.failed(error);
    };
    const runs = new Runs({ ...options, names: this.names, onEnd: () => this.queue.expect(), onStuck });
    this.queue = new TableQueue(runs, { ...options, process });
  }

  /** From now on, the definitions of this instance hold. */
  async declare(): Promise<void> {
    const { database, consumer, declared, offsetMs } = this.options;
    if (declared.length > 0) await declareSchedules(database, consumer, declared, offsetMs());
  }

  start(): void {
    const { database, consumer, onError } = this.options;
    if (this.names.length === 0 || !this.queue.attached) return;
    this.queue.start();
    this.keeping ??= setInterval(() => void keepSchedules(database, consumer, this.names).catch(onError), keepEachMs).unref();
  }

  problems(): readonly Problem[] {
    return this.queue.problems();
  }

  drain(): Promise<void> {
    clearInterval(this.keeping);
    return this.queue.drain();
  }

  /**
   * A redriven run comes back among the consumer's events. It returns to its schedule, so that it overlaps no other run. If the schedule has been
   * deleted, `process` gets it.
   */
  withRedrives(process: Processor): Processor {
    const { database, consumer, offsetMs } = this.options;
    const giveBack: Processor = async (messages, signal) => {
      const run = messages[0] && readRun(messages[0]);
      if (!run || !(await addRun(database, consumer, run.type, run.time, offsetMs()))) return process(messages, signal);
      this.queue.expect();
      return [done];
    };
    const isRun = ({ envelope }: Message): boolean => envelope?.kind === 'schedule';
    const each = oneByOne((message) => (isRun(message) ? giveBack : process));
    return (messages, signal) => (messages.some(isRun) ? each : process)(messages, signal);
  }
}

/** Undefined when an operator's edit has left no event. */
const readRun = ({ body }: Message): CloudEvent | undefined => {
  try {
    return decodeEnvelope({}, body);
  } catch {
    return undefined;
  }
};

const oneByOne =
  (processorFor: (message: Message) => Processor | undefined): Processor =>
  (messages, signal) =>
    Promise.all(
      messages.map(async (message): Promise<Outcome> => (await processorFor(message)?.([message], signal))?.[0] ?? release),
    );
