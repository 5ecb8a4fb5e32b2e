import { ExplainedError } from '@ordermill/http-kit';

/** Throws unless `value` is a plain result with only the known keys, because a misspelt optional key would silently have no effect. */
export const checkKeys = (place: string, value: object, known: readonly string[]): void => {
  if (value instanceof Promise) throw new ExplainedError(`${place} is a promise. Remove "async" from the function`);
  const unknownKey = Object.keys(value).find((key) => !known.includes(key));
  if (unknownKey !== undefined)
    throw new ExplainedError(`${place} has the unknown key "${unknownKey}". The keys are ${known.join(', ')}`);
};
