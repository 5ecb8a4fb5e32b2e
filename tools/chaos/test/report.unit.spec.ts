import { expect } from 'chai';
import { isFlawless, type Outcome, reportOf } from '../src/report.js';
import { recoveriesFrom } from '../src/run.js';

const fault = { kind: 'kill', target: 'order-1', beganAt: 0, endedAt: 1_000 } as const;
const flawless: Outcome = {
  accepted: 100,
  unknown: { requests: 3, orders: 1 },
  delivered: 80,
  cancelled: 21,
  events: { logged: 600, recorded: 600, repeats: 4 },
  poison: 1,
  deadLetters: 1,
  faults: [fault, fault, { ...fault, kind: 'cut' }],
  recoveries: [
    { fault, ms: 1_000 },
    { fault: { ...fault, target: 'order-2' }, ms: 2_500 },
  ],
  slowestOrder: 3_210,
  loadMs: 10_000,
  findings: [],
  errors: [],
};

describe('The report', () => {
  it('has the counts and the command that repeats the run', () => {
    const report = reportOf(flawless, 'npm run chaos -- --seed 1');
    for (const line of [
      /accepted.* \| 100 /,
      /finished +\| 101 \(80 delivered, 21 cancelled\)/,
      /lost +\| 0 /,
      /repeated +\| 0 /,
      /3: kill 2, cut 1/,
      /2\.5 s after kill of order-2/,
      /3\.2 s/,
      /10\.0 orders\/s over 10\.0 s/,
      /^Nothing was lost or repeated\. To repeat the run: npm run chaos -- --seed 1$/m,
    ])
      expect(report).to.match(line);
  });

  it('says FAILED for a single finding or error', () => {
    const lost: Outcome = { ...flawless, findings: [{ kind: 'lost', about: 'an order', problem: 'is gone' }] };
    expect(reportOf(lost, 'again'))
      .to.match(/lost +\| 1 /)
      .and.to.match(/lost: an order is gone\nFAILED/);
    expect([flawless, lost, { ...flawless, errors: ['order-1 ended'] }].map(isFlawless)).to.deep.equal([true, false, false]);
  });

  it('shows at most 20 findings', () => {
    const findings = Array.from(
      { length: 25 },
      (_, index) => ({ kind: 'gap', about: String(index), problem: 'has a gap' }) as const,
    );
    expect(reportOf({ ...flawless, findings }, 'again')).to.match(/gap: 19 has a gap\n {2}and 5 more\n/);
  });

  it('measures recovery from the end of a fault to the delivery of a later order', () => {
    const lifetimes = [
      { askedAt: 900, deliveredAt: 1_500 },
      { askedAt: 1_100, deliveredAt: 4_000 },
      { askedAt: 1_200, deliveredAt: 3_000 },
    ];
    expect(recoveriesFrom([fault, { ...fault, endedAt: 5_000 }], lifetimes)).to.deep.equal([{ fault, ms: 2_000 }]);
  });
});
