import { withoutRootCause } from '@ordermill/eventing/internal';
import { z } from 'zod';

/** A first line such as `ZodError: [` or `Validation failed:` only introduces the lines that follow it. */
const introduction = /(^|[:[{(])\s*$/;
/** A line such as `[` or `},` says nothing about an error. */
const content = /[^\s[\]{}(),]/;

/**
 * A stored error as one line of at most `maxLength` characters, for lists. If it is too long, the line keeps its start and its last part, which
 * usually says why: the cause of a failed `fetch`, or the broken constraint in Knex and Prisma.
 */
export const toErrorLine = (error: string, maxLength = 120): string => {
  const message = withoutRootCause(error);
  const [first = '', ...further] = withReadableIssues(message).split(/\r?\n/);
  const cause = error.slice(message.length);
  const lines = introduction.test(first) ? [first, ...further, cause] : [first, cause];
  const parts = lines.filter((line) => content.test(line)).map((line) => line.trim());
  const whole = parts.join(' ');
  if (whole.length <= maxLength || parts.length === 1) return keepEnds(whole || first, maxLength);
  const end = keepEnds(parts.pop() ?? '', Math.floor(maxLength * 0.7));
  return `${keepStart(parts.join(' '), maxLength - end.length - 1)} ${end}`;
};

const zodIssue = z.object({ path: z.array(z.union([z.string(), z.number()])), message: z.string() });

/** The message of a ZodError is an indented JSON list. Its issues are read one by one, because a long list is stored without its middle. */
const withReadableIssues = (message: string): string => {
  const list = message.indexOf('[\n  {');
  const issues = (message.match(/^ {2}\{$.*?^ {2}\}/gms) ?? []).flatMap(describeIssue);
  return list < 0 || issues.length === 0 ? message : message.slice(0, list) + issues.join('; ');
};

const describeIssue = (json: string): string[] => {
  try {
    const { path, message } = zodIssue.parse(JSON.parse(json));
    return [path.length === 0 ? message : `${path.join('.')}: ${message}`];
  } catch {
    return [];
  }
};

// These count whole characters, so that they do not cut an emoji in half.
const keepStart = (text: string, maxLength: number): string => {
  const characters = Array.from(text);
  return characters.length > maxLength ? `${characters.slice(0, maxLength - 1).join('')}…` : text;
};

const keepEnds = (text: string, maxLength: number): string => {
  const characters = Array.from(text);
  if (characters.length <= maxLength) return text;
  const end = characters.slice(-Math.floor(maxLength * 0.6));
  return keepStart(text, maxLength - end.length) + end.join('');
};
