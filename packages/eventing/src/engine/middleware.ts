import type { CloudEvent } from '../core/event.js';
import type { WithExtensions } from '../core/extensions.js';

/**
 * Wraps one attempt. It must call `next` exactly once, which runs the remaining middleware and the handlers. If the middleware or
 * a handler throws, the attempt fails, even if the middleware catches the handler's error.
 */
export type Middleware<Tx> = (call: MiddlewareCall<Tx>, next: () => Promise<void>) => unknown;

/** Describes one attempt to handle an event, a batch, a timer or a run of a schedule. */
export interface MiddlewareCall<Tx> {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  /** The event, or all events of a batch. They have already been validated against their schemas. */
  readonly events: readonly [WithExtensions<CloudEvent>, ...WithExtensions<CloudEvent>[]];
  /** The number of this attempt, counted from 1 across all deliveries of the event. For a batch, it is the highest number among its events. */
  readonly attempt: number;
  /** The `signal` of the handler. */
  readonly signal: AbortSignal;
  /** The transaction of the handler. Absent in a consumer with `transaction: false`. */
  readonly tx?: Tx;
  /**
   * Call this before `next` to run `setUp` in the handler's transaction, before the handler. With `transaction: false`, `setUp`
   * runs at the start of `transaction(work)`.
   */
  readonly onTransaction: (setUp: (tx: Tx) => unknown) => void;
}

/** The function `context.transaction` of a handler with `transaction: false`. */
export type Transaction<Tx> = <Result>(work: (tx: Tx) => Result | PromiseLike<Result>) => Promise<Result | undefined>;

/** The functions that the middleware of an attempt has passed to `onTransaction`. */
export class SetUps<Tx> {
  private readonly list: ((tx: Tx) => unknown)[] = [];
  private isClosed = false;

  readonly add = (setUp: (tx: Tx) => unknown): void => {
    if (this.isClosed) throw new Error('Call onTransaction() before next()');
    this.list.push(setUp);
  };

  close(): void {
    this.isClosed = true;
  }

  async run(tx: Tx): Promise<void> {
    for (const setUp of this.list) await setUp(tx);
  }

  /** Wraps `transaction` so that the registered functions run before its work. */
  before(transaction: Transaction<Tx>): Transaction<Tx> {
    return (work) =>
      transaction(async (tx) => {
        await this.run(tx);
        return work(tx);
      });
  }
}

/** Runs `handle` inside the middleware, with the first one outermost. It never settles before `handle` does, so the transaction stays open. */
export const throughMiddleware = async <Tx>(
  [middleware, ...inner]: readonly Middleware<Tx>[],
  call: MiddlewareCall<Tx>,
  handle: () => Promise<void>,
): Promise<void> => {
  if (!middleware) return handle();
  const misuse = (what: string): Error =>
    new Error(`${middleware.name ? `The middleware ${middleware.name}` : 'A middleware'} of ${call.consumer} ${what}`);
  const state: { running?: Promise<void>; refused?: Promise<never>; hasEnded?: true } = {};
  const next = (): Promise<void> => {
    if (state.hasEnded) return markHandled(Promise.reject(misuse('called next() after it had returned')));
    if (state.running) {
      state.refused = markHandled(Promise.reject(misuse('called next() twice')));
      return state.refused;
    }
    state.running = markHandled(throughMiddleware(inner, call, handle));
    return state.running;
  };
  try {
    await middleware(call, next);
  } finally {
    state.hasEnded = true;
    // This only waits for the handler. Its error is thrown below, unless the middleware has thrown its own.
    await state.running?.catch(() => undefined);
  }
  if (!state.running) throw misuse('returned without calling next()');
  await state.running;
  await state.refused;
};

/** A middleware might never await `next`, and an unhandled rejection would then end the process. */
const markHandled = <Result>(promise: Promise<Result>): Promise<Result> => {
  promise.catch(() => undefined);
  return promise;
};

/** A database adapter that must run around every handler, outside the service's own middleware. */
export interface WithMiddleware<Tx> {
  createMiddleware?(): Middleware<Tx>;
}
