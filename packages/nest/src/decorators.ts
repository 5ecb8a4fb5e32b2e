// The decorators store their marks on the prototype, keyed by method name, so that the marks survive other decorators that replace
// the function. Importing @nestjs/common loads the metadata functions of Reflect.
import '@nestjs/common';
import { type ConsumerOptions, type CronOptions, InvalidValue } from '@ordermill/eventing';

/**
 * Makes a method the handler for events and timers of a type, or of a pattern such as `order.*`. It receives the same arguments as
 * a handler of `on`.
 *
 * - The method runs once per event, even if several tokens or modules provide its class, or its stacked decorators have overlapping
 *   patterns. If the class has several instances, the first receives the calls.
 * - Subclasses inherit decorators, and an overriding method keeps them unless it has its own.
 * - Handlers are not discovered in lazy modules, or in a scoped `useFactory` whose token is not their class.
 * - Handlers are registered in the order of your modules and `providers`, which matters with `transaction: false`.
 */
export const Handle = (type: string): MethodDecorator => mark({ kind: 'on', type });

/** Makes a method a batch handler, with the same arguments as a handler of `onBatch`. Its class needs `@Consumer`. */
export const HandleBatch = (type: string): MethodDecorator => mark({ kind: 'onBatch', type });

/** Runs a method on a cron schedule, once across all instances. It receives the same arguments as a handler of `cron`. */
export const Recurring = (name: string, options: CronOptions): MethodDecorator => mark({ kind: 'cron', name, options });

/** Calls a method when an event of its class's consumer has become a dead letter. It receives the same arguments as a handler of `onDeadLetter`. */
export const HandleDeadLetter = (): MethodDecorator => mark({ kind: 'onDeadLetter' });

/** Puts the handlers of a class into a named consumer, with its own queue and options. Classes that give the same name share one consumer. */
export const Consumer =
  (name: string, options?: ConsumerOptions): ClassDecorator =>
  (target) => {
    Reflect.defineMetadata(keys.consumer, { name, options } satisfies ConsumerMark, target.prototype as object);
  };

export type Mark =
  | { readonly kind: 'on' | 'onBatch'; readonly type: string }
  | { readonly kind: 'onDeadLetter' }
  | { readonly kind: 'cron'; readonly name: string; readonly options: CronOptions };

export interface ConsumerMark {
  readonly name: string;
  readonly options: ConsumerOptions | undefined;
}

export type Methods = ReadonlyMap<string | symbol, readonly Mark[]>;

const keys = { methods: 'ordermill:methods', consumer: 'ordermill:consumer' };

/** Includes inherited methods. An override keeps the marks of the base class, unless it has its own. */
export const methodsOf = (prototype: object | null): Methods =>
  new Map(prototype ? [...methodsOf(Reflect.getPrototypeOf(prototype)), ...ownMethodsOf(prototype)] : []);

export const consumerOf = (prototype: object): ConsumerMark | undefined =>
  Reflect.getMetadata(keys.consumer, prototype) as ConsumerMark | undefined;

const ownMethodsOf = (prototype: object): Methods =>
  (Reflect.getOwnMetadata(keys.methods, prototype) as Methods | undefined) ?? new Map();

const mark =
  (added: Mark): MethodDecorator =>
  (target, method: string | symbol | undefined) => {
    if (typeof target === 'function' || method === undefined)
      throw new InvalidValue(`${(target as () => void).name}: a handler must be a method that is not static`);
    const methods = ownMethodsOf(target);
    // Decorators apply from the bottom up.
    Reflect.defineMetadata(keys.methods, new Map(methods).set(method, [added, ...(methods.get(method) ?? [])]), target);
  };
