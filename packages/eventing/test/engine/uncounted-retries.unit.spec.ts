import { expect } from 'chai';
import type { Message } from '../../src/core/ports.js';
import { defaultRetryPolicy } from '../../src/engine/retry-policy.js';
import type { DecodedTask } from '../../src/engine/tasks.js';
import { afterBookkeepingFailure, failuresOf, isInGracePeriod } from '../../src/engine/uncounted-retries.js';
import { timerSource } from '../../src/core/event.js';

const ago = (ms: number): Date => new Date(Date.now() - ms);

describe('After a failure of the bookkeeping', () => {
  const pauseMs = (firstFailedAt?: Date): number => {
    const outcome = afterBookkeepingFailure(defaultRetryPolicy, 'refused', {
      failedDeliveries: 0,
      ...(firstFailedAt && { firstFailedAt }),
    });
    return outcome.type === 'retry' && outcome.uncounted ? outcome.delay.ms : NaN;
  };

  it('the pauses grow, and stay below 15 seconds', () => {
    expect(pauseMs()).to.be.within(80, 120);
    expect(pauseMs(ago(4_000))).to.be.within(3_200, 14_400);
    expect(pauseMs(ago(500_000))).to.be.within(9_600, 14_400);
  });

  it('a timer of the default consumer is excused for ten minutes from its planned time', () => {
    const isExcusedAfter = (ms: number): boolean => {
      const message: Message = { body: new Uint8Array(), failedDeliveries: 0, redelivered: false };
      const timer = { task: { message }, event: { source: timerSource, time: ago(ms).toISOString() } } as DecodedTask;
      return isInGracePeriod(defaultRetryPolicy, failuresOf(timer));
    };
    expect([isExcusedAfter(540_000), isExcusedAfter(601_000)]).to.deep.equal([true, false]);
  });
});
