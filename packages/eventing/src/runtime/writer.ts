import type { NewEvent, NewTimer, NewTimerIn } from '../consumers/new-events.js';
import type { DatabaseClient } from '../core/database-client.js';
import { causationOf, dataSchemaOf, newId } from '../core/event.js';
import type { EventTypes } from '../core/event-types.js';
import { addExtensions, type ExtensionValues } from '../core/extensions.js';
import { currentTrace } from '../core/tracing.js';
import { checkEvent, checkText } from '../core/validation.js';
import type { HandlerScope } from '../engine/handler-scope.js';
import type { Written } from '../outbox/log.js';
import { appendToOutbox, type EventMetadata } from '../outbox/outbox.js';
import { explainMissingSchema } from '../postgres/schema-errors.js';
import { cancelTimerIn, setTimer, type TimerToSet } from '../queue/timer-changes.js';
import type { Clock } from './clock.js';
import { checkTimer } from './options.js';

interface WriterOptions<Tx> {
  readonly service: string;
  readonly namespace: string;
  readonly database: DatabaseClient<Tx>;
  readonly scope: HandlerScope<Tx>;
  readonly clock: Clock;
  readonly types: EventTypes;
  /** The option `extensions`. */
  readonly extensions: (() => unknown) | undefined;
  readonly onWritten: (written: Written) => void;
}

/** A copy of an event as it was at the call. */
interface Checked extends Pick<NewEvent, 'type' | 'subject' | 'data' | 'eventId' | 'correlationId'> {
  /** Default 1. */
  readonly version?: number;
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
    if (clock.mayBeBehind) await this.followClock(tx);
    const time = clock.now().toISOString();
    const rows = checked.map((event) => {
      const { type, version, subject, data, eventId = newId(), correlationId = usual.correlationid, extensions } = event;
      const metadata = { ...usual, correlationid: correlationId, ...(extensions && { extensions }) };
      return { id: eventId, type, version, subject, time, data, metadata };
    });
    const mayRepeatIds = checked.some(({ eventId }) => eventId !== undefined);
    const transactionId = await appendToOutbox(database, tx, service, rows, mayRepeatIds).catch(explainMissingSchema);
    this.notifyAfter(tx, { events: rows.map(({ id }) => ({ id })), nextTimer: Infinity, transactionId });
  }

  /** `repeat` is for a timer whose `at` is the first of its planned times. */
  async schedule(tx: Tx, timer: NewTimer | NewTimerIn, repeat?: TimerToSet['repeat']): Promise<void> {
    const { key, inMs, consumer: name } = timer;
    const { clock } = this.options;
    const at = checkTimer(timer);
    const { eventId, correlationId, extensions, version = 1, ...event } = await this.check(timer, this.commonExtensions());
    if (clock.mayBeBehind) await this.followClock(tx);
    // Rows are stored in the database's time, so a given `at` loses the offset by which tests have moved the clock. `inMs` never had it.
    const due = new Date(at.getTime() - (inMs === undefined ? clock.offsetMs : 0));
    // All releases turn each field of the metadata into an attribute of the timer's event.
    const metadata = {
      ...extensions,
      ...(correlationId && { correlationid: correlationId }),
      ...(eventId && { eventid: eventId }),
      ...(version > 1 && { dataschema: dataSchemaOf(event.type, version) }),
    };
    const keepsExisting = timer.ifExists === 'keep';
    await this.setTimer(
      tx,
      { key, due, inMs, ...event, metadata, keepsExisting, repeat },
      name && `${this.options.service}.${name}`,
    );
  }

  /** Sets a timer that was checked before. `consumer` is `SERVICE.NAME`. */
  async setTimer(tx: Tx, timer: Omit<TimerToSet, 'id'>, consumer: string | undefined): Promise<void> {
    const { service, database, scope } = this.options;
    const { offsetMs } = this.options.clock;
    if ((await scope.guard?.(tx, timer.key, timer.keepsExisting)) === false) return;
    const row = { ...timer, id: newId(), metadata: { ...this.flow(), ...timer.metadata } };
    const transactionId = await setTimer(database, tx, { service, consumer, offsetMs }, row).catch(explainMissingSchema);
    this.notifyAfter(tx, { events: [], nextTimer: timer.due.getTime(), consumer, transactionId });
  }

  async cancel(tx: Tx, key: string): Promise<boolean> {
    const { service, database, scope } = this.options;
    if ((await scope.guard?.(tx, key)) === false) return false;
    return cancelTimerIn(database, tx, service, key).catch(explainMissingSchema);
  }

  /** The extensions that the option `extensions` returns. */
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
    return { type, version: types.versionOf(type), subject, data, eventId, correlationId, extensions };
  }

  private followClock(tx: Tx): Promise<void> {
    const { database, clock } = this.options;
    return clock.follow({ query: (statement) => database.queryIn(tx, statement) }).catch(explainMissingSchema);
  }

  /** Correlation, cause and trace of the event that is being handled, or new ones. */
  private flow(): Pick<EventMetadata, 'correlationid' | 'causationid' | 'traceparent'> {
    const cause = this.options.scope.event;
    const causationid = cause && causationOf(cause);
    return {
      correlationid: cause?.correlationid ?? newId(),
      ...(causationid === undefined ? {} : { causationid }),
      traceparent: currentTrace(cause),
    };
  }

  /** Calls `onWritten` when the transaction has ended, or at once if the database client does not report the end. */
  private notifyAfter(tx: Tx, { transactionId, ...work }: Written): void {
    const { database, onWritten } = this.options;
    const end = database.endOf?.(tx);
    const written = end ? { ...work, isOpen: false } : { ...work, isOpen: true, transactionId };
    const notify = (): void => onWritten(written);
    if (end) end.then(notify, notify);
    else notify();
  }
}
