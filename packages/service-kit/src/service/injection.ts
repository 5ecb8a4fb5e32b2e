// Inversify's own `bind().to()` would ignore the listed tokens, and silently skip decorators that are inherited or come from version 6.
// So the container resolves the dependencies, and this file hands them to the class.
import { ExplainedError } from '@ordermill/http-kit';
import { type Decorators, type Injection, readDecorators, unwrapId } from './decorators.js';

/** What a service offers to one of its bindings. */
export interface Injector {
  /** The name of the bound class or port, for messages. */
  readonly port: string;
  /** Whether `id` is bound, and does not itself depend on this binding. */
  has(id: unknown): boolean;
  get(id: unknown): unknown;
  warn(message: string): void;
}

/** Creates `type` with the `listed` arguments, and injects what its `decorators` ask for beyond those. Throws if a dependency is missing. */
export const construct = (
  type: abstract new (...parameters: never[]) => unknown,
  listed: readonly unknown[],
  decorators: Decorators,
  injector: Injector,
): unknown => {
  const advice = adviseHostContainer(injector, type.name);
  const injected: Injection[] = [];
  const resolve = (injection: Injection): unknown => {
    injected.push(injection);
    const id = unwrapId(injection);
    if (!injection.isTagged && injector.has(id)) return injection.isList ? [injector.get(id)] : injector.get(id);
    if (injection.isOptional) return injection.isList ? [] : undefined;
    const remedy =
      typeof id === 'function' && !injection.isTagged
        ? `Bind ${id.name} in wire() to something that does not depend on ${injector.port}`
        : 'Inject a class that wire() binds, without a name or tag';
    throw new ExplainedError(`${type.name} cannot get ${describe(injection)}. ${remedy}, or ${advice}`);
  };
  const warnOfDefault = (injection: Injection): void => {
    injector.warn(`${type.name} keeps its default instead of ${describe(injection)}. Remove the default, or ${advice}`);
  };

  const parameters = [...listed];
  for (const injection of decorators.parameters) {
    if (injection.isParameterWithDefault) warnOfDefault(injection);
    else parameters[Number(injection.member)] = resolve(injection);
  }
  const instance = Reflect.construct(type, parameters) as Record<PropertyKey, unknown>;
  for (const injection of decorators.properties) {
    const current = instance[injection.member];
    if (current === undefined) {
      const dependency = resolve(injection);
      if (dependency !== undefined) instance[injection.member] = dependency;
    } else if (!parameters.includes(current)) {
      warnOfDefault(injection);
    }
  }

  if (decorators.hasPostConstruct) {
    const message = `The service does not call the @postConstruct method of ${type.name}. To have it called, ${advice}`;
    // A class that needs no injection also ran in earlier releases, so its program may call the method itself.
    if (injected.some(({ isOptional }) => !isOptional)) throw new ExplainedError(message);
    injector.warn(message);
  }
  return instance;
};

/** Reports an instance whose properties nobody has injected. The instance may be shared with the host, so it is never changed. */
export const checkInjected = (instance: unknown, injector: Injector): void => {
  const type = classOf(instance);
  if (!type) return;
  const members = instance as Record<PropertyKey, unknown>;
  for (const injection of readDecorators(type).properties) {
    if (injection.isOptional || members[injection.member] !== undefined) continue;
    const advice = `Bind its class with provide(${injector.port}, ${type.name}), or ${adviseHostContainer(injector, type.name)}`;
    const message = `The instance of ${type.name} lacks ${describe(injection)}. ${advice}`;
    if (Object.hasOwn(members, injection.member)) throw new ExplainedError(message);
    // A setter cannot be read. Without a field or setter, the instance may be a test's stub, which needs no dependencies.
    if (!(injection.member in members)) injector.warn(message);
  }
};

/** Reads no property of the instance, which may be a strict mock. */
export const classOf = (instance: unknown): { readonly name: string } | undefined =>
  typeof instance === 'object' && instance !== null ? Reflect.getPrototypeOf(instance)?.constructor : undefined;

const adviseHostContainer = ({ port }: Injector, className: string): string =>
  `let your own container create the instance: value(${port}, container.get(${className}))`;

const describe = (injection: Injection): string => {
  const { member, isList } = injection;
  const id = unwrapId(injection);
  const place = typeof member === 'number' ? `constructor parameter ${member + 1}` : `the property ${String(member)}`;
  return `@${isList ? 'multiInject' : 'inject'}(${typeof id === 'function' ? id.name : String(id)}) for ${place}`;
};
