import type { HandlerService } from '../../consumers/handler-list.js';
import { UnreadableMessage } from '../../core/codec.js';
import type { DatabaseClient, Queryable } from '../../core/database-client.js';
import { contextOf } from '../../core/errors.js';
import { type CloudEvent, newId, timerSource } from '../../core/event.js';
import { extensionsOf, type ExtensionValues } from '../../core/extensions.js';
import { toText } from '../../core/thrown.js';
import { checkEvent, checkText, type Schema, validate } from '../../core/validation.js';
import type { HandlerContext } from '../../engine/consumer-types.js';
import { PermanentError } from '../../engine/failures.js';
import { storable } from '../../postgres/sql.js';
import type { Clock } from '../../runtime/clock.js';
import type { Writer } from '../../runtime/writer.js';
import { Decision, type Rules } from './decision.js';
import { type EarlyEvent, EarlyEvents, earlyIdOf } from './early-events.js';
import { isEnd, keyPrefixOf, notStarted, timerTypes } from './names.js';
import { deleteSaga, lockOrInsertSaga, lockSaga, readHistory, type SagaChange, type SagaRow, saveSaga } from './saga-rows.js';

/** What a saga uses of its service. */
export interface SagaService<Tx> extends HandlerService<Tx> {
  readonly database: DatabaseClient<Tx>;
  readonly writer: Writer<Tx>;
  readonly clock: Pick<Clock, 'offsetMs'>;
  /** How long ended sagas are kept. */
  readonly inboxMs: number;
}

export type StepHandler<Tx> = (event: CloudEvent, saga: Decision<Tx>) => unknown;

/** A saga as this instance declares it. */
export interface Declared<Tx> {
  /** `SERVICE.NAME`. */
  readonly consumer: string;
  readonly steps: readonly string[];
  readonly state: Schema | undefined;
  /** A start is the handler of the step `notStarted`. */
  handlerOf(step: string, type: string): StepHandler<Tx> | undefined;
  /** Whether a step after the start has a handler for the type. */
  awaits(type: string): boolean;
  readonly onDeadline: (saga: Decision<Tx>) => unknown;
}

/** A deadline is postponed by this much while early events are being offered, so that they go first. */
const deadlineYieldsMs = 100;

/** Handles one event or timer of a saga, in the transaction of its attempt. */
export const takeStep = async <Tx>(
  saga: Declared<Tx>,
  service: SagaService<Tx>,
  event: CloudEvent,
  tx: Tx,
  context: HandlerContext,
): Promise<void> => {
  const { consumer } = saga;
  const { type, subject, source, timerkey } = event;
  // `purpose` is undefined unless the event is one of the saga's own timers.
  const purpose = (['deadline', 'fail', 'offer'] as const).find(
    (one) => source === timerSource && String(timerkey).startsWith(keyPrefixOf(consumer, one)),
  );
  const canStartSaga = saga.handlerOf(notStarted, type) !== undefined;
  const needsHandler = purpose !== 'deadline' && purpose !== 'fail';
  if (needsHandler && !canStartSaga && !saga.awaits(type)) throw unknownToInstance(`no handler for "${type}"`);
  checkSubject(subject);
  const statements: Queryable = { query: (statement) => service.database.queryIn(tx, statement) };
  const key = { consumer, subject };
  // Most starts find no row, so they go straight to the insert. Other events look for the row first. The saga's own timers never insert one.
  const found = purpose || !canStartSaga ? await lockSaga(statements, key) : undefined;
  const row = found ?? (purpose ? undefined : await lockOrInsertSaga(statements, key));
  if (!row) return;
  const step = new Step(saga, service, { event, tx, context, statements, row });
  if (row.hasEvents) await step.early.load();
  switch (purpose) {
    case 'deadline':
      return step.deadline();
    case 'fail':
      return step.fail();
    case 'offer':
      return step.offer();
    case undefined:
      return step.receive();
  }
};

interface Locked<Tx> {
  readonly event: CloudEvent;
  readonly tx: Tx;
  readonly context: HandlerContext;
  readonly statements: Queryable;
  readonly row: SagaRow;
}

