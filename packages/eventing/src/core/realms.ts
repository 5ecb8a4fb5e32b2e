// Jest runs a program in a realm of its own, in which Node's errors and promises fail `instanceof`.
import { types } from 'node:util';

/** The same rule as in kernel, which is an optional dependency of this package. */
export const isError = (value: unknown): value is Error => {
  if (value instanceof Error) return true;
  const tag = Object.prototype.toString.call(value);
  return tag === '[object Error]' || tag === '[object DOMException]';
};

export const isPromise = (value: unknown): value is Promise<unknown> => value instanceof Promise || types.isPromise(value);

export const isDate = (value: unknown): value is Date => value instanceof Date || types.isDate(value);

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
