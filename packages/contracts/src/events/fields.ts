import { z } from 'zod';
import { uuidRegex } from '../library/fields.js';
import * as values from '../library/values.js';
import { identifiesUser, notPersonal } from './personal.js';

export { textLike, timestamp } from '../library/values.js';

export const decimal = notPersonal(values.decimal);

export const currency = notPersonal(values.currency);

export const userId = identifiesUser(values.userId);

export const orderId = notPersonal(
  z
    .string()
    .regex(uuidRegex, 'must be a UUID in lower case')
    .meta({ examples: ['01a1fcaa-8b52-7417-a60b-52b7150fb667'] }),
);

/** A text that is not personal, such as an id, a code or a name from the shop's settings. */
export const code = notPersonal(z.string());

/** As `code`, with an example for the documents. */
export const codeLike = (example: string) => code.meta({ examples: [example] });
