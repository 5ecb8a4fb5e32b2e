import { Plugin, type PluginContext } from '@inversifyjs/plugin';
import { newId } from '@ordermill/eventing/event-sourcing';
import { ExplainedError, explainFailure } from '@ordermill/http-kit';
import { Clock, IdGenerator, isError, Warnings } from '@ordermill/kernel';
import { Container, type GetOptions, type Newable, type ServiceIdentifier } from 'inversify';
import { withListedArguments } from './listed-arguments.js';

/** Stands for an instance: its class, or the abstract class of a port. */
export type Token<Instance> = abstract new (...parameters: never[]) => Instance;

/** Only classes are type-checked, not strings or symbols. */
type Identifier<Instance> = Token<Instance> | string | symbol;

/** Either one identifier for each parameter, or none if the parameters have decorators. */
type Listed<Parameters extends readonly unknown[]> = { [Index in keyof Parameters]: Identifier<Parameters[Index]> } | [];

/** Binds the classes of a service. `use`, `provide` and `value` replace an earlier binding. */
export interface Wiring {
  /** Lets Inversify create `type` once, with the instances of `tokens` as its arguments. Its decorators work too, also inherited ones. */
  readonly use: <Parameters extends unknown[]>(
    type: new (...parameters: Parameters) => object,
    ...tokens: NoInfer<Listed<Parameters>>
  ) => void;
  /** As `use`, for the adapter of a port. */
  readonly provide: <Instance, Parameters extends unknown[]>(
    port: Identifier<Instance>,
    adapter: new (...parameters: Parameters) => Instance,
    ...tokens: NoInfer<Listed<Parameters>>
  ) => void;
  readonly value: <Instance>(token: Identifier<Instance>, instance: Instance) => void;
  /** The service's Inversify container. Its default scope is `Singleton`. Singletons without a name or tag are created at the start. */
  readonly container: Container;
}

/** Returns the instance of a class, a port, a string or a symbol. */
export type Resolve = <Instance>(token: Identifier<Instance>, options?: Pick<GetOptions, 'name' | 'tag'>) => Instance;

/** Is bound in every service. With it, a module can check that its settings suit what an extension has replaced. */
export abstract class ReplacedBindings {
  /** Whether the token's first binding was replaced. */
  abstract has(token: Token<unknown>): boolean;
}

/** Wraps an extension's adapter before a constructor gets it, for example to give its calls a deadline. `get` returns the adapter itself. */
type Guard = (token: unknown, instance: unknown) => unknown;

/** The Inversify container of one service. Call `wire`, then `start`, and finally `stop`. */
export class ServiceContainer {
  private readonly container = new Container({ defaultScope: 'Singleton' });
  private readonly inspector = inspect(this.container);
  private readonly firstBindings = new Map<unknown, number | undefined>();

  constructor(private readonly service?: string) {}

  /** Binds Clock, IdGenerator and Warnings, and then lets `bind` add or replace bindings. */
  wire(bind: (wiring: Wiring) => void, clock: Clock, guard: Guard = (_token, instance) => instance): void {
    const provide = (port: unknown, adapter: unknown, ...tokens: unknown[]): void => {
      if (typeof adapter !== 'function') throw new TypeError(`use() or provide() needs classes. ${adviseOn(adapter)}`);
      const ids = tokens.map(checkIdentifier);
      const guarded = (instance: unknown, index: number): unknown =>
        this.isReplaced(ids[index]) ? guard(ids[index], instance) : instance;
      const create = (parameters: readonly unknown[]): object => Reflect.construct(adapter, parameters.map(guarded)) as object;
      this.replace(port, (syntax) => syntax.to(withListedArguments(adapter as Newable, ids, create)));
    };
    const wiring: Wiring = {
      use: (type, ...tokens) => provide(type, type, ...tokens),
      provide,
      value: (token, instance) => this.replace(token, (syntax) => syntax.toConstantValue(instance)),
      container: this.container,
    };
    wiring.value(Clock, clock);
    wiring.value(IdGenerator, { next: newId });
    wiring.value(Warnings, console);
    wiring.value(ReplacedBindings, { has: (token) => this.isReplaced(token) });
    bind(wiring);
    for (const id of this.inspector.bindingService.getNonParentBoundServices()) this.check(id);
  }

