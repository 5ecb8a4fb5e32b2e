import { inspect } from 'node:util';
import { type DynamicModule, type FactoryProvider, Logger, type ModuleMetadata } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { createEventing, Eventing, type EventingOptions, InvalidValue, type Middleware, type Schemas } from '@ordermill/eventing';
import { EventingHealthIndicator } from './health.js';
import { Lifecycle } from './lifecycle.js';

/** The options of `createEventing`, plus three for NestJS. Without `onError`, errors go to Nest's logger. */
export interface EventingModuleOptions<Tx = unknown, Events extends Schemas = Schemas> extends EventingOptions<Tx, Events> {
  /** If false, this process only publishes, and runs no handlers, timers, schedules or sagas. Default true. */
  readonly consume?: boolean | undefined;
  /** Middleware to add with `eventing.use`, in this order. */
  readonly middleware?: readonly Middleware<Tx>[] | undefined;
  /** How many milliseconds a shutdown waits for running handlers. Default 10,000. */
  readonly stopTimeoutMs?: number | undefined;
}

/** The options of `forRootAsync`. `useFactory` receives the providers listed in `inject`, and returns the options of the module. */
export interface EventingModuleAsyncOptions<Tx = unknown, Events extends Schemas = Schemas> {
  readonly imports?: ModuleMetadata['imports'];
  readonly inject?: FactoryProvider['inject'];
  readonly useFactory: FactoryProvider<EventingModuleOptions<Tx, Events>>['useFactory'];
}

const optionsToken = Symbol('EventingModuleOptions');
const logger = new Logger('Eventing');

/** Provides `Eventing` and `EventingHealthIndicator` to all modules, and runs the handlers of the application. */
export class EventingModule {
  /** Configures the module with fixed options. Import the module only once, because it is global. */
  static forRoot<Tx, Events extends Schemas = undefined>(options: EventingModuleOptions<Tx, Events>): DynamicModule {
    return EventingModule.forRootAsync({ useFactory: () => options });
  }

  /** Configures the module with options that depend on other providers, such as a database pool. */
  static forRootAsync<Tx, Events extends Schemas = undefined>(options: EventingModuleAsyncOptions<Tx, Events>): DynamicModule {
    const { imports = [], inject = [], useFactory } = options;
    if (typeof useFactory !== 'function') throw new InvalidValue('useFactory: must be a function that returns the options');
    return {
      module: EventingModule,
      global: true,
      imports,
      providers: [
        { provide: optionsToken, inject, useFactory },
        { provide: Eventing, inject: [optionsToken], useFactory: createService },
        {
          provide: EventingHealthIndicator,
          inject: [Eventing],
          useFactory: (eventing: Eventing<unknown>) => new EventingHealthIndicator(eventing),
        },
        {
          provide: Lifecycle,
          inject: [Eventing, ModulesContainer, optionsToken],
          useFactory: (eventing: Eventing<unknown>, modules: ModulesContainer, { stopTimeoutMs }: Options) =>
            new Lifecycle(eventing, modules, logger, stopTimeoutMs),
        },
      ],
      exports: [Eventing, EventingHealthIndicator],
    };
  }
}

type Options = EventingModuleOptions<unknown, undefined>;

const longestStopMs = 14 * 86_400_000;

const createService = (all: Options | undefined): Eventing<unknown> => {
  if (!all) throw new InvalidValue('options: must be an object');
  const { consume = true, middleware = [], stopTimeoutMs = 0, onError = logError, ...options } = all;
  if (typeof consume !== 'boolean') throw new InvalidValue(`consume: must be true or false, not ${inspect(consume)}`);
  if (!Array.isArray(all.middleware ?? [])) throw new InvalidValue('middleware: must be a list of functions');
  if (!Number.isInteger(stopTimeoutMs) || stopTimeoutMs < 0 || stopTimeoutMs > longestStopMs)
    throw new InvalidValue(`stopTimeoutMs: must be a whole number from 0 to ${longestStopMs}`);
  const eventing = createEventing({ ...options, onError });
  for (const one of middleware) eventing.use(one);
  return consume ? eventing : withoutConsumers(eventing, options);
};

/** `inspect` includes the cause, which has the stack of the handler. */
const logError = (error: unknown): void => logger.error((error as Partial<Error> | undefined)?.message ?? error, inspect(error));

/** Registers handlers on a second service that never starts, so that they are still validated and sagas can still be read. */
const withoutConsumers = (eventing: Eventing<unknown>, options: EventingOptions<unknown, undefined>): Eventing<unknown> => {
  // With queues in memory, other services in this process would wait for this one to start. Unknown options were already reported by the first service.
  const broker = options.broker === 'memory' ? 'postgres' : options.broker;
  const dormant = createEventing({ ...options, broker, onError: () => undefined });
  const forward =
    (method: 'on' | 'cron' | 'consumer' | 'saga') =>
    (...args: unknown[]): unknown => {
      const result: unknown = Reflect.apply(dormant[method], dormant, args);
      return result === dormant ? eventing : result;
    };
  return Object.assign(eventing, {
    on: forward('on'),
    cron: forward('cron'),
    consumer: forward('consumer'),
    saga: forward('saga'),
  });
};
