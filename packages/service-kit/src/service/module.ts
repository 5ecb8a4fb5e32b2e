import type Router from '@koa/router';
import type { EventData, ServiceName } from '@ordermill/contracts';
import type { ConsumedBy } from '@ordermill/contracts/internal';
import {
  type Catalog,
  type CloudEvent,
  Database,
  EventBus,
  type Handlers,
  type Inbox,
  type Migration,
  PostgresUnitOfWork,
  type Projection,
} from '@ordermill/eventing/event-sourcing';
import type { PrincipalState } from '@ordermill/http-kit';
import { type Clock, SystemClock, Warnings } from '@ordermill/kernel';
import type { z } from 'zod';
import { guardKernelPort } from './kernel-ports.js';
import type { Routers } from './routers.js';
import { type Resolve, ServiceContainer, type Token, type Wiring } from './wiring.js';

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
  /** More events, whose types depend on the settings. */
  configuredEvents?(settings: Settings): Catalog;
  /** Binds the classes of the service. Clock, IdGenerator, Database, PostgresUnitOfWork and EventBus are bound already. */
  wire(wiring: Wiring, settings: Settings): void;
  /** Call `get` here and not inside a handler, so that a missing binding stops the start. */
  adapters(get: Resolve): ServiceAdapters;
  /** What `readServices` offers of this service. */
  readonly reader?: ServiceReader;
}

export interface ServiceReader {
  readonly useCase: Token<unknown>;
  /** Binds the use case and what it needs, none of which may write. Database, PostgresUnitOfWork and Warnings are bound already. */
  wire(wiring: Wiring): void;
}

/** Only checks the module's types. `assembleService` in service.ts wires the module, and passes its handlers to the library's `Runtime`. */
export const defineService = <Settings>(module: ServiceModule<Settings>): ServiceModule<Settings> => module;

export interface ServiceAdapters {
  /** Routes with complete paths, such as `/api/orders/:id`. */
  readonly router: Router<PrincipalState>;
  /** Routes without authentication, such as webhooks. The body is not parsed. */
  readonly openRouter?: Router<PrincipalState>;
  /** The routers of extensions. Their routes are matched first. */
  readonly addedRouters?: readonly Routers[];
  /** By event type. The service subscribes to these types. */
  readonly handlers: Handlers;
  /** By timer type. */
  readonly timers: Handlers;
  /** Types of timers that may wait for other systems, such as a payment gateway. Other timers do not wait for them. */
  readonly slowTimers?: readonly string[];
  /**
   * While events of several orders arrive together from RabbitMQ, the service waits this long between batches. Larger batches need much less
   * CPU, but each event may be delayed by as much. Default 0.
   */
  readonly pauseWhenBusyMs?: number;
  /** Stores all events, also of unknown types, instead of handling them. */
  readonly archive?: Inbox;
  readonly background?: Background;
  /** Runs after the migrations and before any work, and again if the database was unavailable. Any other error stops the start. */
  readonly prepare?: () => Promise<void>;
}

/** Work that runs beside requests and messages. */
export interface Background {
  /** Calls `onError` with every failure, and continues. */
  start(onError: (error: unknown) => void): void;
  /** Finishes the work in progress. */
  drain(): Promise<void>;
}

/** Runs several background tasks as one. */
export const together = (...tasks: readonly Background[]): Background => ({
  start: (onError) => {
    for (const task of tasks) task.start(onError);
  },
  drain: async () => {
    await Promise.all(tasks.map((task) => task.drain()));
  },
});

/** One handler for each event whose definition lists the service as a consumer. */
export type Subscriptions<Service extends ServiceName> = {
  readonly [Type in ConsumedBy<Service>]: (event: CloudEvent<EventData<Type>>) => Promise<unknown>;
};

/** Binds the classes of a service on a database and a bus. */
export const wireService = <Settings>(
  module: { readonly name?: string; wire(wiring: Wiring, settings: Settings): void },
  settings: Settings,
  unitOfWork: PostgresUnitOfWork,
  bus: EventBus,
  warnings?: Warnings,
  clock: Clock = new SystemClock(),
  container = new ServiceContainer(module.name),
): Resolve => {
  const bind = (wiring: Wiring): void => {
    wiring.value(Database, unitOfWork.database);
    wiring.value(PostgresUnitOfWork, unitOfWork);
    wiring.value(EventBus, bus);
    if (warnings) wiring.value(Warnings, warnings);
    module.wire(wiring, settings);
  };
  container.wire(bind, clock, guardKernelPort);
  return container.get;
};
