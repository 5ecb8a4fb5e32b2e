import { AsyncLocalStorage } from 'node:async_hooks';
import type { CloudEvent } from '../core/event.js';

/**
 * Called before a timer's handler sets or cancels a timer, and may lock that key. Resolves with false if the call must do
 * nothing.
 */
export type KeyGuard<Tx> = (tx: Tx, key: string, keepsExisting?: boolean) => Promise<boolean>;

interface Scope {
  readonly owner: object;
  readonly event: CloudEvent | undefined;
  readonly guard: KeyGuard<never> | undefined;
}

/** Shared by all services, because in Node.js 20 every AsyncLocalStorage in use slows down all promises of the process. */
const current = new AsyncLocalStorage<Scope>();

/** Whether the caller is a handler of any service. */
export const isInHandler = (): boolean => current.getStore() !== undefined;

/** Knows which event or timer of a service the caller is handling. */
export class HandlerScope<Tx> {
  get event(): CloudEvent | undefined {
    return this.own?.event;
  }

  /** Present while the caller handles a timer. */
  get guard(): KeyGuard<Tx> | undefined {
    return this.own?.guard as KeyGuard<Tx> | undefined;
  }

  /** Runs `work`, which handles `event`. */
  within<Result>(event: CloudEvent | undefined, guard: KeyGuard<Tx> | undefined, work: () => Result): Result {
    return current.run({ owner: this, event, guard }, work);
  }

  private get own(): Scope | undefined {
    const scope = current.getStore();
    return scope?.owner === this ? scope : undefined;
  }
}
