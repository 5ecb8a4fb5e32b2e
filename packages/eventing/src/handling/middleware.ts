import type { CloudEvent } from '../core/event.js';
import type { WithExtensions } from '../core/extensions.js';

/**
 * Wraps an attempt. `next` runs the remaining middleware and the handlers, and rejects with their error. The attempt fails if the middleware
 * throws, if `next` has failed, and unless `next` was called exactly once.
 */
export type Middleware<Tx> = (call: MiddlewareCall<Tx>, next: () => Promise<void>) => unknown;

/** An attempt to handle an event, a batch, a timer or the run of a schedule. */
export interface MiddlewareCall<Tx> {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  /** One event, or those of a batch. Their schemas have checked them. */
  readonly events: readonly [WithExtensions<CloudEvent>, ...WithExtensions<CloudEvent>[]];
  /** Counts from 1 over all deliveries of the event. In a batch, the highest count. */
  readonly attempt: number;
  /** The `signal` of the handler. */
  readonly signal: AbortSignal;
  /** The transaction of the handler. Absent in a consumer with `transaction: false`. */
  readonly tx?: Tx;
  /** Call it before `next`. `setUp` then runs in the transaction before the handler, or with `transaction: false` before the `work` of `transaction(work)`. */
  readonly onTransaction: (setUp: (tx: Tx) => unknown) => void;
}

/** `transaction` of a handler that holds no connection. */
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

  /** Returns a `transaction` that runs them before its work. */
  before(transaction: Transaction<Tx>): Transaction<Tx> {
    return (work) =>
      transaction(async (tx) => {
        await this.run(tx);
        return work(tx);
      });
  }
}

/** Runs `handle` within the middleware, the first outermost. Never settles while `handle` runs, so its transaction outlasts it. */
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
    if (state.hasEnded) return owned(Promise.reject(misuse('has called next() after it had ended')));
    if (state.running) return (state.refused = owned(Promise.reject(misuse('has called next() twice'))));
    return (state.running = owned(throughMiddleware(inner, call, handle)));
  };
  try {
    await middleware(call, next);
  } finally {
    state.hasEnded = true;
    await state.running?.catch(() => undefined); // the error of the middleware comes first
  }
  if (!state.running) throw misuse('has ended without calling next()');
  await state.running;
  await state.refused;
};

/** A middleware may drop the promise of `next`. Its rejection must not end the process. */
const owned = <Result>(promise: Promise<Result>): Promise<Result> => {
  promise.catch(() => undefined);
  return promise;
};
