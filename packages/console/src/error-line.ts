import { errorTextOf, withoutRootCause } from '@ordermill/eventing/internal';

/** A first line such as `ZodError: [` or `Validation failed:` only introduces the lines that follow it. */
const introduction = /(^|[:[{(])\s*$/;
/** A line such as `[` or `},` says nothing about an error. */
const content = /[^\s[\]{}(),]/;

/**
 * A stored error as one line of at most `maxLength` characters, for lists. If it is too long, the line keeps its start and its last part, which
 * usually says why: the cause of a failed `fetch`, or the broken constraint in Prisma.
 */
export const toErrorLine = (error: string, maxLength = 120): string => {
  const message = withoutRootCause(error);
  const [first = '', ...further] = withReadableIssues(errorTextOf(message)).split(/\r?\n/);
  const cause = withReadableIssues(error.slice(message.length));
  const lines = introduction.test(first) ? [first, ...further, cause] : [first, cause];
  const parts = lines.filter((line) => content.test(line)).map((line) => line.trim());
  const whole = parts.join(' ');
  if (whole.length <= maxLength || parts.length === 1) return keepEnds(whole || first, maxLength);
  const end = keepEnds(parts.pop() ?? '', Math.floor(maxLength * 0.7));
  return `${keepStart(parts.join(' '), maxLength - end.length - 1)} ${end}`;
};

/** The `path` and the `message` of an issue of Zod, which has them in either order. */
const zodIssue = /"path": \[([^\]]*)\],\s*"message": "(.*?)(?<!\\)"|"message": "((?:[^"\\]|\\.)*)",\s*"path": \[([^\]]*)\]/g;

/** The message of a ZodError is a JSON list of issues. It cannot be parsed as a whole, because a long list is stored without its middle. */
const withReadableIssues = (text: string): string =>
  text.replace(/\[\s+\{.*\}\s+\]/s, (list) => Array.from(list.matchAll(zodIssue), describeIssue).join('; ') || list);

const describeIssue = (match: RegExpExecArray): string => {
  const path = (match[1] ?? match[4] ?? '').replaceAll(/["\s]/g, '').replaceAll(',', '.');
  const message = (match[2] ?? match[3] ?? '').replaceAll('\\"', '"');
  return path === '' ? message : `${path}: ${message}`;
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
