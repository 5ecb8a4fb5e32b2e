import type { HandlerList, HandlerService } from './consumers/handler-list.js';
import { checkFunction } from './core/checks.js';
import { InvalidValue } from './core/validation.js';
import { DeclaredSchedules } from './features/cron/declared-schedules.js';
import type { CronOptions, DeadLetterHandler } from './engine/consumer-types.js';
import type { Middleware } from './engine/middleware.js';

/** What `eventing.consumer` returns: the handlers and schedules of one consumer. Users see it as the type `EventConsumer`. */
export class DeclaredConsumer<Tx> {
  readonly schedules: DeclaredSchedules<Tx>;
  deadLetterHandler: DeadLetterHandler<Tx> | undefined;

  constructor(
    readonly handlers: HandlerList<Tx>,
    readonly shared: HandlerService<Tx>,
  ) {
    this.schedules = new DeclaredSchedules(handlers, shared);
  }

  /** `SERVICE` or `SERVICE.NAME`. */
  get name(): string {
    return this.handlers.name;
  }

  get isEmpty(): boolean {
    return this.handlers.patterns.length === 0 && this.schedules.isEmpty;
  }

  on(type: string, handler: unknown): this {
    this.handlers.on(type, handler);
    return this;
  }

  onBatch(type: string, handler: unknown): this {
    this.handlers.onBatch(type, handler);
    return this;
  }

  onDeadLetter(handler: DeadLetterHandler<Tx>): this {
    this.shared.checkStopped();
    checkFunction('handler', handler);
    if (this.deadLetterHandler) throw new InvalidValue(`onDeadLetter: ${this.name} already has such a handler`);
    this.deadLetterHandler = handler;
    return this;
  }

  use(middleware: Middleware<Tx>): this {
    this.handlers.use(middleware);
    return this;
  }

  cron(name: string, options: CronOptions, handler: unknown): this {
    this.schedules.add(name, options, handler);
    return this;
  }
}
