import { newId } from '@ordermill/eventing/event-sourcing';
import { ExplainedError } from '@ordermill/http-kit';
import { Clock, IdGenerator, Warnings } from '@ordermill/kernel';
import { Container, type ServiceIdentifier } from 'inversify';

/** Stands for an instance: its class, or the abstract class of a port. */
export type Token<Instance> = abstract new (...parameters: never[]) => Instance;

type TokensOf<Parameters extends readonly unknown[]> = { [Index in keyof Parameters]: Token<Parameters[Index]> };

/** Binds the classes of a service, one line each. The compiler checks the tokens against the constructor. A later binding replaces an earlier one. */
export interface Wiring {
  /** Creates `type` once, with the instances of `tokens` as its arguments. */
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
  readonly create: (...parameters: unknown[]) => unknown;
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
  const bindings = collectBindings(wire, clock, guard);
  if (service !== undefined) checkOwners(service, bindings);
  checkComplete(bindings);
  checkNoCycle(bindings);
  const container = new Container({ defaultScope: 'Singleton' });
  for (const [token, { create, needs }] of bindings) container.bind(idOf(token)).toResolvedValue(create, needs.map(idOf));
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

const collectBindings = (wire: (wiring: Wiring) => void, clock: Clock, guard: Guard | undefined): Bindings => {
  const bindings = new Map<Token<unknown>, Binding>();
  const replaced = new Set<Token<unknown>>();
  const bind = (token: Token<unknown>, binding: Binding): void => {
    if (bindings.has(token)) replaced.add(token);
    bindings.set(token, binding);
  };
  const guarded = (token: Token<unknown>, instance: unknown): unknown =>
    guard && replaced.has(token) ? guard(token, instance) : instance;
  const bindClass = (token: Token<unknown>, type: Token<unknown>, needs: readonly Token<unknown>[]): void => {
    checkTokens('use() or provide()', [token, type, ...needs]);
    const create = (...instances: unknown[]): unknown =>
      Reflect.construct(
        type,
        needs.map((needed, index) => guarded(needed, instances[index])),
      );
    bind(token, { name: type.name, needs, create });
  };
  const wiring: Wiring = {
    use: (type, ...tokens) => bindClass(type, type, tokens),
    provide: (port, adapter, ...tokens) => bindClass(port, adapter, tokens),
    value: (token, instance) => {
      checkTokens('value()', [token]);
      bind(token, { name: token.name, needs: [], create: () => instance });
    },
  };
  wiring.value(Clock, clock);
  wiring.value(IdGenerator, { next: newId });
  wiring.value(Warnings, console);
  wiring.value(ReplacedBindings, replaced);
  wire(wiring);
  return bindings;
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
