import { type LoggerService, Scope } from '@nestjs/common';
import type { DiscoveryService, ModulesContainer } from '@nestjs/core';
import { InvalidValue } from '@ordermill/eventing';
import { type ConsumerMark, consumerOf, type Methods, methodsOf } from './decorators.js';

type Wrapper = ReturnType<DiscoveryService['getProviders']>[number];

/** A class with marked methods, and the object on which they run. */
export interface HandlerClass {
  readonly name: string;
  readonly instance: object;
  readonly methods: Methods;
  readonly consumer: ConsumerMark | undefined;
}

/** Finds each class with handlers once, among providers and controllers. Throws InvalidValue if such a class is not a singleton. */
export const findHandlerClasses = (modules: ModulesContainer, logger: LoggerService): readonly HandlerClass[] => {
  const found = new Map<object, HandlerClass>();
  const wrappers = [...modules.values()].flatMap(({ providers, controllers }) => [
    ...providers.values(),
    ...controllers.values(),
  ]);
  const instancesOfClasses = new Set(wrappers.filter(({ isNotMetatype }) => !isNotMetatype).map(instanceOf));
  for (const wrapper of wrappers.filter(({ isAlias }) => !isAlias)) {
    const prototype = prototypeOf(wrapper);
    const methods = methodsOf(prototype);
    if (!prototype || methods.size === 0) continue;
    const { name } = prototype.constructor;
    checkSingleton(name, wrapper);
    const instance = instanceOf(wrapper) as object;
    const first = found.get(prototype);
    if (!first) found.set(prototype, { name, instance, methods, consumer: consumerOf(prototype) });
    else if (first.instance !== instance && !instancesOfClasses.has(instance))
      logger.warn(
        `The handlers of ${name} run on its first instance, not on the one provided as ${nameOf(wrapper)}. To run both, make a subclass.`,
      );
  }
  return [...found.values()];
};

const instanceOf = (wrapper: Wrapper): unknown => wrapper.instance;

const nameOf = (wrapper: Wrapper): string => String(wrapper.name);

const prototypeOf = (wrapper: Wrapper): object | null => {
  const instance = instanceOf(wrapper);
  if (typeof instance === 'object' && instance !== null) return Reflect.getPrototypeOf(instance);
  // A scoped factory has not run, so only its token can tell the class.
  const isScoped = wrapper.isTransient || !wrapper.isDependencyTreeStatic();
  return isScoped && typeof wrapper.token === 'function' ? (wrapper.token.prototype as object) : null;
};

/** For a scoped provider Nest holds only an empty object, without its dependencies. */
const checkSingleton = (name: string, wrapper: Wrapper): void => {
  const refuse = (reason: string): never => {
    throw new InvalidValue(
      `${name} has handlers, but ${reason}. Move them to a singleton, and pass the values of a request with middleware.`,
    );
  };
  if (wrapper.isTransient) refuse('is transient');
  if (wrapper.scope === Scope.REQUEST) refuse('is request-scoped');
  if (!wrapper.isDependencyTreeStatic()) refuse(`is request-scoped through ${scopedDependenciesOf(wrapper).join(', ')}`);
};

const scopedDependenciesOf = (wrapper: Wrapper): readonly string[] => {
  // Nest's types do not say that each list can be missing.
  const properties = wrapper.getPropertiesMetadata() as readonly { readonly wrapper: Wrapper }[] | undefined;
  return [wrapper.getCtorMetadata(), properties?.map((property) => property.wrapper), wrapper.getEnhancersMetadata()]
    .flat()
    .flatMap((dependency) => (dependency && !dependency.isDependencyTreeStatic() ? [nameOf(dependency)] : []));
};