/** What can happen to a saga whose row is locked. */
class Step<Tx> {
  readonly early: EarlyEvents;
  /** The correlation id and the extensions of the start. */
  private metadata: SagaRow['metadata'];

  constructor(
    private readonly saga: Declared<Tx>,
    private readonly service: SagaService<Tx>,
    private readonly locked: Locked<Tx>,
  ) {
    this.metadata = locked.row.metadata;
    this.early = new EarlyEvents(locked.statements, locked.row, this.setOffer);
  }

  /** An event has arrived. If its inbox record has expired, it can be a duplicate of an early event that is still stored. */
  async receive(): Promise<void> {
    const { saga, early } = this;
    const { event, row } = this.locked;
    this.checkStep();
    await this.offerOverlooked();
    const stored = early.isEmpty ? undefined : early.find(earlyIdOf(event));
    const handler = saga.handlerOf(row.step, event.type);
    if (handler && early.countAhead(stored) === 0) return this.handle(event, handler, stored);
    // The event cannot be handled now, so it is ignored, dead-lettered or kept as an early event. A type that no step awaits can only be a start.
    const isSecondStart = !saga.awaits(event.type);
    if (isSecondStart)
      this.service.onError(
        new Error(`${event.type} ${event.id} is ignored: the saga ${saga.consumer} of "${row.subject}" has already started`),
        { part: 'handler', consumer: saga.consumer, ...contextOf(event) },
      );
    if (isSecondStart) return this.save({ ignored: 1 });
    if (!handler && isEnd(row.step)) return this.dismiss(event, stored);
    if (!stored) {
      await this.checked(event);
      await early.add(event);
      if (row.step === notStarted) this.reportIfOld();
    }
    return this.save({});
  }

  /** Handles the timer that offers an early event. The saga may have moved to another step since the offer. */
  async offer(): Promise<void> {
    const { saga, early } = this;
    const { event: timer, row } = this.locked;
    const stored = early.find(String(timer.timerkey).slice(keyPrefixOf(saga.consumer, 'offer').length));
    if (!stored) return;
    this.checkStep();
    const handler = saga.handlerOf(row.step, stored.type);
    if (!handler && row.step === 'failed') return this.dismiss(await early.read(stored), stored);
    if (!handler) {
      await early.withdrawOffers([stored]);
      return this.save({});
    }
    const ahead = early.countAhead(stored);
    if (ahead > 0) return early.offer(stored, ahead);
    const event = await early.read(stored);
    // The data comes from the timer, because an operator may have corrected it in the timer's dead letter.
    if (event) await this.handle({ ...event, data: timer.data }, handler, stored);
  }

  async deadline(): Promise<void> {
    const { event, row } = this.locked;
    if (event.id !== row.deadlineId) return;
    this.checkStep();
    await this.offerOverlooked();
    if (this.early.countAhead() > 0) await this.setDeadline(deadlineYieldsMs, event.id);
    else await this.decide(event, await this.readState(), this.saga.onDeadline, { deadline: null });
  }

  /** Fails the saga at an operator's request. This works even with a step or a state that this instance does not know. */
  async fail(): Promise<void> {
    const { event, row } = this.locked;
    if (row.step === notStarted || isEnd(row.step)) return;
    await this.decide(event, row.state, (saga) => saga.fail((event.data as { reason?: unknown } | null)?.reason));
  }

  /**
   * Ignores an event for which the ended saga has no handler. But a new answer to a failed saga may report work that nobody will undo, such as a
   * charge, so it becomes a dead letter.
   */
  private async dismiss(event: CloudEvent | undefined, stored: EarlyEvent | undefined): Promise<void> {
    const { row } = this.locked;
    if (event && row.step === 'failed' && (await this.isNewAnswer(event)))
      throw new PermanentError(
        `The saga ${row.consumer} of "${row.subject}" has failed, and has no handler for the late ${event.type}. Add on('failed', '${event.type}', …) to undo what it reports, and redrive it. If there is nothing to undo, that handler can be empty.`,
      );
    await this.early.remove((one) => one === stored);
    await this.save({ ignored: 1 });
  }

