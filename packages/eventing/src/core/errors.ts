import type { CloudEvent } from './event.js';
import { extensionsOf, type ExtensionValues, withGivenId } from './extensions.js';

/** The second argument of `onError`, which says where the error occurred. It never contains the data of an event. */
export interface ErrorContext {
  /**
   * `handler` means that an event, a timer or a schedule failed. `service` covers the options, `start` and `stop`. The other values
   * name background tasks.
   */
  readonly part: 'handler' | 'service' | 'consumer' | 'timers' | 'relay' | 'broker' | 'retention' | 'samples';
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer?: string;
  /** The number of the failed attempt, counted from 1 across all deliveries of the event. */
  readonly attempt?: number;
  readonly event?: Pick<CloudEvent, 'id' | 'type' | 'source' | 'subject'>;
  /** The extensions of `event`, such as its tenant. Absent if it has none. */
  readonly extensions?: ExtensionValues;
}

export type OnError = (error: unknown, context: ErrorContext) => void;

/** What an `ErrorContext` says of an event. */
export const contextOf = (event: CloudEvent): Pick<ErrorContext, 'extensions'> & Required<Pick<ErrorContext, 'event'>> => {
  const { id, type, source, subject } = withGivenId(event);
  const extensions = extensionsOf(event);
  return { event: { id, type, source, subject }, ...(Object.keys(extensions).length > 0 && { extensions }) };
};

/** Tables and headers store an error as one text, such as `TypeError: x is undefined`. This returns the message alone. */
export const withoutErrorName = (text: string): string => text.replace(/^\w*(?:error|exception|timeout|message): /i, '');
