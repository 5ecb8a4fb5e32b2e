import { newId } from '@ordermill/eventing/event-sourcing';
import { ExplainedError } from '@ordermill/http-kit';
import { Clock, IdGenerator, Warnings } from '@ordermill/kernel';
import { Container, type ServiceIdentifier } from 'inversify';
import { readDecorators, unwrapId } from './decorators.js';
import { construct, describeMissingProperties, type Injector } from './injection.js';

/** Stands for an instance: its class, or the abstract class of a port. */
export type Token<Instance> = abstract new (...parameters: never[]) => Instance;

type TokensOf<Parameters extends readonly unknown[]> = { [Index in keyof Parameters]: Token<Parameters[Index]> };

/** Binds the classes of a service, one line each. The compiler checks the tokens against the constructor. A later binding replaces an earlier one. */
export interface Wiring {
  /**
   * Creates `type` once, with the instances of `tokens` as its arguments. Properties and further parameters with Inversify's `@inject(Class)`
   * get the service's instance of that class, unless they have a default. `@postConstruct` and `@preDestroy` methods are not called.
   */
  readonly use: <Parameters extends unknown[]>(
    type: new (...parameters: Parameters) => object,
    ...tokens: TokensOf<Parameters>
  ) => void;
  /** As `use`, for the adapter of a port. */
  readonly provide: <Instance, Parameters extends unknown[]>(
    port: Token<Instance>,
    adapter: new (...parameters: Parameters) => Instance,
    ...tokens: TokensOf<Parameters>
  ) => void;
  readonly value: <Instance>(token: Token<Instance>, instance: Instance) => void;
}

/** Returns the instance of a class or port. */
export type Resolve = <Instance>(token: Token<Instance>) => Instance;

/** Is bound in every service. With it, a module can check that its settings suit what an extension has replaced. */
export abstract class ReplacedBindings {
  /** Whether the token was bound more than once. */
  abstract has(token: Token<unknown>): boolean;
}

interface Binding {
  /** The class that is created, for messages. */
  readonly name: string;
  readonly needs: readonly Token<unknown>[];
  /** What the class's decorators ask for beyond `needs`. */
  readonly injects: readonly unknown[];
  /** Whether `create` may find a mistake, and must therefore run at the start. */
  readonly isEager: boolean;
  /** Logged at the start, unless a later binding replaces this one. */
  readonly warnings?: readonly string[];
  readonly create: (injector: Injector, parameters: readonly unknown[]) => unknown;
}

type Bindings = ReadonlyMap<Token<unknown>, Binding>;

/** Returns what a constructor gets in place of the instance of a replaced binding. `get` still returns the instance itself. */
type Guard = (token: Token<unknown>, instance: unknown) => unknown;

/** Creates an Inversify container with Clock, IdGenerator and the bindings of `wire`. Throws if a class cannot be created from them. */
export const createContainer = (
  service: string | undefined,
  wire: (wiring: Wiring) => void,
  clock: Clock,
  guard?: Guard,
): Resolve => {
  const { bindings, replaced } = collectBindings(wire, clock);
  if (service !== undefined) checkOwners(service, bindings);
  checkComplete(bindings);
  checkNoCycle(bindings);
  const container = buildContainer(bindings, (token, instance) =>
    guard && replaced.has(token) ? guard(token, instance) : instance,
  );
  return <Instance>(token: Token<Instance>): Instance => {
    checkTokens('get()', [token]);
    if (!bindings.has(token))
      throw new ExplainedError(
        `${token.name} is not bound in this service. Bind it in wire(), or get it from the service that has it`,
      );
    return container.get<Instance>(idOf(token));
  };
};

const idOf = <Instance>(token: Token<Instance>): ServiceIdentifier<Instance> => token as ServiceIdentifier<Instance>;

const buildContainer = (bindings: Bindings, guard: Guard): Container => {
  const container = new Container({ defaultScope: 'Singleton' });
  const warnings = [...bindings.values()].flatMap((binding) => binding.warnings ?? []);
  for (const [token, { create, needs }] of bindings) {
    const injector: Injector = {
      port: token.name,
      has: (id: Token<unknown>) => bindings.has(id) && !collectDependencies(bindings, id).has(token),
      get: (id: Token<unknown>) => guard(id, container.get(idOf(id))),
      warn: (message) => warnings.push(message),
    };
    const createGuarded = (...instances: unknown[]): unknown => {
      const parameters = needs.map((needed, index) => guard(needed, instances[index]));
      return create(injector, parameters);
    };
    container.bind(idOf(token)).toResolvedValue(createGuarded, needs.map(idOf));
  }
  for (const [token, { isEager, name }] of bindings) {
    try {
      if (isEager) container.get(idOf(token));
    } catch (error) {
      // The service may never use this class. If it does, `get` throws the error again.
      warnings.push(`${name} could not be created at the start: ${String(error)}`);
    }
  }
  for (const message of warnings) container.get(idOf(Warnings)).warn(message);
  return container;
};

