import { dayOf } from './dates.js';

// Only the pages for admins need these, so they are not in the files that customers load.

/** The day of the reader's calendar, `daysAgo` days before a time: `2026-11-21`. */
export const calendarDay = (time: number, daysAgo = 0): string => {
  const date = new Date(time);
  return new Date(Date.UTC(date.getFullYear(), date.getMonth(), date.getDate() - daysAgo)).toISOString().slice(0, 10);
};

/** The longest period for which the API gives totals or the ledger. */
export const mostDaysOfBooks = 3_660;

/** The number of days of a period that includes both. */
export const daysOf = (from: string, to: string): number => (Date.parse(to) - Date.parse(from)) / 86_400_000 + 1;

/** The error to show for a period, or null. It may be open at either end. */
export const periodProblem = (from: string | undefined, to: string | undefined, mostDays = Infinity): string | null => {
  if ([from, to].some((day) => day !== undefined && !dayOf(day))) return 'Choose both days';
  const days = from === undefined || to === undefined ? 1 : daysOf(from, to);
  if (days < 1) return 'The last day is before the first';
  return days > mostDays ? `Choose at most ${mostDays.toLocaleString('en')} days` : null;
};
