import { gatewaySuite } from '@ordermill/payment-core/testing';
import { expect } from 'chai';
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

  const createGateway = () => new PaywellGateway(paywell.url, paywell.settings.PAYWELL_KEY);

  const checks = gatewaySuite({
    createGateway,
    payOnPage: ({ url }) => fetch(url, { method: 'POST', redirect: 'manual' }),
    chargesOf: (orderId) =>
      [...paywell.payments.values()]
        .filter(({ status, metadata }) => status === 'paid' && metadata.orderId === orderId)
        .map(({ amount }) => amount),
    refundsOf: (reference) => paywell.payments.get(reference)?.refunds ?? [],
    failNext: breakNextConnection,
    failAtProxy: (isFailing) => {
      sinon.restore();
      if (isFailing)
        sinon.stub(globalThis, 'fetch').callsFake(async () => new Response('<h1>No such route</h1>', { status: 404 }));
    },
    refundInDashboard: ({ reference }, amount) =>
      fetch(`${paywell.url}/payments/${reference}/refunds`, {
        method: 'POST',
        headers: { Authorization: `Bearer ${paywell.settings.PAYWELL_KEY}` },
        body: JSON.stringify({ amount }),
      }),
    openDispute: ({ reference, amount }) =>
      paywell.payments.get(reference)?.activity.disputes.push({ id: 'dp_1', amount, reason: 'fraudulent', status: 'open' }),
  });
  for (const { title, run } of checks) it(title, run);

  const money = { orderId: 'order-1', amount: '0.05', currency: 'EUR' };
  const capture = { ...money, reference: 'pw_unknown' };

  /** Calls each method for an unknown payment or a tiny amount. A rejection becomes its code. */
  const callAll = (gateway: PaywellGateway): Promise<unknown[]> => {
    const now = new Date().toISOString();
    const checkout = { ...money, checkoutId: 'checkout-1', returnUrl: paywell.url, startedAt: now, expiresAt: now };
    const calls = [
      gateway.pages.open(checkout),
      gateway.pages.read(capture.reference),
      gateway.pages.close(capture.reference),
      gateway.refund({ ...capture, refundId: 'refund-1', refusals: 0 }),
      gateway.report(capture),
    ];
    return Promise.all(calls.map((call) => call.catch((error: unknown) => (error as { code: string }).code)));
  };

  it("passes on Paywell's own refusals", async () => {
    expect(await callAll(createGateway())).to.deep.equal([
      { status: 'refused', code: 'amount_too_small' },
      { status: 'expired' },
      { status: 'expired' },
      { status: 'failed', code: 'unknown_payment' },
      { refunds: [], disputes: [] },
    ]);
  });

  const strangeAnswers = {
    "a proxy's 404 in JSON": () => Response.json({ error: 'not_found' }, { status: 404 }),
    'a refusal that it does not know': () => Response.json({ paywellError: 'account_locked' }, { status: 422 }),
    'a maintenance page with the status 200': () => new Response('<h1>Back soon</h1>'),
    'JSON of another shape': () => Response.json({ status: 'ok' }),
  };
  for (const [name, answer] of Object.entries(strangeAnswers))
    it(`concludes nothing from ${name}`, async () => {
      sinon.stub(globalThis, 'fetch').callsFake(async () => answer());
      expect(await callAll(createGateway())).to.deep.equal(Array(5).fill('gateway_unavailable'));
    });
});

function breakNextConnection(when: 'before' | 'after'): void {
  const stub = sinon.stub(globalThis, 'fetch').callsFake(async (url, request) => {
    stub.restore();
    if (when === 'after') await fetch(url, request);
    throw new TypeError('fetch failed');
  });
}
