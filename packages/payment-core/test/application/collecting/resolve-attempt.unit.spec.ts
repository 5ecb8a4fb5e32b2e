import { InMemoryStreams } from '@ordermill/testbed/eventing';
import { SystemClock } from '@ordermill/kernel';
import { expect } from 'chai';
import sinon from 'sinon';
import { timersAfter } from '../../../src/adapters/postgres/follow-up-timers.js';
import { ResolveAttempt } from '../../../src/application/collecting/resolve-attempt.js';
import { attemptOf } from '../../../src/application/ports/timers.js';
import type { GatewayCharge } from '../../../src/application/ports/payment-gateway.js';
import { RecordReports } from '../../../src/application/record-reports.js';
import type { ChargeOutcome } from '../../../src/domain/collecting/attempts.js';
import type { Card } from '../../../src/domain/collecting/card.js';
import type { PaymentEvent } from '../../../src/domain/events.js';
import { evolve } from '../../../src/domain/evolve.js';
import type { PaymentState } from '../../../src/domain/payment.js';
import { requested, stated } from '../../support/events.js';

const orderId = '01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e';

const createGateway = () => ({
  charge: sinon.stub<[GatewayCharge, Card], Promise<ChargeOutcome>>().resolves({ status: 'captured', reference: 'ch_1' }),
  resolve: sinon.stub<[GatewayCharge], Promise<ChargeOutcome>>().resolves({ status: 'declined', code: 'not_processed' }),
  report: () => Promise.resolve(undefined),
});

describe('An attempt without an outcome', () => {
  it('is resolved by its own timer only', async () => {
    const keys: string[] = [];
    const payments = new InMemoryStreams<PaymentState, PaymentEvent>(undefined, evolve, (id, events, payment) => {
      for (const change of events.flatMap((event) => timersAfter(event, id, payment)))
        if ('set' in change) keys.push(change.set.key);
    });
    const attempted = (attemptId: string): PaymentEvent => ({
      type: 'payment.attempted',
      ...stated,
      data: { attemptId, card: { brand: 'visa', lastFour: '4242' } },
    });
    await payments.change(orderId, () => [
      requested(null),
      attempted('a1'),
      { type: 'payment.attempt-failed', ...stated, data: { attemptId: 'a1', code: 'card_declined' } },
      attempted('a2'),
    ]);
    const gateway = createGateway();
    const clock = new SystemClock();
    const resolve = new ResolveAttempt(payments, gateway, new RecordReports(payments, gateway, clock), clock, {});
    const [first = '', second = ''] = keys;
    await resolve.execute({ orderId, attemptId: attemptOf(first) });
    expect(gateway.resolve.callCount).to.equal(0);
    const payment = await resolve.execute({ orderId, attemptId: attemptOf(second) });
    expect(gateway.resolve.args.map(([{ attemptId }]) => attemptId)).to.deep.equal(['a2']);
    expect(payment?.attempts.map(({ status }) => status)).to.deep.equal(['declined', 'declined']);
    expect(gateway.charge.callCount).to.equal(0);
  });
});
