import { type ProcessorOptions, workOf } from '../engine/processor.js';
import { fromScheduling, type WithScheduling } from './legacy/with-scheduling.js';
import type { ConsumerDefinition } from './sources.js';

type Queue = Pick<ConsumerDefinition, 'name' | 'patterns' | 'policy' | 'ordered' | 'exchange'>;

/** Handlers of the shop's event-sourced services. They only make decisions, and one statement writes the results of a whole batch. */
interface WithCatalog
  extends
    Queue,
    Pick<ConsumerDefinition, 'defersTimeouts' | 'pauseWhenBusyMs'>,
    Pick<ProcessorOptions, 'catalog' | 'handle' | 'decode' | 'inbox'> {}

/**
 * The forms in which `Runtime` takes a consumer. They are released without a field for their kind, so each is known by a field of
 * its own.
 */
export type ConsumerInput = ConsumerDefinition | WithCatalog | WithScheduling;

const isDefinition = (input: ConsumerInput): input is ConsumerDefinition => 'events' in input;
const isWithCatalog = (input: ConsumerInput): input is WithCatalog => 'catalog' in input;

export const definitionOf = (input: ConsumerInput): ConsumerDefinition => {
  if (isDefinition(input)) return input;
  if (isWithCatalog(input)) return { ...input, events: workOf(input) };
  return fromScheduling(input);
};
