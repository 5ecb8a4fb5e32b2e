import { withoutRootCause } from '@ordermill/eventing/internal';

/** A first line such as `ZodError: [` or `Validation failed:` only introduces the lines that follow it. */
const introduction = /(^|[:[{(])\s*$/;
/** A line such as `[` or `},` says nothing about an error. */
const content = /[^\s[\]{}(),]/;

/**
 * A stored error as one line of at most `maxLength` characters, for lists. If it is too long, the line keeps its start and its last part, which
 * usually says why: the cause of a failed `fetch`, the broken constraint in Prisma, or the message in Zod.
 */
export const toErrorLine = (error: string, maxLength = 120): string => {
  const message = withoutRootCause(error);
  const [first = '', ...further] = message.split(/\r?\n/);
  const cause = error.slice(message.length);
  const lines = introduction.test(first) ? [first, ...further, cause] : [first, cause];
  const parts = lines.filter((line) => content.test(line)).map((line) => line.trim());
  const whole = parts.join(' ');
  if (whole.length <= maxLength || parts.length === 1) return shorten(whole || first, maxLength);
  const end = shorten(parts.pop() ?? '', Math.floor(maxLength * 0.7));
  return `${shorten(parts.join(' '), maxLength - end.length - 1)} ${end}`;
};

/** It counts whole characters, so that it does not cut an emoji in half. */
const shorten = (text: string, maxLength: number): string => {
  const characters = Array.from(text);
  return characters.length > maxLength ? `${characters.slice(0, maxLength - 1).join('')}…` : text;
};
