// Marks are stored on the prototype, by the name of the method. So they survive other decorators that replace the function.
// @nestjs/common loads the metadata functions of Reflect.
import '@nestjs/common';
import { type ConsumerOptions, type CronOptions, InvalidValue } from '@ordermill/eventing';

/** Makes a method a handler for events and timers of a type, or of a pattern such as `order.*`. It gets the arguments of `on`. */
export const Handle = (type: string): MethodDecorator => mark({ kind: 'on', type });

/** Makes a method of a class with `@Consumer` a handler for batches. It gets the arguments of `onBatch`. */
export const HandleBatch = (type: string): MethodDecorator => mark({ kind: 'onBatch', type });

/** Runs a method at the times of a cron pattern, once over all instances. It gets the arguments of `cron`. */
export const Recurring = (name: string, options: CronOptions): MethodDecorator => mark({ kind: 'cron', name, options });

/** Gives the handlers of a class their own queue and options. Classes with the same name share them. */
export const Consumer =
  (name: string, options?: ConsumerOptions): ClassDecorator =>
  (target) => {
    Reflect.defineMetadata(keys.consumer, { name, options } satisfies ConsumerMark, target.prototype as object);
  };

export type Mark =
  | { readonly kind: 'on' | 'onBatch'; readonly type: string }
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
