import { type ScheduleDefinition, timesOf } from '../../../src/features/cron/planned-times.js';

/** When the clocks change. Lord Howe moves by half an hour, Santiago and Havana at midnight, and Troll by two hours. */
export const changes = Object.entries({
  'Europe/Berlin': ['2026-03-29T01:00Z', '2026-10-25T01:00Z'],
  'America/New_York': ['2026-03-08T07:00Z', '2026-11-01T06:00Z'],
  'Australia/Lord_Howe': ['2026-04-04T15:00Z', '2026-10-03T15:30Z'],
  'America/Santiago': ['2024-04-07T03:00Z', '2024-09-08T04:00Z'],
  'America/Havana': ['2024-03-10T05:00Z', '2024-11-03T05:00Z'],
  'Antarctica/Troll': ['2024-03-31T01:00Z', '2024-10-27T01:00Z'],
}).flatMap(([timeZone, times]) => times.map((time) => ({ timeZone, at: Date.parse(time) })));

export const between = (definition: Omit<ScheduleDefinition, 'missed'>, from: number, to: number): number[] => {
  const [nextAfter, times] = [timesOf(definition), [] as number[]];
  for (let time = nextAfter(from); time <= to; time = nextAfter(time)) times.push(time);
  return times;
};
