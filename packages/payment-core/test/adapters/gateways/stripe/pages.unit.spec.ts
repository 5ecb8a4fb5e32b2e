import { randomUUID } from 'node:crypto';
import { expect } from 'chai';
import { stripeClient } from '../../../../src/adapters/gateways/stripe/gateway.js';
import { StripePages } from '../../../../src/adapters/gateways/stripe/pages.js';
import { readReport } from '../../../../src/adapters/gateways/stripe/refunds.js';
import { FakeStripe, secretKey } from '../../../support/fake-stripe.js';

const newCheckout = (currency = 'EUR') => ({
  checkoutId: randomUUID(),
  orderId: randomUUID(),
  amount: '20.00',
  currency,
  returnUrl: 'https://shop.example',
  startedAt: new Date().toISOString(),
  expiresAt: new Date(Date.now() + 3_600_000).toISOString(),
});

describe('StripePages', () => {
  let stripe: FakeStripe;

  before(async () => (stripe = await FakeStripe.listen()));
  after(() => stripe.close());

  const client = () => stripeClient({ secretKey, url: stripe.url });
  const pages = (methods = ['card', 'sepa_debit']) => new StripePages(client(), methods);
  const open = async () => {
    const checkout = newCheckout();
    const page = await pages().open(checkout);
    return page.status === 'open' ? { checkout, page, pageId: page.pageId } : expect.fail(page.status);
  };

  it('gives the address of a slip that the customer must still pay', async () => {
    const { pageId } = await open();
    const instructionsUrl = stripe.sessions.issueSlip(pageId);
    expect(await pages().read(pageId)).to.deep.equal({ status: 'processing', pageId, instructionsUrl });
  });

  for (const [intentStatus, status, reason] of [
    ['processing', 'processing'],
    ['requires_action', 'processing'], // a voucher that is paid in a store, or a bank account that must be verified
    ['requires_payment_method', 'expired', 'insufficient_funds'],
    ['canceled', 'expired', 'canceled'],
  ] as const)
    it(`reports a complete session as ${status} if its intent has the status ${intentStatus}`, async () => {
      const { checkout, pageId } = await open();
      stripe.sessions.startDebit(pageId);
      stripe.objects.changeDebit(stripe.sessions.of(checkout.orderId)[0]?.payment_intent ?? '', intentStatus);
      const expected = status === 'processing' ? { status, pageId } : { status, reason };
      expect(await pages().read(pageId)).to.deep.equal(expected);
      expect(await pages().close(pageId)).to.deep.equal(expected);
      expect(await pages().open(checkout)).to.deep.equal(expected);
      expect(await pages(['card']).open(checkout)).to.deep.equal(expected);
    });

  it('keeps a page open after a declined card', async () => {
    const { page, pageId } = await open();
    stripe.sessions.pay(pageId, {}, '4000000000000002');
    expect(await pages().read(pageId)).to.deep.equal(page);
  });

  it('finds the session of a checkout after the methods have changed, behind a full page of newer sessions', async () => {
    const { checkout, page, pageId } = await open();
    const other = { ...stripe.sessions.forms.get(pageId), 'metadata[checkoutId]': 'other', 'metadata[orderId]': 'other' };
    for (let count = 0; count < 100; count += 1) stripe.sessions.create(other, stripe.url);
    expect(await pages(['card', 'paypal']).open(checkout)).to.deep.equal(page);
    expect(stripe.sessions.of(checkout.orderId)).to.have.length(1);
  });

  it('is refused only if no method takes the currency', async () => {
    expect(await pages().open(newCheckout('USD'))).to.include({ status: 'open' });
    expect(await pages(['ideal', 'sepa_debit']).open(newCheckout('USD'))).to.include({ status: 'refused' });
    expect(await pages().open(newCheckout('KPW'))).to.include({ status: 'refused' });
  });

  it('gives a debit a reference that leads to all its refunds, and to a dispute that is lost from the start', async () => {
    const { checkout, pageId } = await open();
    stripe.sessions.startDebit(pageId);
    stripe.sessions.endDebit(checkout.orderId, 'succeeded');
    for (let count = 0; count < 101; count += 1) stripe.objects.refundInDashboard(checkout.orderId, 1);
    stripe.objects.dispute(checkout.orderId, 'lost');
    const page = await pages().read(pageId);
    const { refunds, disputes } = await readReport(client(), page.status === 'paid' ? page.capture : expect.fail(page.status));
    expect(refunds).to.have.length(101);
    expect(disputes[0]).to.include({ status: 'lost', amount: '20.00', withdrawn: true });
  });

  it('is tested against a fake that refuses unknown parameters', async () => {
    const sending = client().rawRequest('POST', '/v1/checkout/sessions', { methods: 'card' });
    expect(await sending.catch((error: unknown) => error)).to.include({ code: 'parameter_unknown', param: 'methods' });
  });
});
