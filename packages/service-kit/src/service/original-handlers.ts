// An extension's handler takes the place of the service's own. If it forgot to call the original, a paid order would never be confirmed.
import { AsyncLocalStorage } from 'node:async_hooks';
import { PermanentError } from '@ordermill/eventing';
import type { Handlers } from '@ordermill/eventing/event-sourcing';

type Handler = Handlers[string];

/** The originals that the running attempt has called. Calls are tracked per attempt, because a handler may pass on a changed copy of its event. */
const calledOriginals = new AsyncLocalStorage<Set<Handler>>();

/** The service's handlers as an extension gets them in `base`. */
export const recordCalls = (originals: Handlers): Handlers =>
  mapHandlers(originals, (original) => (event) => {
    calledOriginals.getStore()?.add(original);
    return original(event);
  });

/** Fails each attempt that returns without having called the original of its type, so that its transaction is discarded. */
export const requireCalls = (
  key: 'handlers' | 'timers',
  added: Handlers,
  originals: Handlers,
  replaces: readonly string[],
): Handlers =>
  mapHandlers(added, (handle, type) => {
    const original = originals[type];
    if (!original || replaces.includes(type)) return handle;
    return async (event) => {
      const called = new Set<Handler>();
      await calledOriginals.run(called, handle, event);
      if (called.has(original)) return;
      throw new PermanentError(
        `an extension's handler for ${type} returned without calling the service's own handler. ` +
          `Add "await base.${key}['${type}']?.(event)" to it, or add "replaces: ['${type}']" to the extension to skip the original`,
      );
    };
  });

export const mapHandlers = (handlers: Handlers, wrap: (handle: Handler, type: string) => Handler): Handlers =>
  Object.fromEntries(Object.entries(handlers).map(([type, handle]) => [type, wrap(handle, type)]));
