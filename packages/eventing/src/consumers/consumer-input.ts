import { type ProcessorOptions, workOf } from '../engine/processor.js';
import { fromScheduling, type WithScheduling } from './legacy/with-scheduling.js';
import type { ConsumerDefinition } from './sources.js';

type Queue = Pick<ConsumerDefinition, 'name' | 'patterns' | 'policy' | 'ordered' | 'exchange'>;

/** Handlers of the shop's event-sourced services. They only make decisions, and one statement writes the results of a whole batch. */
interface WithCatalog
  extends
    Queue,
    Pick<ConsumerDefinition, 'defersTimeouts' | 'throttleAfter' | 'pauseWhenBusyMs'>,
    Pick<ProcessorOptions, 'catalog' | 'handle' | 'decode' | 'inbox'> {}

/** The forms in which `Runtime` takes a consumer. */
export type ConsumerInput = ConsumerDefinition | WithCatalog | WithScheduling;

export const definitionOf = (input: ConsumerInput): ConsumerDefinition => {
  if ('events' in input) return input;
  if ('catalog' in input) return { ...input, events: workOf(input) };
  return fromScheduling(input);
};
