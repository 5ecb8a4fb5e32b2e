import type { catalog as shopCatalog, EventType } from '@ordermill/contracts';
import { servicePaths } from '@ordermill/contracts/internal';
import type { OutputOf } from '@ordermill/eventing';
import type { Catalog, CloudEvent, Handlers, Migration } from '@ordermill/eventing/event-sourcing';
import { ExplainedError } from '@ordermill/http-kit';
import { z } from 'zod';
import { checkKeys, checkMigrations, checkNotAsync, checkTimeout } from './checks.js';
import { type Background, type ServiceAdapters, type ServiceModule, together } from './module.js';
import { recordCalls, requireCalls } from './original-handlers.js';
import { checkRoutes, type Routers } from './routers.js';
import { defaultTimeoutMs, findUnlimited, withTimeouts } from './timeouts.js';
import type { Resolve, Wiring } from './wiring.js';

// oxlint-disable-next-line typescript/no-generated-empty-object-type -- Most extensions define no events.
export type NoEvents = Record<never, never>;

/**
 * What a team changes in one of the shop's services. A mistake, such as a missing binding, a misspelt key or an unknown event
 * type, stops the start with a message.
 */
export interface ServiceExtension<Settings = unknown, Events extends Catalog = NoEvents> {
  /** An object schema over the names of environment variables. The service's own settings still apply. */
  readonly settings?: z.ZodType<Settings>;
  /**
   * Definitions of events that the shop does not know, by type. An event's subject must be a UUID, and only the service that its
   * type begins with may publish it. That service lists the same definition, as in `events: { 'warehouse.packed': packed }`.
   */
  readonly catalog?: Events;
  /** TypeORM migrations of the service's database. Their class names must end in a timestamp, as in `Notes1770000000000`. */
  readonly migrations?: readonly Migration[];
  /**
   * The milliseconds after which a handler or timer of this extension fails, and is retried later. Default 60,000, at most 480,000. With `wire`,
   * the service's own handlers get this limit too, but at least the default.
   *
   * After a timeout, `ordermill status` names the service, and use cases and repositories refuse the handler's later changes. An
   * event finally becomes a dead letter, whereas a timer is retried until it succeeds. Timers that call the payment provider hold
   * up no other work, and always get at least 5 minutes.
   */
  readonly timeoutMs?: number;
  /**
   * The types of events and timers whose handlers in this extension may skip the service's own handler. Any other handler for a
   * type that the service handles must call the original through `base`, or the attempt fails without retries and changes nothing.
   */
  readonly replaces?: readonly string[];
  /**
   * Adds bindings, or replaces the service's bindings. An adapter cannot depend on the port that it replaces, so to wrap an
   * adapter, create it yourself.
   *
   * Every service binds `Clock` and `IdGenerator` from `@ordermill/kernel`. A replaced `Clock` changes the recorded times and the
   * due times of timers, but timers still fire by the real time. Times and ids are stored for good, so an invalid one fails the
   * call.
   */
  wire?(wiring: Wiring, settings: Settings): void;
  /** Call `get` here and not inside a handler, so that a missing binding stops the start. */
  adapters?(get: Resolve, base: BaseAdapters<NoInfer<Events>>): ExtensionAdapters<NoInfer<Events>>;
}

/** The handlers of the service that is extended, by type. */
export interface BaseAdapters<Events extends Catalog = NoEvents> {
  readonly handlers: Readonly<Partial<Record<EventType | keyof Events, (event: CloudEvent) => Promise<unknown>>>>;
  readonly timers: Readonly<Record<string, (event: CloudEvent) => Promise<unknown>>>;
}

/**
 * An extension's routes are matched before the service's routes. The service does not start if one has the method and path of a
 * route in `reservedRoutes` or of another extension. If a later release adds a route that you already have, yours still answers,
 * and the service logs a warning at its start. Move your route when you can, because the portal may call the new one.
 *
 * With an `Idempotency-Key`, a POST route of `router` runs in one transaction, which stores its status, headers and body, and
 * includes any route that it reaches with `next()`. The body can be JSON, text or a `Buffer`. With a stream, the request fails
 * with 500 and is rolled back; if the route writes to `ctx.res` itself, the connection is closed too. An error status other than
 * 402, 409 and 422 is stored only if the route sets it after changing something, so that a repetition cannot make the change
 * twice.
 */
