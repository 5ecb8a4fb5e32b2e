// An operator can correct the event of a dead letter before a redrive.
import { UnreadableMessage } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import type { Application } from '../application.js';
import type { DeadLetter } from './dead-letters.js';
import type { Owner } from './owners.js';

/** Throws `invalid_event` if the consumer could not read the edited event, and the application's own error if it forbids the edit. */
export const checkEdit = async (
  application: Application,
  { database, consumer }: Owner,
  letter: DeadLetter,
  edited: Uint8Array,
): Promise<void> => {
  const recorded = (await database.consumers()).find((each) => each.consumer === consumer);
  // A consumer of another exchange has its own message format, which the console cannot check.
  if (recorded && recorded.exchange !== null) return;
  try {
    application.checkEdit(consumer, letter.body, edited, recorded?.patterns);
  } catch (error) {
    throw error instanceof UnreadableMessage ? invalidEvent(error.message) : error;
  }
};

/** Throws `invalid_event` for a number that may have been rounded on its way here. */
export const encodeEdited = (event: Readonly<Record<string, unknown>>): Uint8Array =>
  Buffer.from(
    JSON.stringify(event, (name, value: unknown) => {
      if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
      throw invalidEvent(`the number in "${name}" is too large to stay exact. Write it as text, or redrive without an edit`);
    }),
  );

const invalidEvent = (message: string): DomainError =>
  new DomainError('invalid', 'invalid_event', `body: ${message}`, { errors: [{ path: 'body', message }] });
