import { z } from 'zod';

export { currency, decimal, textLike, timestamp, userId } from '../library/values.js';

export const orderId = z
  .string()
  .regex(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/, 'must be a UUID in lower case')
  .meta({ examples: ['01a1fcaa-8b52-7417-a60b-52b7150fb667'] });
