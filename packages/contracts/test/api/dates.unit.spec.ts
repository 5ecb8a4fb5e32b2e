import { expect } from 'chai';
import { paymentTotalsQuery } from '../../src/index.js';
import { dateOrTime } from '../../src/library/fields.js';
import { dayIn } from '../../src/internal.js';

const period = (change: object) => paymentTotalsQuery.safeParse({ from: '2026-11-21', to: '2026-11-21', ...change });

describe('Dates in requests', () => {
  it('may have spaces, dashes of any kind and invisible characters', () => {
    for (const typed of [' 2026-11-21\r\n', '2026–11–21', '2026‑11−21', '\uFEFF2026 - 11 - 21\u00A0', '２０２６－１１－２１']) {
      expect(period({ from: typed }).data?.from, typed).to.equal('2026-11-21');
      expect(dateOrTime.parse(typed), typed).to.equal('2026-11-21');
    }
    expect(dateOrTime.parse(' 2026–11–21 05:53:17−05:00 ')).to.equal('2026-11-21T05:53:17-05:00');
    expect(dateOrTime.parse('2026/11/21T05:53:17+0530')).to.equal('2026-11-21T05:53:17+05:30');
    expect(dateOrTime.parse('2026-11-21t05:53:17z')).to.equal('2026-11-21T05:53:17Z');
  });

  it('are refused if they have two meanings', () => {
    for (const typed of ['01/02/2026', '01-02-2026', '2026-11-21T05:53:17'])
      expect(dateOrTime.safeParse(typed).success, typed).to.equal(false);
    expect(dateOrTime.safeParse('2026-11-21T05:53:17 09:00').error?.message).to.include('%2B');
  });
});

describe('Time zones in requests', () => {
  it('are refused if their abbreviation has several meanings', () => {
    for (const timeZone of ['BST', 'IST', 'CST', 'AST', 'NST', ' bst ', 'ＢＳＴ'])
      expect(period({ timeZone }).error?.issues[0]?.message, timeZone).to.include('several meanings');
  });

  it('are accepted as people type them', () => {
    const days = {
      ' america/new york ': '20',
      'America/Port–au–Prince': '20',
      'Europe / Berlin': '21',
      CET: '21',
      PST: '20',
      utc: '21',
    };
    for (const [timeZone, day] of Object.entries(days))
      expect(dayIn(period({ timeZone }).data?.timeZone ?? '?')('2026-11-21T00:30:00Z'), timeZone).to.equal(`2026-11-${day}`);
  });
});
