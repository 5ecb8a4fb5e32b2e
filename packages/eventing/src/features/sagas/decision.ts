import { inspect, isDeepStrictEqual, types } from 'node:util';
import { isPromise } from '../../core/realms.js';
import { InvalidValue, jsonObjectOf, type Schema, validate } from '../../core/validation.js';
import type { HandlerContext } from '../../engine/consumer-types.js';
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

const maxUndoBytes = 8 * 1024 * 1024;
const maxDeadlineMs = 36_500 * 86_400_000;

/**
 * The `saga` that a handler gets. It records the handler's calls, and writes nothing. The calls are synchronous but a schema may
 * not be, so `gather` awaits all validation after the handler has ended.
 */
export class Decision<Tx> {
  readonly subject: string;
  readonly attempt: number;
  readonly #rules: Rules;
  readonly #row: SagaRow;
  readonly #context: HandlerContext;
  readonly #events: Promise<SagaEvent>[] = [];
  readonly #undo: Promise<SagaEvent>[] = [];
  #step: string;
  /** The output of the schema, which the handler sees. */
  #stateToRead: object;
  /** The input of the schema, once the state has changed. Stored output would be transformed a second time by the next step. */
  #stateToStore: object | undefined;
  /** The fields of `#stateToRead` as text, from when the handler first read it. */
  #fieldsAsRead: ReadonlyMap<string, string> | undefined;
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
    this.#stateToRead = state;
  }

  /** Calls the handler, and rejects with InvalidValue for an invalid state or event. It is static to hide it from handlers. */
  static async gather<Tx>(saga: Decision<Tx>, handler: (saga: Decision<Tx>) => unknown): Promise<Decided> {
    try {
      await handler(saga);
    } finally {
      saga.#isClosed = true;
    }
    saga.#checkNotMutated();
    const step = saga.#step;
    const schema = saga.#rules.state;
    const state = saga.#stateToStore && jsonObjectOf('state', saga.#stateToStore);
    if (schema && state) await checkState(schema, state);
    const undo = appendUndo(saga.#row.undo, await Promise.all(saga.#undo));
    const events = await Promise.all(saga.#events);
    const decided = { step, state, undo, events, reason: saga.#reason, deadlineMs: saga.#deadlineMs };
    const endsNow = isEnd(step) && step !== saga.#row.step;
    return endsNow ? { ...decided, undo: [], deadlineMs: null } : decided;
  }

  get step(): string {
    return this.#step;
  }

  get state(): object {
    this.#fieldsAsRead ??= describeFields(this.#stateToRead);
    return this.#stateToRead;
  }

  get reason(): string | null {
    return this.#reason ?? this.#row.reason;
  }

  get signal(): AbortSignal {
    return this.#context.signal;
  }

  publish(type: string, data: object): this {
    this.#checkOpen('publish');
    this.#events.push(this.#checkEvent(type, data));
    return this;
  }

  undoWith(type: string, data: object): this {
    this.#checkRunning('undoWith');
    this.#undo.push(this.#checkEvent(type, data));
    return this;
  }

  goTo(step: string, change?: object): this {
    this.#checkRunning('goTo');
    const { steps } = this.#rules;
    if (!steps.includes(step)) throw new InvalidValue(`step: "${step}" is not one of ${steps.join(', ')}`);
    this.#step = step;
    if (change !== undefined) this.#changeState(change);
    return this;
  }

  deadline(ms: number | null): this {
    this.#checkRunning('deadline');
    const isValid = ms === null || (typeof ms === 'number' && Math.abs(ms) <= maxDeadlineMs);
    if (!isValid) throw new InvalidValue('deadline: must be a number of milliseconds, at most 100 years, or null');
    this.#deadlineMs = ms === null ? null : Math.max(0, Math.ceil(ms));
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
    if (reason !== undefined) this.#reason = reasonOf(typeof reason === 'string' ? reason : inspect(reason));
    // Stored compensations are not validated again, because a newer schema must not keep a saga from failing.
    const stored = this.#row.undo.map((event) => Promise.resolve(event));
    const newestFirst = [...stored, ...this.#undo].toReversed();
    this.#events.push(...newestFirst);
    return this;
  }

  #changeState(change: object): void {
    this.#checkNotMutated(Object.keys(change));
    this.#fieldsAsRead = undefined;
    const schema = this.#rules.state;
    const state = mergeState(this.#stateToStore ?? this.#row.state, change);
    this.#stateToStore = state;
    if (schema) this.#stateToRead = transformOr(schema, state, { ...this.#stateToRead, ...change });
    else this.#stateToRead = jsonObjectOf('state', state);
  }

  /** Only what `goTo` gets is stored, so any other change would be lost. */
  #checkNotMutated(passed: readonly string[] = []): void {
    const before = this.#fieldsAsRead;
    if (!before) return;
    const after = describeFields(this.#stateToRead);
    const name = [...before.keys(), ...after.keys()].find((one) => before.get(one) !== after.get(one) && !passed.includes(one));
    if (name !== undefined)
      throw new InvalidValue(`state: "${name}" was changed in place, which is not stored. Pass it to goTo(step, { ${name} })`);
  }

  #checkEvent(type: string, data: object): Promise<SagaEvent> {
    const checked = this.#rules.check({ type, subject: this.subject, data });
    // `gather` reports the error later. Until then, it must not count as an unhandled rejection.
    checked.catch(() => undefined);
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

/** A schema can return values that JSON cannot write, so this uses `inspect`. */
const describeFields = (state: object): ReadonlyMap<string, string> => {
  const whole = { depth: null, maxArrayLength: null, maxStringLength: null, compact: true, breakLength: Infinity };
  return new Map(Object.entries(state).map(([name, value]) => [name, inspect(value, whole)]));
};

/** Returns undefined if nothing was added, so that the stored compensations are not written again. */
const appendUndo = (stored: readonly SagaEvent[], added: readonly SagaEvent[]): readonly SagaEvent[] | undefined => {
  if (added.length === 0) return undefined;
  const undo = [...stored, ...added];
  if (Buffer.byteLength(JSON.stringify(undo)) > maxUndoBytes)
    throw new InvalidValue('undoWith: the events of a saga must have at most 8 MiB together');
  return undo;
};

/** A field that is undefined in `change` is removed. The JSON copy omits such a field, so all changed fields are cleared first. */
const mergeState = (state: object, change: object): object => {
  const copy = jsonObjectOf('state', change);
  JSON.stringify(change, refuseLossyValues);
  const cleared = Object.fromEntries(Object.keys(change).map((name) => [name, undefined]));
  return { ...state, ...cleared, ...copy };
};

/**
 * Returns the schema's output, or `fallback` if the schema is asynchronous or refuses the state. A refusal is no error yet,
 * because the handler may complete the state with another change, and `gather` checks the final state.
 */
const transformOr = (schema: Schema, state: object, fallback: object): object => {
  try {
    const result = schema['~standard'].validate(structuredClone(state));
    if (isPromise(result)) {
      result.catch(() => undefined);
      return fallback;
    }
    return result.issues ? fallback : (result.value as object);
  } catch {
    return fallback;
  }
};

/** A replacer that rejects values that JSON would silently store as `{}` or `null`. */
const refuseLossyValues = (key: string, value: unknown): unknown => {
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
  const first = await read();
  const second = await read();
  // A schema can return new functions, which are equal only as text.
  if (isDeepStrictEqual(first, second) || inspect(first, { depth: null }) === inspect(second, { depth: null })) return;
  throw new InvalidValue(
    'state: its schema returns a different value on each read. Pass values such as a new id or the current time to begin() or goTo(), instead of using a default',
  );
};
