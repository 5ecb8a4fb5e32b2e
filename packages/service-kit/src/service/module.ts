import type Router from '@koa/router';
import type { ConsumedBy, EventData, ServiceName } from '@ordermill/contracts';
import {
  type Catalog,
  type CloudEvent,
  Database,
  EventBus,
  type Handlers,
  type Inbox,
  type Migration,
  newId,
  PostgresUnitOfWork,
  type Projection,
} from '@ordermill/eventing/event-sourcing';
import type { PrincipalState } from '@ordermill/http-kit';
import { Clock, IdGenerator, SystemClock } from '@ordermill/kernel';
import { Container, type ServiceIdentifier } from 'inversify';
import type { z } from 'zod';

/** Everything that is specific to one service. `runService` runs it with HTTP, a broker and a database. */
export interface ServiceModule<Settings = unknown> {
  readonly name: ServiceName;
  /** Integration events, and internal events of the service. */
  readonly catalog: Catalog;
  /** An object schema over the names of environment variables. */
  readonly settings: z.ZodType<Settings>;
  readonly projections: readonly Projection[];
  readonly migrations: readonly Migration[];
  /** Categories of streams `CATEGORY-ORDERID` without a projection. */
  readonly otherStreams?: readonly string[];
  /** Binds the classes of the service. Clock, IdGenerator, Database, PostgresUnitOfWork and EventBus are bound already. */
  wire(wiring: Wiring, settings: Settings): void;
  /** Call `get` here and not inside a handler, so that a missing binding stops the start. */
  adapters(get: Resolve): ServiceAdapters;
}

export const defineService = <Settings>(module: ServiceModule<Settings>): ServiceModule<Settings> => module;

export interface ServiceAdapters {
  /** Routes with complete paths, such as `/api/orders/:id`. */
  readonly router: Router<PrincipalState>;
  /** Routes without authentication, such as webhooks. The body is not parsed. */
  readonly openRouter?: Router<PrincipalState>;
  /** By event type. */
  readonly handlers: Handlers;
  /** By timer type. */
  readonly timers: Handlers;
  /** Types of timers that may wait for other systems, such as a payment gateway. Other timers do not wait for them. */
  readonly slowTimers?: readonly string[];
  /** Stores all events, also of unknown types, instead of handling them. */
  readonly archive?: Inbox;
  readonly background?: Background;
}

/** Work that runs beside requests and messages. */
export interface Background {
  /** Calls `onError` with every failure, and continues. */
  start(onError: (error: unknown) => void): void;
  /** Finishes the work in progress. */
  drain(): Promise<void>;
}

/** One handler for each event whose definition lists the service as a consumer. */
export type Subscriptions<Service extends ServiceName> = {
  readonly [Type in ConsumedBy<Service>]: (event: CloudEvent<EventData<Type>>) => Promise<unknown>;
};

/** Stands for an instance: its class, or the abstract class of a port. */
export type Token<Instance> = abstract new (...parameters: never[]) => Instance;

type TokensOf<Parameters extends readonly unknown[]> = { [Index in keyof Parameters]: Token<Parameters[Index]> };

/** Binds the classes of a service, one line each. The compiler checks the tokens against the constructor. */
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

/** Creates the objects of a service on a database and a bus. Throws when a class needs one that is not bound. */
export const wireService = <Settings>(
  module: { wire(wiring: Wiring, settings: Settings): void },
  settings: Settings,
  unitOfWork: PostgresUnitOfWork,
  bus: EventBus,
): Resolve => {
  const container = new Container({ defaultScope: 'Singleton' });
  const idOf = <Instance>(token: unknown) => token as ServiceIdentifier<Instance>;
  const needs: (readonly [type: Token<unknown>, needed: Token<unknown>])[] = [];
  const bind = (token: unknown, type: unknown, tokens: readonly Token<unknown>[]): void => {
    for (const needed of tokens) needs.push([type as Token<unknown>, needed]);
    const create = (...parameters: unknown[]): unknown => Reflect.construct(type as () => void, parameters);
    container.bind(idOf(token)).toResolvedValue(create, tokens.map(idOf));
  };
  const wiring: Wiring = {
    use: (type, ...tokens) => bind(type, type, tokens),
    provide: (port, adapter, ...tokens) => bind(port, adapter, tokens),
    value: (token, instance) => void container.bind(idOf(token)).toConstantValue(instance),
  };
  wiring.value(Clock, new SystemClock());
  wiring.value(IdGenerator, { next: newId });
  wiring.value(Database, unitOfWork.database);
  wiring.value(PostgresUnitOfWork, unitOfWork);
  wiring.value(EventBus, bus);
  module.wire(wiring, settings);
  const missing = needs
    .filter(([, needed]) => !container.isBound(idOf(needed)))
    .map(([type, needed]) => `${type.name} needs ${needed.name}`);
  if (missing.length > 0) throw new Error(`Add the missing bindings to wire(): ${missing.join(', ')}`);
  return <Instance>(token: Token<Instance>) => container.get<Instance>(idOf(token));
};