  /**
   * A service may repeat its answer under another id, so a type that has moved the saga counts as handled. The exception is a type that the saga
   * was waiting for again when something else failed it.
   */
  private async isNewAnswer({ id, type, source }: CloudEvent): Promise<boolean> {
    if (source === timerSource) return false;
    const history = await readHistory(this.locked.statements, this.locked.row);
    const handled = history.filter((entry) => entry.type === type);
    if (handled.length === 0) return true;
    if (handled.some(({ eventId }) => eventId === id) || history.at(-1)?.type === type) return false;
    const lastStep = history.at(-2)?.step;
    return lastStep !== undefined && this.saga.handlerOf(lastStep, type) !== undefined;
  }

  /** An event that is older than the inbox's retention is not early. Its saga has probably ended and expired, so nothing will ever handle it. */
  private reportIfOld(): void {
    const { event, row } = this.locked;
    if (!(Date.now() - Date.parse(event.time) > this.service.inboxMs)) return;
    const message = `${event.type} ${event.id} found no saga ${row.consumer} of "${row.subject}". The event is older than retention.inboxMs, so the saga may have ended and expired. Check whether the event needs handling by hand.`;
    this.service.onError(new Error(message), { part: 'handler', consumer: row.consumer, ...contextOf(event) });
  }

  /**
   * During a deploy, an older instance may have stored events as early for which this instance has a handler. Those events go
   * first.
   */
  private async offerOverlooked(): Promise<void> {
    const { step } = this.locked.row;
    if (this.early.isEmpty || step === notStarted) return;
    await this.early.offerNext((type) => this.saga.handlerOf(step, type) !== undefined, false);
  }

  private async handle(event: CloudEvent, handler: StepHandler<Tx>, stored: EarlyEvent | undefined): Promise<void> {
    const checked = await this.checked(event);
    const state = this.locked.row.step === notStarted ? {} : await this.readState();
    if (stored) await this.early.remove((one) => one === stored);
    await this.decide(event, state, (saga) => handler(checked, saga));
  }

  /** Calls a handler, and writes what it has decided. */
  private async decide(
    cause: CloudEvent,
    state: object,
    handler: (saga: Decision<Tx>) => unknown,
    defaults: SagaChange = {},
  ): Promise<void> {
    const { row, tx, context, statements } = this.locked;
    const { writer } = this.service;
    const { step, events, deadlineMs, ...change } = await Decision.gather(
      new Decision(this.rules(), row, state, tx, context),
      handler,
    );
    if (step === notStarted) {
      // The start handler did not call `begin`, so the row is needed only for early events.
      if (!row.hasEvents) await deleteSaga(statements, row);
      return;
    }
    const isStart = row.step === notStarted;
    if (isStart)
      this.metadata = { ...writer.commonExtensions(), ...extensionsOf(cause), correlationid: storable(cause.correlationid) };
    if (events.length > 0) {
      const extensions = this.extensions();
      await writer.append(
        tx,
        events.map((event) => ({ ...event, subject: row.subject, extensions })),
      );
    }
    const deadline = deadlineMs === undefined ? defaults.deadline : await this.replaceDeadline(deadlineMs);
    await this.save(
      {
        ...change,
        deadline,
        ...(isStart && { metadata: this.metadata }),
        ...(step !== row.step && { step: { name: step, cause } }),
      },
      true,
    );
  }

  /** Offers the early events that the step takes, and writes the row. */
  private async save(change: SagaChange, hasHandlerRun = false): Promise<void> {
    const { saga, early } = this;
    const { row, statements } = this.locked;
    const step = change.step?.name ?? row.step;
    let { ignored = 0 } = change;
    if (!early.isEmpty && step !== notStarted) {
      // An unknown type was stored by a newer instance. Offer it, so that such an instance can decide.
      const takes = (type: string): boolean => saga.handlerOf(step, type) !== undefined || !saga.awaits(type);
      if (change.step) await early.withdrawOffers();
      if (step === 'done') ignored += await early.remove(({ type }) => !takes(type));
      // A leftover of a failed saga may have to become a dead letter, so it needs a timer of its own. See `dismiss`.
      if (step === 'failed') await early.offerAll((type) => !takes(type));
      await early.offerNext(takes, hasHandlerRun);
    }
    await saveSaga(statements, row, { ...change, ignored, hasEvents: !early.isEmpty });
  }