/** Returns `token` and everything that it needs or injects, directly or indirectly. */
const collectDependencies = (bindings: ReadonlyMap<unknown, Binding>, token: unknown): ReadonlySet<unknown> => {
  const found = new Set([token]);
  // The loop also visits what it adds to the set.
  for (const each of found) {
    const { needs = [], injects = [] } = bindings.get(each) ?? {};
    for (const dependency of [...needs, ...injects]) found.add(dependency);
  }
  return found;
};

const collectBindings = (wire: (wiring: Wiring) => void, clock: Clock) => {
  const bindings = new Map<Token<unknown>, Binding>();
  const replaced = new Set<Token<unknown>>();
  const bind = (token: Token<unknown>, binding: Binding): void => {
    if (bindings.has(token)) replaced.add(token);
    bindings.set(token, binding);
  };
  const bindClass = (token: Token<unknown>, type: Token<unknown>, needs: readonly Token<unknown>[]): void => {
    checkTokens('use() or provide()', [token, type, ...needs]);
    const all = readDecorators(type);
    const unlisted = { ...all, parameters: all.parameters.filter(({ member }) => Number(member) >= needs.length) };
    const injects = [...unlisted.parameters, ...unlisted.properties].map(unwrapId);
    const create: Binding['create'] = (injector, parameters) => construct(type, parameters, unlisted, injector);
    bind(token, { name: type.name, needs, injects, isEager: injects.length > 0 || all.hasPostConstruct, create });
  };
  const wiring: Wiring = {
    use: (type, ...tokens) => bindClass(type, type, tokens),
    provide: (port, adapter, ...tokens) => bindClass(port, adapter, tokens),
    value: (token, instance) => {
      checkTokens('value()', [token]);
      const warnings = describeMissingProperties(token.name, instance);
      bind(token, { name: token.name, needs: [], injects: [], isEager: false, warnings, create: () => instance });
    },
  };
  wiring.value(Clock, clock);
  wiring.value(IdGenerator, { next: newId });
  wiring.value(Warnings, console);
  wiring.value(ReplacedBindings, replaced);
  wire(wiring);
  return { bindings, replaced };
};

const checkTokens = (method: string, tokens: readonly unknown[]): void => {
  for (const token of tokens) {
    if (typeof token === 'function') continue;
    const advice = token === undefined ? 'Check its import' : 'Bind an instance with value(Port, instance)';
    throw new TypeError(`${method} needs classes, but got a value of type ${typeof token}. ${advice}`);
  }
};

/** A port names the one service that uses it in its static member `usedBy`. In any other service, its binding would silently do nothing. */
const checkOwners = (service: string, bindings: Bindings): void => {
  for (const token of bindings.keys()) {
    const owner: unknown = Object.getOwnPropertyDescriptor(token, 'usedBy')?.value;
    if (typeof owner === 'string' && owner !== service)
      throw new ExplainedError(
        `${token.name} has no effect in the service ${service}. Bind it in an extension of the ${owner} service`,
      );
  }
};

const checkComplete = (bindings: Bindings): void => {
  const missing: string[] = [];
  for (const { name, needs } of bindings.values())
    for (const needed of needs) if (!bindings.has(needed)) missing.push(`${name} needs ${needed.name}`);
  if (missing.length > 0) throw new ExplainedError(`Add the missing bindings to wire(): ${missing.join(', ')}`);
};

const checkNoCycle = (bindings: Bindings): void => {
  const checked = new Set<Token<unknown>>();
  const visit = (token: Token<unknown>, path: readonly Token<unknown>[]): void => {
    if (checked.has(token)) return;
    if (path.includes(token)) {
      const cycle = [...path.slice(path.indexOf(token)), token].map(({ name }) => name).join(' needs ');
      throw new ExplainedError(
        `Remove the cycle from wire(): ${cycle}. An adapter that replaces a port cannot also depend on that port`,
      );
    }
    for (const needed of bindings.get(token)?.needs ?? []) visit(needed, [...path, token]);
    checked.add(token);
  };
  for (const token of bindings.keys()) visit(token, []);
};
