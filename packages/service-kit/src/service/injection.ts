// Inversify's own `bind().to()` would ignore the listed tokens, and silently skip decorators that are inherited or come from version 6.
// So the container resolves the dependencies, and this file hands them to the class.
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

/**
 * Creates `type` with the `listed` arguments, and injects what its `decorators` ask for beyond those. A missing dependency is only a warning,
 * because the decorators may be meant for the host's container, and the class may work without it.
 */
export const construct = (
  type: abstract new (...parameters: never[]) => unknown,
  listed: readonly unknown[],
  decorators: Decorators,
  injector: Injector,
): unknown => {
  const defaulted: Injection[] = [];

  const parameters = [...listed];
  for (const injection of decorators.parameters) {
    if (injection.isParameterWithDefault) {
      defaulted.push(injection);
    } else {
      parameters[Number(injection.member)] = resolve(injection, type.name, injector);
    }
  }

  const instance = Reflect.construct(type, parameters) as Record<PropertyKey, unknown>;
  for (const injection of decorators.properties) {
    const current = instance[injection.member];
    if (current === undefined) {
      const dependency = resolve(injection, type.name, injector);
      if (dependency !== undefined) instance[injection.member] = dependency;
    } else if (!parameters.includes(current)) {
      defaulted.push(injection);
    }
  }

  const advice = adviseHostContainer(injector.port, type.name);
  for (const injection of defaulted)
    injector.warn(`${type.name} keeps its default instead of ${describe(injection)}. Remove the default, or ${advice}`);
  if (decorators.hasPostConstruct)
    injector.warn(`The service does not call the @postConstruct method of ${type.name}. To have it called, ${advice}`);
  return instance;
};

const resolve = (injection: Injection, className: string, injector: Injector): unknown => {
  const { isList, isOptional, isTagged } = injection;
  const id = unwrapId(injection);
  if (!isTagged && injector.has(id)) return isList ? [injector.get(id)] : injector.get(id);
  if (isOptional) return isList ? [] : undefined;
  const remedy =
    typeof id === 'function' && !isTagged
      ? `Bind ${id.name} in wire() to something that does not depend on ${injector.port}`
      : 'Inject a class that wire() binds, without a name or tag';
  const advice = adviseHostContainer(injector.port, className);
  injector.warn(`${className} cannot get ${describe(injection)}. ${remedy}, or ${advice}`);
  return undefined;
};

/**
 * Returns a warning for each `@inject` property that a ready-made instance lacks. These are not errors, because the host may have injected
 * `undefined`, or may set the property to a use case after the start.
 */
export const describeMissingProperties = (port: string, instance: unknown): string[] => {
  if (typeof instance !== 'object' || instance === null) return [];
  // Reading `instance.constructor` would fail for a strict mock.
  const type = Reflect.getPrototypeOf(instance)?.constructor;
  if (!type) return [];
  const isMissing = ({ member, isOptional }: Injection): boolean => {
    const isAccessor = member in instance && !Object.hasOwn(instance, member);
    return !isOptional && !isAccessor && Reflect.get(instance, member) === undefined;
  };
  const missing = readDecorators(type).properties.filter(isMissing);
  return missing.map((injection) => {
    const advice = `Bind its class with provide(${port}, ${type.name}), or ${adviseHostContainer(port, type.name)}`;
    return `The instance of ${type.name} lacks ${describe(injection)}. ${advice}`;
  });
};

const adviseHostContainer = (port: string, className: string): string =>
  `let your own container create the instance: value(${port}, container.get(${className}))`;

const describe = (injection: Injection): string => {
  const { member, isList } = injection;
  const id = unwrapId(injection);
  const place = typeof member === 'number' ? `constructor parameter ${member + 1}` : `the property ${String(member)}`;
  return `@${isList ? 'multiInject' : 'inject'}(${typeof id === 'function' ? id.name : String(id)}) for ${place}`;
};