  private async replaceDeadline(ms: number | null): Promise<SagaChange['deadline']> {
    const { row, tx } = this.locked;
    if (ms !== null) {
      const id = newId();
      return { id, due: await this.setDeadline(ms, id) };
    }
    if (row.deadlineId === null) return undefined;
    await this.service.writer.cancel(tx, keyPrefixOf(row.consumer, 'deadline') + row.subject);
    return null;
  }

  private setDeadline(inMs: number, eventid: string): Promise<Date> {
    const { consumer, subject } = this.locked.row;
    const timer = { key: keyPrefixOf(consumer, 'deadline') + subject, type: timerTypes.deadline, data: {}, inMs };
    return this.setTimer(timer, { ...this.extensions(), eventid });
  }

  /** The timer carries the event's id and flow, so that middleware, `onError` and the events that the handler publishes treat it as that event. */
  private readonly setOffer = (key: string, event: CloudEvent, inMs: number): Promise<Date> => {
    const { id, type, data, correlationid, traceparent } = event;
    const flow = { correlationid, causationid: id, eventid: id, ...(traceparent && { traceparent }) };
    return this.setTimer(
      { key, type, data: data as object, inMs },
      { ...extensionsOf(this.metadata), ...extensionsOf(event), ...flow },
    );
  };

  private async setTimer(timer: { key: string; type: string; data: object; inMs: number }, metadata: object): Promise<Date> {
    const { row, tx } = this.locked;
    const due = new Date(Date.now() + timer.inMs);
    await this.service.writer.setTimer(tx, { ...timer, subject: row.subject, due, metadata }, row.consumer);
    return due;
  }

  /** The extensions of the start event, and those that the option `extensions` returns. */
  private extensions(): ExtensionValues | undefined {
    const all = { ...extensionsOf(this.metadata), ...this.service.writer.commonExtensions() };
    return Object.keys(all).length > 0 ? all : undefined;
  }

  private rules(): Rules {
    const { types, namespace } = this.service;
    const check: Rules['check'] = async (event) => {
      const checked = await checkEvent(event, types.schemaOf, namespace);
      types.check(event.type);
      return { type: checked.type, data: checked.data, version: types.versionOf(checked.type) };
    };
    return { steps: this.saga.steps, state: this.saga.state, check };
  }

  private checkStep(): void {
    const { step } = this.locked.row;
    if (step !== notStarted && !isEnd(step) && !this.saga.steps.includes(step)) throw unknownToInstance(`no step "${step}"`);
  }

  /** A newer instance may have written the state, so an invalid state is retried like an unknown type, without counting as a failure at first. */
  private async readState(): Promise<object> {
    const state = structuredClone(this.locked.row.state);
    if (!this.saga.state) return state;
    return (await validate(this.saga.state, state).catch((error: unknown) => {
      throw unknownToInstance(`a schema that refuses its stored state (${toText(error)})`);
    })) as object;
  }

  /** The event as its schema returns it. An early one is stored as it came, so that the schema transforms it once. */
  private checked(event: CloudEvent): Promise<CloudEvent> {
    return this.service.types.read(event, this.service.namespace);
  }
}

const unknownToInstance = (what: string): Error =>
  new UnreadableMessage('unknown_type', `the saga has ${what} in this instance; all instances of a service need the same sagas`);

/** Other producers can send subjects that `publish` refuses. */
const checkSubject = (subject: string): void => {
  try {
    checkText('subject', subject);
  } catch (error) {
    throw new UnreadableMessage('invalid', (error as Error).message, { cause: error });
  }
};
