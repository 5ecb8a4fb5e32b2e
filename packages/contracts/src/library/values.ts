import { z } from 'zod';

/** Money: zero or more, with the decimals of its currency. */
export const decimal = z
  .string()
  .regex(/^\d{1,15}(\.\d{1,4})?$/, 'must be a decimal string, such as "207.00"')
  .meta({ examples: ['207.00'] });

export const currency = z
  .string()
  .regex(/^[A-Z]{3}$/, 'must be an ISO 4217 code')
  .meta({ examples: ['EUR'] });

export const timestamp = z.iso.datetime({ offset: true }).meta({ examples: ['2026-11-21T05:53:17.650Z'] });

export const userId = z
  .string()
  .min(1)
  .max(255)
  .meta({ examples: ['demo'] });

/** Any text, with an example for the documents. */
export const textLike = (example: string) => z.string().meta({ examples: [example] });
