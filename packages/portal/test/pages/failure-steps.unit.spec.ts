import type { JourneyResponse } from '@ordermill/contracts/library';
import { expect } from 'chai';
import { chooseTrialStep } from '../../src/pages/ops/failure-steps.js';

const stepOf = (delivery: object, attempts: number) => {
  const events = [{ type: 'order.sent', deliveries: [{ service: 'voucher', ...delivery }] }];
  const journey = { orderId: 'a', order: { status: 'sent' }, events } as unknown as JourneyResponse;
  return chooseTrialStep(journey, {
    payment: { type: 'order.created', isBroken: false, failedAttempts: {} },
    voucher: { type: 'order.sent', isBroken: true, failedAttempts: { a: attempts, b: 100 } },
  });
};

describe('The next step of an order whose handler the demo has broken', () => {
  it('is a retry only after an attempt of this order has failed', () => {
    expect(stepOf({ status: 'waiting' }, 0)).to.deep.equal({ type: 'waiting' });
    expect(stepOf({ status: 'waiting' }, 6)).to.deep.equal({ type: 'retrying', service: 'voucher', attempts: 6 });
  });

  it('is no longer a wait once its dead letter was discarded', () => {
    expect(stepOf({ status: 'discarded' }, 9)).to.deep.equal({ type: 'discarded' });
  });

  it('is the dead letter with its own count of attempts, which survives a restart', () => {
    const step = stepOf({ status: 'dead', tries: 9, deadLetterId: 'voucher.1' }, 0);
    expect(step).to.deep.equal({ type: 'dead', service: 'voucher', attempts: 9, letterId: 'voucher.1' });
  });
});
