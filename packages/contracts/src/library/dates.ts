import { z } from 'zod';

/** Removes what copying from a document adds: typographic dashes, full-width forms, invisible characters and spaces around the text. */
const plain = (typed: string): string =>
  typed
    .normalize('NFKC')
    .replaceAll(/\p{Cf}/gu, '')
    .replaceAll(/\p{Dash}/gu, '-')
    .trim();

// Longer text is no date, and gets its error without being searched.
const longestDate = 100;

/** Accepts a date or a time of `schema` as people type it, such as ` 2026–11–21 ` or `2026-11-21 05:53:17z`. */
export const asTypedDate = <Schema extends z.ZodType>(schema: Schema) =>
  z.preprocess(
    (value: z.input<Schema>) =>
      typeof value === 'string' && value.length <= longestDate
        ? plain(value)
            .toUpperCase()
            .replaceAll(/\s*-\s*/g, '-')
            .replace(/^(\d{4})[/.](\d\d)[/.](\d\d)/, '$1-$2-$3')
            .replace(/^([\d-]{10})\s+(?=\d)/, '$1T')
            .replace(/(T[\d:.]+[+-]\d\d)(\d\d)$/, '$1:$2')
        : value,
    schema,
  );

export const calendarDay = asTypedDate(z.iso.date('must be a day, such as 2026-11-21'));

/** `Intl` accepts these abbreviations and picks one of their meanings: it reads BST as the time of Dhaka. The values are the likely meanings. */
const ambiguousZones: ReadonlyMap<string, string> = new Map([
  ['ACT', 'America/Rio_Branco or Australia/Darwin'],
  ['ART', 'America/Buenos_Aires or Africa/Cairo'],
  ['AST', 'America/Halifax or Asia/Riyadh'],
  ['BST', 'Europe/London or Asia/Dhaka'],
  ['CST', 'America/Chicago or Asia/Shanghai'],
  ['ECT', 'America/Guayaquil or Europe/Paris'],
  ['IST', 'Asia/Kolkata, Europe/Dublin or Asia/Jerusalem'],
  ['NST', 'America/St_Johns or Pacific/Auckland'],
  ['SST', 'Asia/Singapore or Pacific/Pago_Pago'],
]);

const isTimeZone = (timeZone: string): boolean => {
  try {
    return Boolean(new Intl.DateTimeFormat('en', { timeZone }));
  } catch {
    return false;
  }
};

/** The name of a time zone in a request. A space stands for an underscore, as in `America/New York`. */
export const timeZoneName = z
  .string()
  .overwrite((typed) =>
    plain(typed)
      .replaceAll(/\s+/g, '_')
      .replaceAll(/_?\/_?/g, '/'),
  )
  .superRefine((name, context) => {
    const meanings = ambiguousZones.get(name.toUpperCase());
    if (meanings)
      context.addIssue(`${name.toUpperCase()} has several meanings. Use the name of a time zone, such as ${meanings}`);
    else if (!isTimeZone(name)) context.addIssue('must be the name of a time zone, such as Europe/Berlin');
  });

/** Returns a function that gives the calendar day of a time in this time zone, such as `2026-11-21`. */
export const dayIn = (timeZone: string): ((time: string) => string) => {
  const format = new Intl.DateTimeFormat('en-US', { timeZone, year: 'numeric', month: '2-digit', day: '2-digit' });
  return (time) => format.format(new Date(time)).replace(/^(\d+)\/(\d+)\/(\d+)$/, '$3-$1-$2');
};
