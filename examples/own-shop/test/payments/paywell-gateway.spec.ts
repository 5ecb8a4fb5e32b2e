import { gatewaySuite } from '@ordermill/payment-core/testing';
import sinon from 'sinon';
import { type FakePaywell, startFakePaywell } from '../../src/payments/fake-paywell.js';
import { PaywellGateway } from '../../src/payments/paywell-gateway.js';

describe('PaywellGateway', () => {
  let paywell: FakePaywell;
  before(async () => {
    paywell = await startFakePaywell();
  });
  after(() => paywell.close());
  afterEach(() => sinon.restore());

  const checks = gatewaySuite({
    createGateway: () => new PaywellGateway(paywell.url, paywell.settings.PAYWELL_KEY),
    payOnPage: ({ url }) => fetch(url, { method: 'POST', redirect: 'manual' }),
    chargesOf: (orderId) =>
      [...paywell.payments.values()]
        .filter(({ status, metadata }) => status === 'paid' && metadata.orderId === orderId)
        .map(({ amount }) => amount),
    refundsOf: (reference) => paywell.payments.get(reference)?.refunds ?? [],
    failNext: breakNextConnection,
  });
  for (const { title, run } of checks) it(title, run);
});

function breakNextConnection(when: 'before' | 'after'): void {
  const stub = sinon.stub(globalThis, 'fetch').callsFake(async (url, request) => {
    stub.restore();
    if (when === 'after') await fetch(url, request);
    throw new TypeError('fetch failed');
  });
}
