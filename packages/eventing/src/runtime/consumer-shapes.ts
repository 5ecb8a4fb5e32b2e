import type { Inbox } from '../core/ports.js';
import type { Attempt } from '../handling/attempt.js';
import { timersWork } from '../handling/handlers.js';
import { type ProcessorOptions, workOf } from '../handling/processor.js';
import type { Work } from '../handling/scheduler.js';
import type { ConsumerDefinition } from './running-consumer.js';

type Queue = Pick<ConsumerDefinition, 'name' | 'patterns' | 'policy' | 'ordered' | 'exchange'>;

/** Handlers on the shop's store: they only decide, and one statement writes a whole batch. */
interface WithCatalog extends Queue, Pick<ProcessorOptions, 'catalog' | 'handle' | 'decode' | 'inbox'> {}

/** As the `Runtime` of the release dc502a1 takes handlers that need a place. */
interface WithScheduling extends Queue, Pick<Work, 'decode'> {
  readonly inbox: Inbox & { countTryAlone(body: Uint8Array): Promise<number> };
  readonly scheduling: {
    readonly concurrency: number;
    readonly batchSize: number;
    readonly timeoutMs: number | undefined;
    readonly throttleAfter: number;
  };
  readonly run: ReleasedRun;
  readonly fire?: ReleasedRun;
}

type ReleasedRun = (attempt: ReturnType<typeof asReleased>) => Promise<void>;

/** The forms in which `Runtime` takes a consumer. */
export type ConsumerShape = ConsumerDefinition | WithCatalog | WithScheduling;

export const definitionOf = (shape: ConsumerShape): ConsumerDefinition => {
  if ('events' in shape) return shape;
  if ('catalog' in shape) return { ...shape, events: workOf(shape) };
  const { scheduling, decode, run, fire } = shape;
  const runOf =
    (released: ReleasedRun): Work['run'] =>
    (attempt) =>
      released(asReleased(attempt)).then(() => undefined);
  const timers = fire && { ...timersWork, run: runOf(fire) };
  return { ...shape, ...scheduling, places: scheduling, events: { decode, run: runOf(run) }, timers };
};

const asReleased = (attempt: Attempt) =>
  Object.assign(attempt, {
    stopping: attempt.deadline.signal,
    timed: <Result>(handler: () => Promise<Result>): Promise<Result> =>
      attempt.events[0] ? attempt.call(attempt.events[0], handler) : handler(),
    unlessAbandoned: <Result>(work: Promise<Result>): Promise<Result> =>
      new Promise((resolve, reject) => {
        if (attempt.reason) reject(attempt.reason);
        attempt.onAbandon(reject);
        work.then(resolve, reject);
      }),
  });
