// Deadlines for a team's code in the shop's services. These handle one batch after another, so a call that never ends would stop all their work.
import type { CloudEvent, Handlers } from '@ordermill/eventing/event-sourcing';
import { HandlerTimeout, withDeadline } from '@ordermill/eventing/internal';
import { mapHandlers } from './original-handlers.js';

/** Longer than any wait of a service for its database, so that an outage does not count as a failure of the handler. */
export const defaultTimeoutMs = 60_000;

const limitedHandlers = new WeakSet<object>();

/** The handlers that have no deadline yet. A further extension must not shorten the deadline of an earlier one. */
export const findUnlimited = (handlers: Handlers): Handlers =>
  Object.fromEntries(Object.entries(handlers).filter(([, handle]) => !limitedHandlers.has(handle)));

/**
 * Fails each handler that has not ended after the milliseconds that `timeoutOf` returns for its type. The handler cannot be stopped, but its
 * transaction is discarded, and refuses the changes that come later.
 */
export const withTimeouts = (handlers: Handlers, timeoutOf: (type: string) => number): Handlers =>
  mapHandlers(handlers, (handle, type) => {
    const timeoutMs = timeoutOf(type);
    const giveUp = (): never => {
      throw new HandlerTimeout(
        `the handler for ${type} did not end within ${timeoutMs / 1_000} seconds (timeoutMs of the extension)`,
      );
    };
    const limitedHandler: typeof handle = (event) => withDeadline(handle(event), timeoutMs, giveUp);
    limitedHandlers.add(limitedHandler);
    return limitedHandler;
  });

/**
 * The events of a batch run together, and those that failed are then repeated one by one. An event that has timed out fails again at once
 * until its next delivery, so that a batch waits for one timeout however many of its events hang.
 */
export const withoutRepeatedTimeouts = (handle: (event: CloudEvent) => Promise<unknown>): typeof handle => {
  // All attempts of a delivery get the same object.
  const timeouts = new WeakMap<CloudEvent, HandlerTimeout>();
  return async (event) => {
    const earlier = timeouts.get(event);
    if (earlier) throw earlier;
    try {
      return await handle(event);
    } catch (error) {
      if (error instanceof HandlerTimeout) timeouts.set(event, error);
      throw error;
    }
  };
};
