import { expect } from 'chai';
import sinon from 'sinon';
import { LargeOrderPace } from '../../../src/adapters/http/large-orders.js';

describe('The pace of large orders', () => {
  let clock: sinon.SinonFakeTimers;
  let pace: LargeOrderPace;
  beforeEach(() => {
    clock = sinon.useFakeTimers({ toFake: ['setTimeout', 'performance'] });
    pace = new LargeOrderPace();
  });
  afterEach(() => clock.restore());

  /** The time at which the order may be placed, or the error. */
  const turnOf = (userId: string, length: number): Promise<unknown> =>
    pace.takeTurn(userId, 'place', [{ items: Array.from({ length }) }]).then(
      () => clock.now,
      (error: unknown) => error,
    );

  it('delays only further large orders of the same user', async () => {
    const turns = [turnOf('ada', 1_000), turnOf('ada', 500), turnOf('ada', 101), turnOf('ada', 100), turnOf('eve', 1_000)];
    await clock.runAllAsync();
    expect(await Promise.all(turns)).to.deep.equal([0, 200, 300, 0, 0]);
  });

  it('refuses an order that would wait too long, and takes it later', async () => {
    const turns = Array.from({ length: 80 }, () => turnOf('ada', 1_000));
    expect(await turns.at(-1)).to.deep.include({ status: 429, headers: { 'Retry-After': '16' } });
    await clock.tickAsync(16_000);
    expect(await turnOf('ada', 1_000)).to.equal(16_000);
  });
});
