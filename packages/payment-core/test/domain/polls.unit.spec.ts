import { expect } from 'chai';
import type { StoredPayment } from '../../src/domain/payment.js';
import { nextPageRead, nextReportRead } from '../../src/domain/polls.js';

const createdAt = '2026-01-01T00:00:00.000Z';
const dayMs = 86_400_000;

/** The pauses between the polls of the first days, in minutes. */
const pausesOf = (open: object, nextRead = nextReportRead, days = 30): readonly number[] => {
  const payment = { refunds: [], refusals: {}, disputes: [], ...open } as unknown as StoredPayment;
  const pauses: number[] = [];
  let now = Date.parse(createdAt);
  while (now < Date.parse(createdAt) + days * dayMs) {
    const next = nextRead(payment, new Date(now))?.getTime() ?? Infinity;
    pauses.push((next - now) / 60_000);
    now = next;
  }
  return pauses;
};

describe('The polls of a payment', () => {
  const refunds = [{ status: 'pending', createdAt }];
  const disputes = [{ status: 'open', createdAt }];

  for (const [what, open, first] of [
    ['a pending refund', { refunds }, 10],
    ['an open dispute', { disputes }, 60],
    ['a refund that waits for a chargeback', { refunds, disputes }, 60],
  ] as const)
    it(`slow down from ${first} minutes to a day for ${what}`, () => {
      const pauses = pausesOf(open);
      expect([pauses[0], pauses.at(-1)]).to.deep.equal([first, 24 * 60]);
      expect(pauses.length).to.be.below(60);
    });

  it('read an abandoned page 37 times in its day, the last time at the deadline', () => {
    const abandoned = { status: 'pending', expiresAt: '2026-01-02T00:00:00.000Z', checkout: { startedAt: createdAt } };
    const pauses = pausesOf(abandoned, nextPageRead, 1);
    expect(pauses).to.have.length(37);
    expect(pauses.reduce((sum, pause) => sum + pause)).to.be.closeTo(24 * 60, 0.001);
  });

  it('slow down to six hours for a processing page, also of a cancelled order', () => {
    const checkout = { startedAt: createdAt, page: { processingUntil: '2026-01-22T00:00:00.000Z' } };
    const pauses = pausesOf({ status: 'voided', checkout }, nextPageRead, 21);
    expect([pauses[0], Math.max(...pauses), pauses.length]).to.deep.equal([0.25, 6 * 60, 117]);
  });

  it('end when nothing is open', () => {
    expect(pausesOf({ disputes: [{ status: 'lost', createdAt }] })).to.deep.equal([Infinity]);
  });
});
