import { z } from 'zod';
import { asTypedDate } from './dates.js';
import { textLike } from './values.js';

/** Text of at most `max` characters, counted as Unicode code points. */
export const text = (max: number) =>
  z
    .string()
    .refine((value) => value.length <= max || Array.from(value).length <= max, `must have at most ${max} characters`)
    .meta({ maxLength: max });

/** A limit of a period in a query: a day or a point in time. */
export const dateOrTime = asTypedDate(
  z.union([z.iso.datetime({ offset: true }), z.iso.date()], {
    error: ({ input }) =>
      typeof input === 'string' && /T[\d:.]+ \d\d:\d\d$/.test(input)
        ? 'has a space before its offset. In a URL, write + as %2B'
        : 'must be a date or a time with its offset, such as 2026-11-21 or 2026-11-21T05:53:17Z',
  }),
);

const aCursor = 'must be the nextCursor of a page of this list';

export const pageLimit = (maximum: number) =>
  z
    .string()
    .refine((value) => /^[1-9]\d{0,5}$/.test(value) && Number(value) <= maximum, `must be a whole number from 1 to ${maximum}`)
    .transform(Number)
    .default(20)
    .meta({ type: 'integer', minimum: 1, maximum, default: 20, description: 'The maximum number of entries.' });

/** The query of every list: `limit`, `cursor` and a period of creation. */
export const listQuery = z.strictObject({
  limit: pageLimit(100),
  cursor: z.string().min(1, aCursor).max(200, aCursor).optional().meta({ description: 'The `nextCursor` of the previous page.' }),
  createdFrom: dateOrTime.optional().meta({ description: 'Inclusive. A date without a time means midnight UTC.' }),
  createdTo: dateOrTime
    .optional()
    .meta({ description: 'Exclusive, so the same value as `createdFrom` finds nothing. For one whole day, give the next day.' }),
});

/** A cursor that contains a subject or the key of a timer. */
export const longCursor = z
  .string()
  .min(1, aCursor)
  .max(1_000, aCursor)
  .optional()
  .meta({ description: 'The `nextCursor` of the previous page.' });

/** `true` or `false` in a query. */
export const flag = z
  .string()
  .trim()
  .toLowerCase()
  .regex(/^(true|false)$/, 'must be true or false')
  .transform((value) => value === 'true')
  .optional()
  .meta({ type: 'boolean' });

/** Lower case, any version. */
export const uuidPattern = '[\\da-f]{8}(-[\\da-f]{4}){3}-[\\da-f]{12}';
export const uuidRegex = new RegExp(`^${uuidPattern}$`);

/** A UUID in a path, in any case and of any version. */
export const uuidParam = z.guid('must be a UUID').toLowerCase();

/** As `createEventing` accepts it. */
export const serviceNamePattern = '[A-Za-z\\d][\\w-]{0,62}';

const isServiceName = new RegExp(`^${serviceNamePattern}$`);

export const serviceName = z.string().refine((name) => isServiceName.test(name), 'must be the name of a service');

export const service = textLike('payment');

/** Services that could not be read. */
export const unavailable = z.array(z.string()).default([]);

/** A page of a list; `nextCursor` is null on the last page. */
export const pageOf = <Item extends z.ZodType>(item: Item) =>
  z.object({ data: z.array(item), nextCursor: z.string().nullable() });

export interface Page<Item> {
  readonly data: readonly Item[];
  readonly nextCursor: string | null;
}
