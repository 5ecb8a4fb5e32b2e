import type { DatabaseClient } from '../core/database-client.js';
import { newId } from '../core/event.js';
import type { EventTypes } from '../core/event-types.js';
import { addExtensions, type ExtensionValues } from '../core/extensions.js';
import { currentTrace } from '../core/tracing.js';
import { checkEvent, checkText } from '../core/validation.js';
import type { Handling } from '../handling/handling.js';
import type { NewEvent, NewTimer, NewTimerIn } from '../new-events.js';
import { checkTimer } from '../options.js';
import type { Written } from '../outbox/log.js';
import { appendToOutbox, type EventMetadata } from '../outbox/outbox.js';
import { setNamedTimer } from '../postgres/named-timers.js';
import { explainMissingSchema } from '../postgres/schema.js';
import { cancelTimerIn, causationOf, setTimer, type TimerToSet } from '../postgres/timer-rows.js';
import type { Clock } from './clock.js';

interface WriterOptions<Tx> {
  readonly service: string;
  readonly namespace: string;
  readonly database: DatabaseClient<Tx>;
  readonly handling: Handling<Tx>;
  readonly clock: Clock;
  readonly types: EventTypes;
  /** The option `extensions`. */
  readonly extensions: (() => unknown) | undefined;
  readonly onWritten: (written: Written) => void;
}

/** A copy of an event as it was at the call. */
interface Checked extends Pick<NewEvent, 'type' | 'subject' | 'data' | 'eventId' | 'correlationId'> {
  readonly extensions: ExtensionValues | undefined;
}

/** Checks events and timers, and writes them in the caller's transaction. */
export class Writer<Tx> {
  constructor(private readonly options: WriterOptions<Tx>) {}

  async publish(tx: Tx, events: readonly NewEvent[]): Promise<void> {
    if (events.length === 0) return;
    const common = this.commonExtensions();
    await this.append(tx, await Promise.all(Array.from(events, (event) => this.check(event, common))));
  }

  /** Publishes events that were checked before. */
  async append(tx: Tx, checked: readonly Checked[]): Promise<void> {
    const { service, database, clock } = this.options;
    const usual = { source: `/${service}`, actor: service, ...this.flow() };
    const time = clock.now().toISOString();
    const rows = checked.map(({ type, subject, data, eventId = newId(), correlationId = usual.correlationid, extensions }) => {
      const metadata = { ...usual, correlationid: correlationId, ...(extensions && { extensions }) };
      return { id: eventId, type, subject, time, data, metadata };
    });
    const transactionId = await appendToOutbox(database, tx, service, rows).catch(explainMissingSchema);
    this.notifyAfter(tx, { events: rows.map(({ id }) => ({ id })), nextTimer: Infinity, transactionId });
  }

  async schedule(tx: Tx, timer: NewTimer | NewTimerIn): Promise<void> {
    const { key, inMs, consumer: name } = timer;
    // Rows have the time of the database.
    const due = new Date(checkTimer(timer).getTime() - (inMs === undefined ? this.options.clock.offsetMs : 0));
    const { eventId, correlationId, extensions, ...event } = await this.check(timer, this.commonExtensions());
    // Every release makes each field of this an attribute of the timer's event.
    const metadata = {
      ...extensions,
      ...(correlationId && { correlationid: correlationId }),
      ...(eventId && { eventid: eventId }),
    };
    await this.setTimer(tx, { key, due, inMs, ...event, metadata }, name && `${this.options.service}.${name}`);
  }

  /** Sets a timer that was checked before. `consumer` is `SERVICE.NAME`. */
  async setTimer(tx: Tx, timer: Omit<TimerToSet, 'id'>, consumer: string | undefined): Promise<void> {
    const { service, database, handling } = this.options;
    const { offsetMs } = this.options.clock;
    await handling.deleteOwnTimer(tx, timer.key);
    const row = { ...timer, id: newId(), metadata: { ...this.flow(), ...timer.metadata } };
    const transactionId = await (
      consumer ? setNamedTimer(database, tx, { service, consumer, offsetMs }, row) : setTimer(database, tx, service, row)
    ).catch(explainMissingSchema);
    this.notifyAfter(tx, { events: [], nextTimer: timer.due.getTime(), consumer, transactionId });
  }

  async cancel(tx: Tx, key: string): Promise<boolean> {
    const { service, database, handling } = this.options;
    await handling.deleteOwnTimer(tx, key);
    return cancelTimerIn(database, tx, service, key).catch(explainMissingSchema);
  }

  /** Those of the option `extensions`. */
  commonExtensions(): ExtensionValues | undefined {
    const { extensions } = this.options;
    return addExtensions('extensions()', extensions?.());
  }

  private async check(event: NewEvent, common: ExtensionValues | undefined): Promise<Checked> {
    const { types, namespace } = this.options;
    // A caller can pass any value. `checkEvent` then throws the error.
    const { eventId, correlationId, extensions: own } = Object(event) as NewEvent;
    if (eventId !== undefined) checkText('eventId', eventId);
    if (correlationId !== undefined) checkText('correlationId', correlationId);
    const extensions = addExtensions('extensions', own, common);
    const { type, subject, data } = await checkEvent(event, types.schemaOf, namespace);
    types.check(type);
    return { type, subject, data, eventId, correlationId, extensions };
  }

  /** Correlation, cause and trace of the event that is being handled, or new ones. */
  private flow(): Pick<EventMetadata, 'correlationid' | 'causationid' | 'traceparent'> {
    const cause = this.options.handling.event;
    const causationid = cause && causationOf(cause);
    return {
      correlationid: cause?.correlationid ?? newId(),
      ...(causationid === undefined ? {} : { causationid }),
      traceparent: currentTrace(cause),
    };
  }

  /** Where the client does not report the end of a transaction, notifies at once. */
  private notifyAfter(tx: Tx, { transactionId, ...work }: Written): void {
    const { database, onWritten } = this.options;
    const end = database.endOf?.(tx);
    const written = end ? { ...work, isOpen: false } : { ...work, isOpen: true, transactionId };
    const notify = (): void => onWritten(written);
    if (end) end.then(notify, notify);
    else notify();
  }
}