export interface ExtensionAdapters<Events extends Catalog = NoEvents> extends Routers {
  /** By event type. Each must call the original in `base`, if there is one, unless `replaces` lists its type. The service subscribes to new types. */
  readonly handlers?: HandlersOf<typeof shopCatalog & Events> & Handlers;
  /** By timer type. Each must call the original in `base`, unless `replaces` lists its type. */
  readonly timers?: BaseAdapters['timers'];
  /**
   * Runs in every instance. `start` is called when the service starts, and `drain` has two seconds when it stops. For work that
   * should run once across all instances, use a schedule in a service of your own.
   */
  readonly background?: Background;
}

type HandlersOf<Events extends Catalog> = {
  readonly [Type in keyof Events]?: (event: CloudEvent<OutputOf<Events[Type]['data']>>) => Promise<unknown>;
};

/**
 * Returns a new module with the extension's bindings, routes, handlers and migrations. The given module is unchanged, and the result
 * can be extended again.
 *
 * @example
 * const orders = extendService(orderModule, {
 *   wire: ({ value }) => value(Clock, { now: () => new Date('2030-01-01') }),
 * });
 */
export const extendService = <Settings, Events extends Catalog = NoEvents>(
  module: ServiceModule,
  extension: ServiceExtension<Settings, Events>,
): ServiceModule => {
  if (!Object.hasOwn(servicePaths, module.name))
    throw new ExplainedError(`extendService takes one of the shop's modules. To change ${module.name}, edit its own definition`);
  const place = `extendService(${module.name})`;
  checkKeys(place, extension, ['settings', 'catalog', 'migrations', 'timeoutMs', 'replaces', 'wire', 'adapters']);
  const { timeoutMs = defaultTimeoutMs, replaces = [] } = extension;
  checkTimeout(`${place}: timeoutMs`, timeoutMs);
  const catalog = mergeCatalogs(place, module.catalog, extension.catalog ?? {});
  const migrations = [...module.migrations, ...(extension.migrations ?? [])];
  checkMigrations(place, migrations);
  // `adapters` is not given the settings, so it finds the catalog of its own run through `get`.
  abstract class KnownEvents {
    abstract readonly catalog: Catalog;
  }
  const extended: ServiceModule<BothSettings<Settings>> = {
    ...module,
    catalog,
    settings: combineSettings(module.settings, extension.settings),
    migrations,
    configuredEvents: ({ base }) => module.configuredEvents?.(base) ?? {},
    wire: (wiring, { base, own }) => {
      module.wire(wiring, base);
      wiring.value(KnownEvents, { catalog: { ...catalog, ...module.configuredEvents?.(base) } });
      checkNotAsync(`${place}: the result of wire()`, extension.wire?.(wiring, own));
    },
    adapters: (get) => {
      const base = module.adapters(get);
      const originals = { handlers: recordCalls(base.handlers), timers: recordCalls(base.timers) };
      const added: AddedAdapters = extension.adapters?.(get, originals as unknown as BaseAdapters<Events>) ?? {};
      checkKeys(`${place}: the result of adapters()`, added, ['router', 'openRouter', 'handlers', 'timers', 'background']);
      checkRoutes(place, servicePaths[module.name], added, [base, ...(base.addedRouters ?? [])]);
      checkHandlers(place, get(KnownEvents).catalog, base, added);
      checkReplaces(place, replaces, added);
      const handlers = requireCalls('handlers', added.handlers ?? {}, base.handlers, replaces);
      const timers = requireCalls('timers', added.timers ?? {}, base.timers, replaces);
      // The service's own handlers may call what `wire` has bound.
      const unlimited = extension.wire ? { handlers: findUnlimited(base.handlers), timers: findUnlimited(base.timers) } : {};
      const limitedBase = withDeadlines(base, unlimited, Math.max(timeoutMs, defaultTimeoutMs));
      return mergeAdapters(limitedBase, { ...added, handlers, timers }, timeoutMs);
    },
  };
  return extended;
};