  /** Creates all singletons, so that a mistake stops the start, and so that `get` need not wait for an asynchronous `@postConstruct`. */
  async start(): Promise<void> {
    for (const id of this.inspector.bindingService.getNonParentBoundServices()) {
      if (!this.bindingsOf(id).some(({ scope }) => scope === 'Singleton')) continue;
      await this.container.getAllAsync(id).catch((error: unknown) => this.fail(id, error));
    }
  }

  readonly get: Resolve = (token, options) => {
    const id = checkIdentifier(token);
    if (!this.container.isBound(id, options))
      throw new ExplainedError(
        `${nameOf(id)} is not bound in this service. Bind it in wire(), or get it from the service that has it`,
      );
    return this.container.get(id, options) as never;
  };

  /** Calls the `@preDestroy` methods and the deactivation handlers. If one fails, this rejects once the others have ended. */
  async stop(): Promise<void> {
    const ids = [...this.inspector.bindingService.getNonParentBoundServices()];
    const stops = ids.map(async (id) => this.container.unbindAsync(id));
    await Promise.allSettled(stops);
    await Promise.all(stops);
  }

  private replace(token: unknown, to: (syntax: ReturnType<Container['bind']>) => unknown): void {
    const id = checkIdentifier(token);
    to(this.container.rebind(id));
    if (!this.firstBindings.has(id)) this.firstBindings.set(id, this.bindingsOf(id)[0]?.id);
  }

  private isReplaced(id: ServiceIdentifier | undefined): boolean {
    return id !== undefined && this.bindingsOf(id).some((binding) => binding.id !== this.firstBindings.get(id));
  }

  private bindingsOf(id: ServiceIdentifier): readonly { id: number; scope?: string; implementationType?: Newable }[] {
    return [...(this.inspector.bindingService.getNonParentBindings(id) ?? [])];
  }

  private check(id: ServiceIdentifier): void {
    // A port names the one service that uses it. In any other service, its binding would silently do nothing.
    const owner: unknown = Object.getOwnPropertyDescriptor(id, 'usedBy')?.value;
    if (typeof owner === 'string' && this.service !== undefined && owner !== this.service)
      throw new ExplainedError(
        `${nameOf(id)} has no effect in the service ${this.service}. Bind it in an extension of the ${owner} service`,
      );
    for (const { implementationType: type } of this.bindingsOf(id))
      if (type && keysOfInversify6.some((key) => Reflect.hasMetadata(key, type)))
        throw new ExplainedError(
          `${type.name} has decorators of Inversify 6 or earlier, which would be ignored. Update to Inversify 8, or bind an instance with value()`,
        );
  }

  private fail(id: ServiceIdentifier, error: unknown): never {
    const reason = isError(error) && error.cause ? `${error.message}: ${explainFailure(error.cause)}` : explainFailure(error);
    throw new ExplainedError(`${nameOf(id)}, which wire() binds in ${this.service}, cannot be created: ${reason}`, {
      cause: error,
    });
  }
}

const keysOfInversify6 = ['inversify:tagged', 'inversify:tagged_props', 'post_construct', 'pre_destroy'];

/** Inversify shows a container's bindings only to plugins. */
const inspect = (container: Container): PluginContext => {
  let context: PluginContext | undefined;
  container.register(
    class extends Plugin<Container> {
      load(): void {
        // oxlint-disable-next-line no-underscore-dangle -- Inversify chose the name
        context = this._context;
      }
    },
  );
  return context as PluginContext;
};

const nameOf = (id: ServiceIdentifier): string => (typeof id === 'function' ? id.name : String(id));

const adviseOn = (value: unknown): string =>
  value === undefined ? 'Check the import of the one that is undefined' : 'Bind an instance with value(Port, instance)';

const checkIdentifier = (token: unknown): ServiceIdentifier => {
  if (['function', 'string', 'symbol'].includes(typeof token)) return token as ServiceIdentifier;
  throw new TypeError(`A binding needs classes, strings or symbols, but got a value of type ${typeof token}. ${adviseOn(token)}`);
};
