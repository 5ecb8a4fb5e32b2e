import { HandlerList } from '../../consumers/handler-list.js';
import { handlingChecks } from '../../consumers/options.js';
import { aFlag, anything, aSchema, checkFunction, consumerName, listOf, onlyFields } from '../../core/checks.js';
import { withDeadlines } from '../../core/database-client.js';
import type { CloudEvent } from '../../core/event.js';
import { EventTypes } from '../../core/event-types.js';
import { matchesTopic } from '../../core/topics.js';
import { checkText, InvalidValue, type Schema, validate } from '../../core/validation.js';
import type { Middleware } from '../../engine/middleware.js';
import { explainMissingSchema } from '../../postgres/schema-errors.js';
import type { Decision } from './decision.js';
import { isEnd, notStarted, timerTypes } from './names.js';
import type { SagaListOptions, SagaOptions, SagaPage, SagaStatus } from './saga.js';
import { type Declared, type SagaService, type StepHandler, takeStep } from './steps.js';
import { findSaga, listSagas, type StoredSaga } from './stored-sagas.js';

interface Handler<Tx> {
  readonly step: string;
  readonly pattern: string;
  readonly bindings: readonly string[];
  readonly handle: StepHandler<Tx>;
}

/**
 * The steps of a saga and their handlers. Its consumer has a single handler, which receives all events and timers unvalidated,
 * because the saga applies the schemas itself.
 */
class SagaDefinition<Tx> implements Declared<Tx> {
  readonly steps: readonly string[];
  readonly state: Schema | undefined;
  readonly handlers: HandlerList<Tx>;
  readonly declared: Handler<Tx>[] = [];
  /** The patterns that the consumer subscribes to. */
  readonly bindings: string[] = [];
  onDeadline = failAtDeadline<Tx>;

  constructor(
    readonly consumer: string,
    { steps, state, ...options }: SagaOptions,
    service: SagaService<Tx>,
  ) {
    this.steps = [...steps];
    this.state = state;
    this.handlers = new HandlerList(consumer, options, { ...service, types: new EventTypes(undefined) }, [timerTypes.deadline]);
    this.handlers.onAll(this.bindings, (event, tx, context) => takeStep(this, service, event, tx, context));
  }

  handlerOf(step: string, type: string): StepHandler<Tx> | undefined {
    return this.declared.find((handler) => handler.step === step && this.takes(handler, type))?.handle;
  }

  awaits(type: string): boolean {
    return this.declared.some((handler) => handler.step !== notStarted && this.takes(handler, type));
  }

  /** Once the saga has started, a start event only reaches a handler that names its exact type, never a handler with a pattern. */
  private takes({ step, pattern, bindings }: Handler<Tx>, type: string): boolean {
    if (pattern === type) return true;
    return bindings.some((binding) => matchesTopic(binding, type)) && (step === notStarted || !this.handlerOf(notStarted, type));
  }
}

const failAtDeadline = <Tx>(saga: Decision<Tx>): unknown => saga.fail('the deadline has passed');

/** What `eventing.saga` returns. Users see it as the type `Saga`. */
export class DeclaredSaga<Tx> {
  readonly definition: SagaDefinition<Tx>;

  /** `name` is `SERVICE.NAME`. */
  constructor(
    name: string,
    options: SagaOptions,
    private readonly service: SagaService<Tx>,
  ) {
    this.definition = new SagaDefinition(name, options, service);
  }

  start(type: string, handler: (event: CloudEvent, begin: (step: string, state?: object) => Decision<Tx>) => unknown): this {
    checkFunction('handler', handler);
    return this.add(notStarted, type, (event, saga) => handler(event, (step, state = {}) => saga.goTo(step, state)));
  }

  on(step: string, type: string, handler: StepHandler<Tx>): this {
    this.checkStep(step);
    checkFunction('handler', handler);
    return this.add(step, type, handler);
  }

  onDeadline(handler: (saga: Decision<Tx>) => unknown): this {
    this.service.checkStopped();
    checkFunction('handler', handler);
    if (this.definition.onDeadline !== failAtDeadline)
      throw new InvalidValue(`onDeadline: ${this.definition.consumer} already has one`);
    this.definition.onDeadline = handler;
    return this;
  }

  use(middleware: Middleware<Tx>): this {
    this.definition.handlers.use(middleware);
    return this;
  }

  async get(subject: string): Promise<SagaStatus | undefined> {
    checkText('subject', subject);
    const saga = await findSaga(withDeadlines(this.service.database), this.definition.consumer, subject).catch(
      explainMissingSchema,
    );
    return saga && this.statusOf(saga);
  }

  async list({ step, olderThanMs, limit, cursor, ...others }: SagaListOptions = {}): Promise<SagaPage> {
    const [other] = Object.keys(others);
    if (other) throw new InvalidValue(`${other}: is not an option. Options: step, olderThanMs, limit, cursor`);
    if (step !== undefined) this.checkStep(step);
    const filter = { consumer: this.definition.consumer, step, olderThanMs, limit, cursor, withState: true };
    const { data, nextCursor } = await listSagas(withDeadlines(this.service.database), filter).catch(explainMissingSchema);
    const sagas = data.map(async (saga) => ({
      subject: saga.subject,
      ...(await this.statusOf(saga)),
      since: this.timeOf(saga.since),
    }));
    return { data: await Promise.all(sagas), nextCursor };
  }

  private add(step: string, pattern: string, handle: StepHandler<Tx>): this {
    const { consumer: name, declared } = this.definition;
    this.service.checkStopped();
    checkText('type', pattern);
    if (declared.some((other) => other.step === step && other.pattern === pattern))
      throw new InvalidValue(
        `type: ${name} already has a handler for "${pattern}" ${step === notStarted ? 'as a start' : `in "${step}"`}`,
      );
    const bindings = this.service.types.bindingsOf(pattern);
    declared.push({ step, pattern, bindings, handle });
    this.definition.bindings.push(...bindings);
    return this;
  }

  private checkStep(step: string): void {
    const { steps } = this.definition;
    if (!isEnd(step) && !steps.includes(step))
      throw new InvalidValue(`step: "${step}" is not one of ${steps.join(', ')}, done, failed`);
  }

  private async statusOf({ step, state: stored = {}, deadline, reason }: StoredSaga): Promise<SagaStatus> {
    const schema = this.definition.state;
    const state = schema ? await validate(schema, stored).catch(() => stored) : stored;
    return { step, state: state as object, deadline: deadline === null ? null : this.timeOf(deadline), reason };
  }

  /** Converts a stored time to the time of `eventing.now()`, which tests can advance. */
  private timeOf(stored: string): Date {
    return new Date(Date.parse(stored) + this.service.clock.offsetMs);
  }
}

/** Throws InvalidValue for a bad name, and for a bad or unknown option. */
export const checkSaga = (name: string, options: SagaOptions): void => {
  consumerName('name', name);
  onlyFields({ steps: anything, state: aSchema, ...handlingChecks, ordered: aFlag })('', options);
  listOf(1_000, checkText)('steps', options.steps);
  if (options.steps.length === 0) throw new InvalidValue('steps: must name at least one step');
  const taken = options.steps.find((step) => isEnd(step) || step === notStarted);
  if (taken) throw new InvalidValue(`steps: every saga has the step "${taken}"; choose another name`);
};
