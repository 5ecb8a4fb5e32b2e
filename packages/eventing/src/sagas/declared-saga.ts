import type { HandlerContext } from '../consumer.js';
import { withDeadlines } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { EventTypes } from '../core/event-types.js';
import { matchesTopic } from '../core/topics.js';
import { checkText, InvalidValue, type Schema, validate } from '../core/validation.js';
import { HandlerList } from '../handling/handlers.js';
import type { Middleware } from '../handling/middleware.js';
import { checkFunction } from '../options.js';
import { explainMissingSchema } from '../postgres/schema.js';
import type { Decision } from './decision.js';
import { isEnd, notStarted } from './names.js';
import type { SagaListOptions, SagaOptions, SagaPage, SagaStatus } from './saga.js';
import { type Declared, type SagaService, type StepHandler, takeStep } from './steps.js';
import { findSaga, listSagas, type StoredSaga } from './stored-sagas.js';

interface Handler<Tx> {
  readonly step: string;
  readonly pattern: string;
  readonly bindings: readonly string[];
  readonly handle: StepHandler<Tx>;
}

/** The consumer of a saga. One handler takes all its events and timers, as they came: the saga applies the schemas. */
class SagaConsumer<Tx> extends HandlerList<Tx> implements Declared<Tx> {
  readonly steps: readonly string[];
  readonly state: Schema | undefined;
  readonly declared: Handler<Tx>[] = [];
  onDeadline = failAtDeadline<Tx>;

  constructor(
    readonly consumer: string,
    { steps, state, ...options }: SagaOptions,
    service: SagaService<Tx>,
  ) {
    super(consumer, options, { ...service, types: new EventTypes(undefined) });
    this.steps = [...steps];
    this.state = state;
    this.on('#', (event: CloudEvent, tx: Tx, context: HandlerContext) => takeStep(this, service, event, tx, context));
  }

  override get patterns(): readonly string[] {
    return [...new Set(this.declared.flatMap(({ bindings }) => bindings))];
  }

  override get isEmpty(): boolean {
    return this.declared.length === 0;
  }

  handlerOf(step: string, type: string): StepHandler<Tx> | undefined {
    return this.declared.find((handler) => handler.step === step && this.takes(handler, type))?.handle;
  }

  awaits(type: string): boolean {
    return this.declared.some((handler) => handler.step !== notStarted && this.takes(handler, type));
  }

  /** A second start reaches only a handler that names its type, and no pattern. */
  private takes({ step, pattern, bindings }: Handler<Tx>, type: string): boolean {
    if (pattern === type) return true;
    return bindings.some((binding) => matchesTopic(binding, type)) && (step === notStarted || !this.handlerOf(notStarted, type));
  }
}

const failAtDeadline = <Tx>(saga: Decision<Tx>): unknown => saga.fail('the deadline has passed');

/** What `eventing.saga` returns. `Saga` has its types. */
export class DeclaredSaga<Tx> {
  readonly consumer: SagaConsumer<Tx>;

  /** `name` is `SERVICE.NAME`. */
  constructor(
    name: string,
    options: SagaOptions,
    private readonly service: SagaService<Tx>,
  ) {
    this.consumer = new SagaConsumer(name, options, service);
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
    if (this.consumer.onDeadline !== failAtDeadline) throw new InvalidValue(`onDeadline: ${this.consumer.name} has one already`);
    this.consumer.onDeadline = handler;
    return this;
  }

  use(middleware: Middleware<Tx>): this {
    this.consumer.use(middleware);
    return this;
  }

  async get(subject: string): Promise<SagaStatus | undefined> {
    checkText('subject', subject);
    const saga = await findSaga(withDeadlines(this.service.database), this.consumer.name, subject).catch(explainMissingSchema);
    return saga && this.statusOf(saga);
  }

  async list({ step, olderThanMs, limit, cursor, ...others }: SagaListOptions = {}): Promise<SagaPage> {
    const [other] = Object.keys(others);
    if (other) throw new InvalidValue(`${other}: is not an option. Options: step, olderThanMs, limit, cursor`);
    if (step !== undefined) this.checkStep(step);
    const filter = { consumer: this.consumer.name, step, olderThanMs, limit, cursor, withState: true };
    const { data, nextCursor } = await listSagas(withDeadlines(this.service.database), filter).catch(explainMissingSchema);
    const sagas = data.map(async (saga) => ({
      subject: saga.subject,
      ...(await this.statusOf(saga)),
      since: this.timeOf(saga.since),
    }));
    return { data: await Promise.all(sagas), nextCursor };
  }

  private add(step: string, pattern: string, handle: StepHandler<Tx>): this {
    const { name, declared } = this.consumer;
    this.service.checkStopped();
    checkText('type', pattern);
    if (declared.some((other) => other.step === step && other.pattern === pattern))
      throw new InvalidValue(
        `type: ${name} has a handler for "${pattern}" ${step === notStarted ? 'as a start' : `in "${step}"`} already`,
      );
    declared.push({ step, pattern, bindings: this.service.types.bindingsOf(pattern), handle });
    return this;
  }

  private checkStep(step: string): void {
    const { steps } = this.consumer;
    if (!isEnd(step) && !steps.includes(step))
      throw new InvalidValue(`step: "${step}" is not one of ${steps.join(', ')}, done, failed`);
  }

  private async statusOf({ step, state: stored = {}, deadline, reason }: StoredSaga): Promise<SagaStatus> {
    const schema = this.consumer.state;
    const state = schema ? await validate(schema, stored).catch(() => stored) : stored;
    return { step, state: state as object, deadline: deadline === null ? null : this.timeOf(deadline), reason };
  }

  /** A stored time as `now()` of the service counts it. */
  private timeOf(stored: string): Date {
    return new Date(Date.parse(stored) + this.service.clock.offsetMs);
  }
}
