import { createApp, createLogger, HttpServer } from '@ordermill/service-kit';
import { expect } from 'chai';
import sinon from 'sinon';
import { type PaywellPayment, signWebhook, webhookPath } from '../../src/payments/paywell-api.js';
import { paywellWebhook } from '../../src/payments/paywell-webhook.js';

const secret = 'a secret';
const orderId = '01a1fcaa-8b52-7417-a60b-52b7150fb667';
const checkoutId = '01a1fcaa-8b52-7417-a60b-52b7150fb668';
const payment: PaywellPayment = {
  id: 'pw_1',
  status: 'paid',
  url: 'https://paywell.example/pay/pw_1',
  amount: '20.00',
  currency: 'EUR',
  metadata: { orderId, checkoutId },
};
const body = JSON.stringify(payment);

describe('The webhook of Paywell', () => {
  const execute = sinon.stub();
  const log = createLogger('silent');
  const server = new HttpServer(
    createApp({
      service: 'payment',
      log,
      ready: async () => ({ ok: true, checks: {} }),
      middleware: [paywellWebhook({ execute }, { secret }).routes()],
    }),
  );
  let url: string;
  before(async () => {
    url = `http://127.0.0.1:${await server.listen('127.0.0.1', 0)}${webhookPath}`;
  });
  after(() => server.drain(0));
  afterEach(() => {
    execute.reset();
    sinon.restore();
  });

  const send = async (signature: string, sent = body): Promise<number> =>
    (await fetch(url, { method: 'POST', headers: { 'Paywell-Signature': signature }, body: sent })).status;

  it('syncs the page that a signed request names', async () => {
    expect(await send(signWebhook(body, secret))).to.equal(204);
    sinon.assert.calledOnceWithExactly(execute, {
      orderId,
      provider: 'paywell',
      page: { checkoutId, pageId: 'pw_1' },
    });
  });

  it('logs and acknowledges a payment without our metadata', async () => {
    const warn = sinon.stub(log, 'warn');
    // Each request logs through a child of this logger.
    sinon.stub(log, 'child').returnsThis();
    for (const metadata of [undefined, null, {}, { orderId: 7 }, { orderId, checkoutId: 'cart-7' }]) {
      warn.resetHistory();
      const foreign = JSON.stringify({ ...payment, metadata });
      expect(await send(signWebhook(foreign, secret), foreign)).to.equal(204);
      sinon.assert.calledOnceWithMatch(warn, { pageId: 'pw_1' });
    }
    sinon.assert.notCalled(execute);
  });

  it('refuses a request without the right signature', async () => {
    for (const signature of ['', signWebhook(body, 'another secret'), signWebhook('another body', secret)])
      expect(await send(signature)).to.equal(400);
    sinon.assert.notCalled(execute);
  });

  it('fails if the payment cannot be recorded, so that Paywell sends the request again', async () => {
    execute.rejects(new Error('the database is down'));
    expect(await send(signWebhook(body, secret))).to.equal(500);
  });
});
