import { HandlerList, type HandlerService, timersWork } from '../../consumers/handler-list.js';
import { anything, type Checks, mustBe, onlyFields } from '../../core/checks.js';
import { EventTypes } from '../../core/event-types.js';
import { checkText, InvalidValue } from '../../core/validation.js';
import type { CronOptions } from '../../engine/consumer-types.js';
import type { TransactionInbox } from '../../postgres/inbox.js';
import { checkTimes, type ScheduleDefinition } from './planned-times.js';
import type { DeclaredSchedule } from './schedules.js';

/** The schedules that one consumer declares with `cron`. */
export class DeclaredSchedules<Tx> {
  private readonly schedules = new Map<string, { readonly definition: ScheduleDefinition; readonly handlers: HandlerList<Tx> }>();

  constructor(
    private readonly consumer: Pick<HandlerList<Tx>, 'name' | 'options'>,
    private readonly shared: HandlerService<Tx>,
  ) {}

  get isEmpty(): boolean {
    return this.schedules.size === 0;
  }

  add(name: string, options: CronOptions, handler: unknown): void {
    const { consumer, shared } = this;
    shared.checkStopped();
    checkCron(name, options);
    const { pattern, timeZone = 'UTC', missed = 'latest' } = options;
    const definition = { pattern, timeZone, missed };
    checkTimes(definition);
    if (this.schedules.has(name)) throw new InvalidValue(`name: ${consumer.name} already has a schedule "${name}"`);
    // The handler gets a list of its own, so that no pattern of the consumer matches a run, and no schema applies.
    const handlers = new HandlerList(consumer.name, consumer.options, { ...shared, types: new EventTypes(undefined) });
    handlers.on('#', handler);
    this.schedules.set(name, { definition, handlers });
  }

  /** Each schedule has its own work, so its runs are never part of a batch. */
  withWork(inbox: TransactionInbox<Tx>): readonly DeclaredSchedule[] {
    return [...this.schedules].map(([name, { definition, handlers }]) => ({
      name,
      ...definition,
      work: { ...handlers.events(inbox), ...timersWork },
    }));
  }
}

/** Throws InvalidValue for a bad name, and for an option that is unknown or has the wrong type. */
const checkCron = (name: string, options: CronOptions): void => {
  checkText('name', name);
  onlyFields(cronChecks)('', options);
  aPattern('pattern', options.pattern);
};

const aPattern = mustBe('text, such as "30 2 * * *"', (value) => typeof value === 'string');

const cronChecks: Checks<CronOptions> = {
  pattern: anything,
  timeZone: checkText,
  missed: mustBe("'latest', 'all' or 'skip'", (value) => value === 'latest' || value === 'all' || value === 'skip'),
};
