import type { NewRepeatingTimer, NewTimer } from '../../consumers/new-events.js';
import type { ConsumerContext } from '../../consumers/sources.js';
import { anything, onlyFields } from '../../core/checks.js';
import { batched } from '../../core/collections.js';
import { type CloudEvent, newId } from '../../core/event.js';
import { done, type Envelope, type Message, type Outcome, type Processor } from '../../core/ports.js';
import { checkText, InvalidValue } from '../../core/validation.js';
import { afterOutage } from '../../engine/uncounted-retries.js';
import { millisecondsOf } from '../../postgres/sql.js';
import { storeDeadLetter } from '../../queue/dead-letters.js';
import { replaceRun } from '../../queue/timer-changes.js';
import type { Feature, RuntimeContext } from '../../runtime/parts.js';
import { checkTimes, planOf, timesOf } from './planned-times.js';

type Repeat = NonNullable<Envelope['repeat']>;

/** Returns the first run of a repeating timer, and its planned times. Throws InvalidValue for an invalid `cron`. */
export const firstRunOf = (
  { cron, ...timer }: NewRepeatingTimer,
  now: Date,
): { readonly first: NewTimer; readonly repeat: Repeat } => {
  const { at, inMs, consumer } = timer as Partial<Record<keyof NewTimer, unknown>>;
  if (at !== undefined || inMs !== undefined) throw new InvalidValue('cron: give only one of at, inMs and cron');
  if (consumer === undefined) throw new InvalidValue('consumer: a timer with cron needs a named consumer');
  onlyFields({ pattern: anything, timeZone: checkText })('cron', cron);
  checkText('cron.pattern', cron.pattern);
  const repeat = { pattern: cron.pattern, timeZone: cron.timeZone ?? 'UTC' };
  try {
    checkTimes({ ...repeat, missed: 'latest' });
  } catch (error) {
    throw new InvalidValue(`cron.${(error as Error).message}`, { cause: error });
  }
  return { first: { ...timer, at: new Date(timesOf(repeat)(now.getTime())) }, repeat };
};

/** A repeating timer is an ordinary timer, whose row is replaced by its next run when a run has ended. */
export const repeatingTimersFeature: Feature = (context) => ({
  extend: (consumer) => ({ sources: [], aroundTimers: (process) => new RepeatingTimers(context, consumer, process).process }),
});

class RepeatingTimers {
  constructor(
    private readonly context: RuntimeContext,
    private readonly consumer: ConsumerContext,
    private readonly inner: Processor,
  ) {}

  readonly process: Processor = (messages, signal) => {
    if (!messages.some(({ envelope }) => envelope?.repeat)) return this.inner(messages, signal);
    return Promise.all(messages.map((message) => this.run(message, signal)));
  };

  private async run(claimed: Message, signal: AbortSignal): Promise<Outcome> {
    const repeat = claimed.envelope?.repeat;
    const { definition, beforeDeadLetter, onError } = this.consumer;
    try {
      const message = repeat ? await this.skipMissed(claimed, repeat) : claimed;
      const [outcome = done] = await this.inner([message], signal);
      if (!repeat || outcome.type === 'retry' || outcome.type === 'release') return outcome;
      const event = eventOf(message);
      const next = timesOf(repeat)(Date.parse(event.time));
      if (next === Infinity) return outcome;
      // The letter has the id of the run, so if these steps are repeated after a crash, no second letter is stored.
      if (outcome.type === 'park' && (await beforeDeadLetter(message, outcome.failure)))
        await storeDeadLetter(this.context.log.database, definition.name, message, { ...outcome.failure, letterId: event.id });
      await this.moveTo(event, newId(), next);
      return done;
    } catch (error) {
      onError(error);
      return afterOutage(definition.policy, error);
    }
  }

  /** After a gap, only the latest missed time runs. A run that has begun keeps its time. */
  private async skipMissed(message: Message, repeat: Repeat): Promise<Message> {
    const hasBegun = message.failedDeliveries > 0 || message.redelivered || message.postponed;
    if (hasBegun) return message;
    const event = eventOf(message);
    const planned = Date.parse(event.time);
    const now = (await this.readNow(undefined)) + this.context.offsetMs();
    const [latest = planned] = planOf({ ...repeat, missed: 'latest' }, planned, now).runs;
    if (latest === planned) return message;
    await this.moveTo(event, event.id, latest);
    return { ...message, body: Buffer.from(JSON.stringify({ ...event, time: new Date(latest).toISOString() })) };
  }

  private async moveTo({ id }: CloudEvent, nextId: string, time: number): Promise<void> {
    const { log, offsetMs } = this.context;
    await replaceRun(log.database, { id, nextId, due: time - offsetMs(), time: new Date(time).toISOString() });
  }

  private readonly readNow = batched(async (calls: readonly undefined[]) => {
    const [row] = await this.context.log.database.query<{ now: number | string }>({
      text: `select ${millisecondsOf('now()')} as now`,
    });
    return calls.map(() => Number(row?.now));
  });
}

const eventOf = ({ body }: Message): CloudEvent => JSON.parse(Buffer.from(body).toString()) as CloudEvent;