interface BothSettings<Own> {
  readonly base: unknown;
  readonly own: Own;
}

/** Reads the environment with both schemas, and reports the faults of both. */
const combineSettings = <Own>(baseSchema: z.ZodType, ownSchema: z.ZodType<Own> | undefined): z.ZodType<BothSettings<Own>> =>
  z.unknown().transform((env, context) => {
    const base = baseSchema.safeParse(env);
    const own = (ownSchema ?? z.object({})).safeParse(env);
    for (const issue of [...(base.error?.issues ?? []), ...(own.error?.issues ?? [])]) context.addIssue({ ...issue });
    return { base: base.data, own: own.data as Own };
  });

const mergeCatalogs = (place: string, base: Catalog, added: Catalog): Catalog => {
  for (const [type, definition] of Object.entries(added)) {
    if (definition.type !== type)
      throw new ExplainedError(`${place}: catalog["${type}"] must be defineEvent('${type}', schema, { description })`);
    if (Object.hasOwn(base, type) && base[type] !== definition)
      throw new ExplainedError(`${place}: remove "${type}" from catalog, because the service defines it already`);
  }
  return { ...base, ...added };
};

type AddedAdapters = Omit<ExtensionAdapters, 'handlers' | 'timers'> & Partial<Pick<ServiceAdapters, 'handlers' | 'timers'>>;

const checkHandlers = (place: string, catalog: Catalog, base: ServiceAdapters, added: AddedAdapters): void => {
  const handledTypes = Object.keys(added.handlers ?? {});
  if (base.archive && handledTypes.length > 0)
    throw new ExplainedError(`${place}: the archive calls no handlers. Handle these events in a service of your own`);
  for (const type of handledTypes) {
    if (!Object.hasOwn(catalog, type))
      throw new ExplainedError(
        `${place}: there is a handler for the unknown event "${type}". Correct the type, or add it to catalog`,
      );
    if (catalog[type]?.internal)
      throw new ExplainedError(`${place}: remove the handler for "${type}", because this event is never published`);
  }
  for (const type of Object.keys(added.timers ?? {})) {
    if (Object.hasOwn(base.timers, type)) continue;
    const known = Object.keys(base.timers).join(', ') || 'none';
    throw new ExplainedError(`${place}: the service has no timer "${type}". Its timers: ${known}`);
  }
};

const checkReplaces = (place: string, replaces: readonly string[], { handlers, timers }: AddedAdapters): void => {
  const unhandled = replaces.find((type) => !handlers?.[type] && !timers?.[type]);
  if (unhandled !== undefined)
    throw new ExplainedError(
      `${place}: replaces lists "${unhandled}", but the extension has no handler for it. Correct the type, or add a handler`,
    );
};

/** Slow timers hold up no other work, and the base's handler may make several calls to a provider. */
const minSlowTimerMs = 300_000;

/** `base` with the handlers and timers of `source`, each of which gets a deadline. */
const withDeadlines = (
  base: ServiceAdapters,
  source: Partial<Pick<ServiceAdapters, 'handlers' | 'timers'>>,
  timeoutMs: number,
): ServiceAdapters => {
  const timeoutOfTimer = (type: string): number =>
    base.slowTimers?.includes(type) ? Math.max(timeoutMs, minSlowTimerMs) : timeoutMs;
  return {
    ...base,
    handlers: { ...base.handlers, ...withTimeouts(source.handlers ?? {}, () => timeoutMs) },
    timers: { ...base.timers, ...withTimeouts(source.timers ?? {}, timeoutOfTimer) },
  };
};

const mergeAdapters = (base: ServiceAdapters, added: AddedAdapters, timeoutMs: number): ServiceAdapters => {
  const tasks = [base.background, added.background].filter((task) => task !== undefined);
  return {
    ...withDeadlines(base, added, timeoutMs),
    addedRouters: [{ router: added.router, openRouter: added.openRouter }, ...(base.addedRouters ?? [])],
    background: together(...tasks),
  };
};
