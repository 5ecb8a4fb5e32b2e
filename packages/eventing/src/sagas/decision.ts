import { inspect, isDeepStrictEqual, types } from 'node:util';
import { InvalidValue, jsonObjectOf, type Schema, validate } from '../core/validation.js';
import type { HandlerContext } from '../engine/consumer-types.js';
import { isEnd } from './names.js';
import type { SagaEvent, SagaRow } from './saga-rows.js';
import { reasonOf } from './stored-sagas.js';

export interface Rules {
  readonly steps: readonly string[];
  readonly state: Schema | undefined;
  /** Checks an event as `publish` does, and copies it at once. */
  readonly check: (event: SagaEvent & { readonly subject: string }) => Promise<SagaEvent>;
}

/** What a handler has decided. Fields that are undefined stay unchanged. */
interface Decided {
  readonly step: string;
  readonly state: object | undefined;
  readonly undo: readonly SagaEvent[] | undefined;
  readonly reason: string | undefined;
  readonly deadlineMs: number | null | undefined;
  readonly events: readonly SagaEvent[];
}

const mostUndoBytes = 8 * 1024 * 1024;
const longestDeadlineMs = 36_500 * 86_400_000;

/** The `saga` that a handler gets. It records the handler's calls, and writes nothing. */
export class Decision<Tx> {
  readonly subject: string;
  readonly attempt: number;
  readonly #rules: Rules;
  readonly #row: SagaRow;
  readonly #context: HandlerContext;
  readonly #events: Promise<SagaEvent>[] = [];
  readonly #undo: Promise<SagaEvent>[] = [];
  #step: string;
  #state: object;
  /** The state to store, once it has changed. It is stored untransformed, because the schema transforms it again on every read. */
  #changed: object | undefined;
  #isStateStale = false;
  #reason: string | undefined;
  #deadlineMs: number | null | undefined;
  #isClosed = false;

  constructor(
    rules: Rules,
    row: SagaRow,
    state: object,
    readonly tx: Tx,
    context: HandlerContext,
  ) {
    this.subject = row.subject;
    this.attempt = context.attempt;
    this.#rules = rules;
    this.#row = row;
    this.#context = context;
    this.#step = row.step;
    this.#state = state;
  }

