import { z } from 'zod';
import { uuidParam } from '../library/fields.js';

const plainDecimal = /^\d{1,15}(\.\d+)?$/;

const decimalInput = <Others extends readonly z.ZodLiteral<number>[]>(...others: Others) =>
  z
    .union(
      [z.string().trim().max(40).meta({ pattern: plainDecimal.source }), z.number().meta({ exclusiveMinimum: 0 }), ...others],
      'must be a decimal string or a number',
    )
    .refine((value) => plainDecimal.test(String(value)), {
      message: 'must be a plain decimal number, such as "207.00"',
      abort: true,
    });

/** An amount in a request. The domain checks the number of decimals, because it knows the currency. */
export const amountInput = decimalInput().refine((value) => Number(value) > 0, 'must be more than zero');

/** As `amountInput`, but it may be zero. */
export const priceInput = decimalInput(z.literal(0));

const negativeDecimal = /^-\d{1,15}(\.\d+)?$/;

/** As `priceInput`, but it may be negative. A dash of any kind is a minus. */
export const signedPriceInput = z
  .union(
    [
      z.string().trim().max(40).meta({ pattern: plainDecimal.source }),
      z.number(),
      z.string().trim().max(40).meta({ pattern: negativeDecimal.source }),
    ],
    'must be a decimal string or a number',
  )
  .overwrite((value) => (typeof value === 'string' ? value.replace(/^\p{Dash}/u, '-') : value))
  .refine(
    (value) => plainDecimal.test(String(value)) || negativeDecimal.test(String(value)),
    'must be a plain decimal number, such as "207.00"',
  );

/** A code in upper case, without spaces, dashes of any kind and invisible characters. */
export const compactCode = (typed: string): string => typed.replaceAll(/[\s\p{Dash}\p{Cf}]/gu, '').toUpperCase();

/** Accepts the lower-case words of `schema` in any letter case, and with spaces around them. */
export const inAnyCase = <Schema extends z.ZodType>(schema: Schema) =>
  z.preprocess((value: z.input<Schema>) => (typeof value === 'string' ? value.trim().toLowerCase() : value), schema);

/** Counts the entries of a list or record first. Zod alone would check each entry of a list that is far too long, and drop `__proto__` silently. */
export const withAtMost = <Schema extends z.ZodType>(entries: number, schema: Schema) =>
  z.preprocess((value: z.input<Schema>, context) => {
    if (typeof value !== 'object' || value === null) return value;
    const { length } = Array.isArray(value) ? value : Object.keys(value);
    if (length > entries) context.addIssue(`must have at most ${entries} entries`);
    if (Object.hasOwn(value, '__proto__')) context.addIssue('must have no entry named __proto__');
    return value;
  }, schema);

export const maximumAmount = '99999999.99';

export const orderIdParam = uuidParam.meta({ description: 'The id of the order.' });

/** The pattern of `isPseudonym`, which PostgreSQL's `~` reads too. */
export const pseudonymPattern = '^erased-[0-9a-f-]{36}$';
const pseudonym = new RegExp(pseudonymPattern);

/** Whether a user id is one that an erasure has put in place of the real one. */
export const isPseudonym = (id: string): boolean => pseudonym.test(id);
