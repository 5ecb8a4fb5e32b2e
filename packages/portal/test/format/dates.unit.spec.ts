import { expect } from 'chai';
import { dayWindow, relativeTime } from '../../src/format/dates.js';
import { calendarDay, periodProblem } from '../../src/format/periods.js';

const now = Date.parse('2026-11-21T12:00:00Z');
const relative = (time: string): string => relativeTime(time, now);

describe('Dates', () => {
  it('are shown relative to now', () => {
    expect(relative('2026-11-21T11:59:30Z')).to.equal('just now');
    expect(relative('2026-11-21T11:57:00Z')).to.equal('3 minutes ago');
    expect(relative('2026-11-20T12:00:00Z')).to.equal('1 day ago');
    expect(relative('2027-02-19T12:00:00Z')).to.equal('in 3 months');
  });

  it('limit a window to two days of the local calendar, both included', () => {
    const { createdFrom, createdTo } = dayWindow('2026-11-20', '2026-11-21');
    expect(createdFrom).to.equal(new Date(2026, 10, 20).toISOString());
    expect(createdTo).to.equal(new Date(2026, 10, 22).toISOString());
  });

  it('end a window at midnight, also after a day that began at 01:00', () => {
    const { TZ: zone } = process.env;
    process.env['TZ'] = 'America/Santiago';
    const windows = ['2024-09-07', '2024-09-08'].map((day) => dayWindow(day, day));
    if (zone === undefined) delete process.env['TZ'];
    else process.env['TZ'] = zone;
    expect(windows).to.deep.equal([
      { createdFrom: '2024-09-07T04:00:00.000Z', createdTo: '2024-09-08T04:00:00.000Z' },
      { createdFrom: '2024-09-08T04:00:00.000Z', createdTo: '2024-09-09T03:00:00.000Z' },
    ]);
  });

  it('form no period if it would be empty or too long', () => {
    expect([periodProblem('2026-11-21', '2026-11-21', 1), periodProblem(undefined, '2026-11-21')]).to.deep.equal([null, null]);
    expect(periodProblem('2026-11-22', '2026-11-21')).to.include('before');
    expect(periodProblem('0002-11-21', '2026-11-21', 3_660)).to.include('3,660');
  });

  it('count back in days of the local calendar', () => {
    for (const hour of [0, 23]) expect(calendarDay(new Date(2026, 3, 1, hour, 30).getTime(), 29)).to.equal('2026-03-03');
  });

  it('leave a window open if a day is missing or invalid', () => {
    expect(dayWindow(undefined, undefined)).to.deep.equal({ createdFrom: undefined, createdTo: undefined });
    expect(dayWindow('2026-13-45', undefined).createdFrom).to.equal(undefined);
  });
});