  /** Calls the handler. Rejects with InvalidValue when its state or one of its events is not valid. */
  static async gather<Tx>(saga: Decision<Tx>, handler: (saga: Decision<Tx>) => unknown): Promise<Decided> {
    try {
      await handler(saga);
    } finally {
      saga.#isClosed = true;
    }
    const [step, schema] = [saga.#step, saga.#rules.state];
    const state = saga.#changed && jsonObjectOf('state', saga.#changed);
    if (schema && state) await checkState(schema, state);
    const added = await Promise.all(saga.#undo);
    const undo = added.length > 0 ? [...saga.#row.undo, ...added] : undefined;
    if (undo && Buffer.byteLength(JSON.stringify(undo)) > mostUndoBytes)
      throw new InvalidValue('undoWith: the events of a saga must have at most 8 MiB together');
    const hasEnded = isEnd(step) && step !== saga.#row.step;
    return {
      step,
      state,
      undo: hasEnded ? [] : undo,
      reason: saga.#reason,
      deadlineMs: hasEnded ? null : saga.#deadlineMs,
      events: await Promise.all(saga.#events),
    };
  }

  get step(): string {
    return this.#step;
  }

  get state(): object {
    if (this.#isStateStale) {
      this.#isStateStale = false;
      const result = this.#rules.state?.['~standard'].validate(structuredClone(this.#changed));
      // An asynchronous schema cannot transform the change in time. `gather` reports a state that is not valid.
      if (result instanceof Promise) result.catch(() => undefined);
      else if (result && !result.issues) this.#state = result.value as object;
    }
    return this.#state;
  }

  get reason(): string | null {
    return this.#reason ?? this.#row.reason;
  }

  get signal(): AbortSignal {
    return this.#context.signal;
  }

  publish(type: string, data: object): this {
    this.#checkOpen('publish');
    this.#events.push(this.#check(type, data));
    return this;
  }

  undoWith(type: string, data: object): this {
    this.#checkRunning('undoWith');
    this.#undo.push(this.#check(type, data));
    return this;
  }

  goTo(step: string, change?: object): this {
    this.#checkRunning('goTo');
    const { steps } = this.#rules;
    if (!steps.includes(step)) throw new InvalidValue(`step: "${step}" is not one of ${steps.join(', ')}`);
    this.#step = step;
    if (change === undefined) return this;
    const copy = jsonObjectOf('state', change);
    JSON.stringify(change, refuseLosses);
    // A field that is undefined is removed.
    const fields = { ...Object.fromEntries(Object.keys(change).map((name) => [name, undefined])), ...copy };
    this.#changed = { ...(this.#changed ?? this.#row.state), ...fields };
    this.#state = this.#rules.state ? { ...this.#state, ...change } : jsonObjectOf('state', this.#changed);
    this.#isStateStale = true;
    return this;
  }

  deadline(ms: number | null): this {
    this.#checkRunning('deadline');
    if (ms !== null && !(typeof ms === 'number' && ms <= longestDeadlineMs && ms >= -longestDeadlineMs))
      throw new InvalidValue('deadline: must be a number of milliseconds, at most 100 years, or null');
    this.#deadlineMs = ms && Math.max(0, Math.ceil(ms));
    return this;
  }

  done(): this {
    this.#checkRunning('done');
    this.#step = 'done';
    return this;
  }

  fail(reason: unknown): this {
    this.#checkRunning('fail');
    this.#step = 'failed';
    this.#reason = reason === undefined ? undefined : reasonOf(typeof reason === 'string' ? reason : inspect(reason));
    // Stored compensations are not validated again, because a newer schema must not keep a saga from failing.
    this.#events.push(...[...this.#row.undo.map((event) => Promise.resolve(event)), ...this.#undo].toReversed());
    return this;
  }

  #check(type: string, data: object): Promise<SagaEvent> {
    const checked = this.#rules.check({ type, subject: this.subject, data }).then((event) => ({ type, data: event.data }));
    checked.catch(() => undefined); // `gather` rejects with it
    return checked;
  }

  #checkOpen(call: string): void {
    if (this.#isClosed) throw new Error(`${call}: the handler of this step has ended. Await all work before it returns.`);
  }

  #checkRunning(call: string): void {
    this.#checkOpen(call);
    if (isEnd(this.#step)) throw new InvalidValue(`${call}: the saga has ended, in the step "${this.#step}"`);
  }
}

/** A replacer that rejects values that JSON would silently store as `{}` or `null`. */
const refuseLosses = (key: string, value: unknown): unknown => {
  if (types.isMap(value) || types.isSet(value))
    throw new InvalidValue(`state: "${key}" is a Map or a Set, which JSON cannot store; pass an array or a plain object`);
  if (typeof value === 'number' && !Number.isFinite(value))
    throw new InvalidValue(`state: "${key}" is ${value}, which JSON cannot store`);
  return value;
};

/** Rejects a schema whose output varies, such as one with a random id as a default, because each step would then see a different state. */
const checkState = async (schema: Schema, state: object): Promise<void> => {
  const read = (): Promise<unknown> =>
    validate(schema, structuredClone(state)).catch((error: unknown) => {
      throw error instanceof InvalidValue ? new InvalidValue(`state: ${error.message}`) : error;
    });
  const [first, second] = [await read(), await read()];
  // A schema can return new functions, which are equal only as text.
  if (isDeepStrictEqual(first, second) || inspect(first, { depth: null }) === inspect(second, { depth: null })) return;
  throw new InvalidValue(
    'state: its schema returns a different value on each read. Pass values such as a new id or the current time to begin() or goTo(), instead of using a default',
  );
};
