import { expect } from 'chai';
import fc from 'fast-check';
import sinon from 'sinon';
import { newId } from '../../src/core/event.js';

const timeOf = (id: string) => Number.parseInt(id.replace('-', '').slice(0, 12), 16);

describe('newId', () => {
  let now: number;
  beforeEach(() => (now = Date.UTC(2020, 0, 1)));

  /** The clock is replaced only during these calls, because Mocha measures its timeouts with it. */
  const newIds = (count: number) => {
    sinon.replace(Date, 'now', () => now);
    try {
      return Array.from({ length: count }, () => newId());
    } finally {
      sinon.restore();
    }
  };

  it('increases, however many ids share a millisecond', () => {
    const burst = fc.record({ ms: fc.nat(3), count: fc.constantFrom(1, 2, 4_095, 4_096, 4_097, 9_000) });
    const property = fc.property(fc.array(burst, { maxLength: 5 }), (bursts) => {
      const ids = bursts.flatMap(({ ms, count }) => {
        now += ms;
        return newIds(count);
      });
      expect(ids.findIndex((id, index) => id <= (ids[index - 1] ?? ''))).to.equal(-1);
    });
    fc.assert(property, { seed: 1, numRuns: 20 });
  });

  it('has the time of the clock, also after the clock was set back', () => {
    for (const step of [0, 1, -1, 3_600_000, -7_200_000, 0, 5]) {
      now += step;
      expect(newIds(3).map(timeOf)).to.deep.equal([now, now, now]);
    }
  });

  it('runs one millisecond ahead for each 4,096 ids, until the clock catches up', () => {
    expect(timeOf(newIds(10_000).at(-1) ?? '')).to.equal(now + 2);
    now += 3;
    expect(newIds(1).map(timeOf)).to.deep.equal([now]);
  });

  it('is a UUID of version 7 whose last 62 bits are random within a millisecond', () => {
    const ids = newIds(1_000);
    for (const id of ids) expect(id).to.match(/^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
    const tails = ids.map((id) => BigInt(`0x${id.replaceAll('-', '').slice(16)}`));
    for (let bit = 0n; bit < 62n; bit += 1n)
      expect(tails.filter((tail) => (tail >> bit) & 1n).length, `bit ${bit}`).to.be.within(350, 650);
  });
});
