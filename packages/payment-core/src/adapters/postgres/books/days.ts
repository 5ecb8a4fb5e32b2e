const dayMs = 86_400_000;
const quarterHourMs = 900_000;
const quarterHoursPerDay = 96;

/** The calendar day that comes `count` days after another, both as `2026-11-21`. */
export const dayAfter = (day: string, count: number): string =>
  new Date(Date.parse(day) + count * dayMs).toISOString().slice(0, 10);

/** The number of days of a period that includes both. */
export const daysOf = ({ from, to }: { readonly from: string; readonly to: string }): number =>
  (Date.parse(to) - Date.parse(from)) / dayMs + 1;

/**
 * Returns a function that gives the start of the day `count` days after `day` in this time zone, in seconds since 1970. PostgreSQL gets such times,
 * because it lacks some names of time zones and reads others differently.
 */
export const startOfDayIn = (timeZone: string): ((day: string, count: number) => number) => {
  const weekdayHere = new Intl.DateTimeFormat('en', { timeZone, weekday: 'short' });
  const weekdayInUtc = new Intl.DateTimeFormat('en', { timeZone: 'UTC', weekday: 'short' });
  return (day, count) => {
    const utcStart = Date.parse(day) + count * dayMs;
    const daysBefore = new Set([1, 2].map((days) => weekdayInUtc.format(utcStart - days * dayMs)));
    // A binary search for the first quarter hour at which the weekday here is no longer one of the days before. Time zones differ from UTC by
    // whole quarter hours, and by less than a day.
    let before = -quarterHoursPerDay;
    let after = quarterHoursPerDay;
    while (after - before > 1) {
      const middle = Math.floor((before + after) / 2);
      if (daysBefore.has(weekdayHere.format(utcStart + middle * quarterHourMs))) before = middle;
      else after = middle;
    }
    return (utcStart + after * quarterHourMs) / 1_000;
  };
};
