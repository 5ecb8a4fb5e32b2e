import { isDeepStrictEqual } from 'node:util';
import {
  type BatchContext,
  type CloudEvent,
  type ConsumerOptions,
  type CronOptions,
  type Eventing,
  InvalidValue,
  matchesTopic,
} from '@ordermill/eventing';
import type { Mark } from './decorators.js';
import type { HandlerClass } from './discovery.js';

type Handler = (...args: unknown[]) => unknown;

/** The service, or a consumer of any kind. */
interface Target {
  on(type: string, handler: Handler): unknown;
  onBatch?(type: string, handler: Handler): unknown;
  cron(name: string, options: CronOptions, handler: Handler): unknown;
  onDeadLetter(handler: Handler): unknown;
}

/** Adds the marked methods to the service. Throws InvalidValue with the name of the class or method that is wrong. */
export const addHandlers = (eventing: Eventing<unknown>, classes: readonly HandlerClass[]): void => {
  const consumers = new Map<string, Target>();
  for (const { name, instance, methods, consumer } of classes) {
    if (consumer && !consumers.has(consumer.name)) {
      const options = optionsOf(consumer.name, classes) as ConsumerOptions & { readonly transaction?: true };
      explained(name, () => consumers.set(consumer.name, eventing.consumer(consumer.name, options)));
    }
    const target = (consumer && consumers.get(consumer.name)) ?? eventing;
    for (const [method, marks] of methods) {
      // Read at each call, so that the spy of a test sees it.
      const call: Handler = (...args) => Reflect.apply(Reflect.get(instance, method) as Handler, instance, args);
      explained(`${name}.${String(method)}`, () => addMethod(target, marks, call));
    }
  }
};

const optionsOf = (name: string, classes: readonly HandlerClass[]): ConsumerOptions => {
  const [first, ...others] = classes.filter(({ consumer }) => consumer?.name === name && consumer.options);
  const options = first?.consumer?.options ?? {};
  const other = others.find(({ consumer }) => !isDeepStrictEqual(consumer?.options, options));
  if (other)
    throw new InvalidValue(`${first?.name} and ${other.name} give the consumer "${name}" different options. Give them once.`);
  return options;
};

const explained = (place: string, work: () => unknown): void => {
  try {
    work();
  } catch (error) {
    throw error instanceof InvalidValue ? new InvalidValue(`${place}: ${error.message}`) : error;
  }
};

const addMethod = (target: Target, marks: readonly Mark[], call: Handler): void => {
  const patterns = [...new Set(marks.flatMap((mark) => ('type' in mark ? [mark.type] : [])))];
  const takesBatches = marks.some(({ kind }) => kind === 'onBatch');
  if (takesBatches && marks.some(({ kind }) => kind !== 'onBatch'))
    throw new InvalidValue(
      'a method with @HandleBatch receives batches, so it cannot have @Handle, @Recurring or @HandleDeadLetter',
    );
  if (takesBatches && !target.onBatch) throw new InvalidValue('@HandleBatch needs @Consumer on its class');
  const handlerOf = patterns.length > 1 ? oncePerEvent(patterns, call) : () => call;
  for (const pattern of patterns) target[takesBatches ? 'onBatch' : 'on']?.(pattern, handlerOf(pattern));
  for (const mark of marks) if (mark.kind === 'cron') target.cron(mark.name, mark.options, call);
  if (marks.some(({ kind }) => kind === 'onDeadLetter')) target.onDeadLetter(call);
};

/** If several patterns of one method match an event, only the first pattern calls the method. */
const oncePerEvent = (patterns: readonly string[], call: Handler): ((pattern: string) => Handler) => {
  // A pattern can also match the routing key, which handlers cannot see. In that case, the first pattern called in the attempt takes the event.
  const takers = new WeakMap<AbortSignal, Map<string, string>>();
  const takerOf = ({ source, id }: CloudEvent, { signal }: BatchContext, pattern: string): string => {
    const ofAttempt = takers.get(signal) ?? new Map<string, string>();
    const key = JSON.stringify([source, id]);
    const taker = ofAttempt.get(key) ?? pattern;
    takers.set(signal, ofAttempt.set(key, taker));
    return taker;
  };
  return (pattern) =>
    (input, ...rest) => {
      const isOwn = (event: CloudEvent): boolean =>
        pattern ===
        (patterns.find((other) => matchesTopic(other, event.type)) ?? takerOf(event, rest.at(-1) as BatchContext, pattern));
      const own = ([input].flat() as CloudEvent[]).filter(isOwn);
      return own.length === 0 ? undefined : call(Array.isArray(input) ? own : input, ...rest);
    };
};
