// The only place where the server takes facts out of sentences. @ordermill/eventing reports a problem as just a code and a message, and an
// instance that stores one may run release 0.8.0, so no field can be added to it. A change to one of these sentences must keep them readable here.
import type { InvalidValue, Problem } from '@ordermill/eventing';

/** Reads "A handler of shipping.labels has run for 75 seconds on order.paid 42 (subject A-1). …" */
export const isSlowHandlerOf = (
  consumer: string,
  { code, message }: { readonly code: string; readonly message: string },
): boolean => code === 'slow_handler' && message.startsWith(`A handler of ${consumer} `);

/** Reads "A handler of shipping.labels was given up on order.paid 42 (subject A-1): …". Undefined for any other problem. */
export const parseHandlerTimeout = ({
  code,
  message,
}: Problem): { readonly consumer: string; readonly eventId: string } | undefined => {
  if (code !== 'handler_timeout') return undefined;
  const [, consumer, eventId] = /^A handler of (\S+) was given up on \S+ (\S+) \(subject /.exec(message) ?? [];
  return consumer && eventId ? { consumer, eventId } : undefined;
};

/** Cuts the last sentence from "The event 42 … was refused: …. To lose the event instead, run: …". */
export const withoutDiscardCommand = (message: string): string => message.replace(/ To lose the event instead, run: .*$/s, '');

/** Reads "since: must be a Date from the year 1970 on". An InvalidValue names its option only in its message. */
export const parseInvalidOption = ({
  message,
}: InvalidValue): { readonly option: string; readonly reason: string } | undefined => {
  const [, option, reason] = /^(\w+): (.*)$/s.exec(message) ?? [];
  return option && reason ? { option, reason } : undefined;
};
