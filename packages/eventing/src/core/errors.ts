import type { CloudEvent } from './event.js';
import { withGivenId } from './extensions.js';

/** Where an error has occurred. It never has the data of an event. */
export interface ErrorContext {
  /** `handler`: an event, a timer or a schedule has failed. `service`: options, start and stop. The others name work in the background. */
  readonly part: 'handler' | 'service' | 'consumer' | 'timers' | 'relay' | 'broker' | 'retention' | 'samples';
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer?: string;
  /** The attempt that has failed. Counts from 1 over all deliveries of the event. */
  readonly attempt?: number;
  readonly event?: Pick<CloudEvent, 'id' | 'type' | 'source' | 'subject'>;
}

export type OnError = (error: unknown, context: ErrorContext) => void;

/** What an `ErrorContext` says of an event. */
export const summaryOf = (event: CloudEvent): NonNullable<ErrorContext['event']> => {
  const { id, type, source, subject } = withGivenId(event);
  return { id, type, source, subject };
};
