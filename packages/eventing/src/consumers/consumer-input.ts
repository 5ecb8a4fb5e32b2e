import { type ProcessorOptions, workOf } from '../engine/processor.js';
import type { ConsumerDefinition } from './sources.js';

type Queue = Pick<ConsumerDefinition, 'name' | 'patterns' | 'policy' | 'ordered' | 'exchange'>;

/** Handlers of the shop's event-sourced services. They only make decisions, and one statement writes the results of a whole batch. */
interface WithCatalog
  extends
    Queue,
    Pick<ConsumerDefinition, 'defersTimeouts' | 'pauseWhenBusyMs'>,
    Pick<ProcessorOptions, 'catalog' | 'handle' | 'decode' | 'inbox'> {}

export type ConsumerInput = ConsumerDefinition | WithCatalog;

export const definitionOf = (input: ConsumerInput): ConsumerDefinition =>
  'catalog' in input ? { ...input, events: workOf(input) } : input;
