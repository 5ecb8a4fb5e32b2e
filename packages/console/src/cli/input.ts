import { InvalidArgumentError } from 'commander';

/** The options `--service` and `--limit` of a command that prints a list. */
export interface ServiceListOptions {
  readonly service?: string;
  readonly limit: number;
}

/** Reads a name or an id. One that was copied from a document or a chat may have spaces around it, and dashes for hyphens. */
export const code = (value: string): string => value.trim().replaceAll(/[\p{Pd}\u2212]/gu, '-');

/** Reads a subject or a user id. Their dashes and letter case have a meaning. */
export const trimmed = (value: string): string => value.trim();

const unitMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Undefined for other text than a length of time. */
const millisecondsIn = (text: string): number | undefined => {
  if (/^\d+ ?M$/.test(text)) throw new InvalidArgumentError('M can mean minutes or months. Write m for minutes, or d for days.');
  const [, amount, unit = ''] =
    /^(\d{1,6}) ?(s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)$/.exec(text.toLowerCase()) ?? [];
  return amount === undefined ? undefined : Number(amount) * (unitMs[unit.charAt(0)] ?? 0);
};

/** Reads a length of time such as `90m`, as milliseconds. */
export const duration = (value: string): number => {
  const ms = millisecondsIn(value.trim().replaceAll(/\s+/g, ' '));
  if (!ms || ms > 14 * 86_400_000) throw new InvalidArgumentError('It must be a time such as 30s, 90m, 12h or 3d, at most 14d.');
  return ms;
};

/** As `duration`, but of any length. */
export const age = (value: string): number => {
  const ms = millisecondsIn(value.trim().replaceAll(/\s+/g, ' '));
  if (ms === undefined) throw new InvalidArgumentError('It must be a time such as 30s, 90m, 12h or 30d.');
  return ms;
};

/** Reads a time, or an age such as `90m`, as ISO 8601. */
export const time = (value: string): string => {
  const text = code(value).replaceAll(/\s+/g, ' ');
  const ms = millisecondsIn(text);
  if (ms !== undefined) return new Date(Date.now() - ms).toISOString();
  const day = /^\d{4}-\d{2}-\d{2}/.exec(text)?.[0];
  if (day === undefined || Number.isNaN(Date.parse(text)))
    throw new InvalidArgumentError('It must be a time such as 2026-11-21T08:00:00Z, or an age such as 90m, 12h or 3d.');
  // Date reads 30 February as a day in March.
  if (new Date(day).getUTCDate() !== Number(day.slice(-2))) throw new InvalidArgumentError(`There is no day ${day}.`);
  return new Date(text).toISOString();
};
