// The conditions by which an operator selects dead letters, and the cause by which they are grouped.
import type { DeadLetterConditions } from '@ordermill/contracts/library';
import { validate as isUuid } from 'uuid';
import type { DeadLetter } from './dead-letters.js';

export type Conditions = Omit<DeadLetterConditions, 'service'>;

/** A letter matches if it meets every condition that is set. */
export const buildMatcher = (conditions: Conditions): ((letter: DeadLetter) => boolean) => {
  const { type, subject, reason, error, text, failedBefore, failedAfter } = conditions;
  const cause = conditions.cause === undefined ? undefined : causeOf(conditions.cause);
  const before = failedBefore === undefined ? undefined : new Date(failedBefore);
  const after = failedAfter === undefined ? undefined : new Date(failedAfter);
  return (letter) =>
    (type === undefined || letter.type === type) &&
    (subject === undefined || hasSubject(letter, subject)) &&
    (reason === undefined || letter.reason === reason) &&
    (before === undefined || letter.failedAt < before) &&
    (after === undefined || letter.failedAt >= after) &&
    (error === undefined || containsInAnyCase(letter.error, error)) &&
    (cause === undefined || causeOf(letter.error) === cause) &&
    (text === undefined || hasNumber(letter, text) || containsInAnyCase(Buffer.from(letter.body).toString(), text));
};

/** Masks quoted values and words with digits, so that `Order 4711 has no item "A"` and `Order 4712 has no item "B"` have the same cause. */
export const causeOf = (error: string): string =>
  error.replaceAll(/"[^"]*"|'[^']*'/g, '#').replaceAll(/[\w-]+/g, (word) => (/\d/.test(word) ? '#' : word));

/** Subjects are case-sensitive, but an operator may type a UUID in capitals. */
const hasSubject = (letter: DeadLetter, subject: string): boolean =>
  letter.subject === subject || (isUuid(subject) && letter.subject === subject.toLowerCase()) || hasNumber(letter, subject);

/** Lists show the id of an order by its last eight digits, as in `#CBF837C7`. */
const hasNumber = ({ subject }: DeadLetter, name: string): boolean =>
  subject !== null && isUuid(subject) && name.toLowerCase() === `#${subject.slice(-8)}`;

const containsInAnyCase = (whole: string, part: string): boolean => whole.toLowerCase().includes(part.toLowerCase());
