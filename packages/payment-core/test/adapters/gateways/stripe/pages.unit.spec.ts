import { randomUUID } from 'node:crypto';
import { expect } from 'chai';
import sinon from 'sinon';
import { stripeClient } from '../../../../src/adapters/gateways/stripe/gateway.js';
import { StripePages } from '../../../../src/adapters/gateways/stripe/pages.js';
import { readReport } from '../../../../src/adapters/gateways/stripe/refunds.js';
import { FakeStripe, secretKey } from '../../../support/fake-stripe.js';
import { invalid } from '../../../support/stripe-objects.js';
import { invalidParameter } from '../../../support/stripe-requests.js';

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
  afterEach(() => sinon.restore());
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

  it('opens a page in an account that uses Managed Payments by default', async () => {
    sinon.stub(stripe.sessions, 'isManagedByDefault').value(true);
    expect(await pages().open(newCheckout())).to.include({ status: 'open' });
  });

  for (const email of [undefined, 'ann@example.org', 'ann@example.invalid'])
    it(`finds the page that release 0.9.0 opened without managed_payments, for the email address ${email}`, async () => {
      const checkout = { ...newCheckout(), label: { orderNumber: 'CBF837C7', ...(email && { email }) } };
      const older = client();
      const create = older.checkout.sessions.create.bind(older.checkout.sessions);
      sinon.stub(older.checkout.sessions, 'create').callsFake((parameters, options) => {
        const { managed_payments: _added, ...released } = parameters ?? {};
        return create(released, options);
      });
      const first = await new StripePages(older, ['card']).open(checkout);
      expect(first).to.include({ status: 'open' });
      expect(await pages(['card']).open(checkout)).to.deep.equal(first);
      expect(stripe.sessions.of(checkout.orderId)).to.have.length(1);
    });

  const refusalOf = async (checkout = newCheckout()) => {
    const reported: string[] = [];
    const watch = { recordRefusedPage: (reason: string) => void reported.push(reason) };
    const page = await new StripePages(client(), ['card'], watch).open(checkout);
    return { code: page.status === 'refused' ? page.code : expect.fail(page.status), reported };
  };

  for (const [answer, reason] of [
    [invalidParameter(), 'request req_1, code none, parameter none'],
    [invalid('testmode_charges_only'), 'request req_1, code testmode_charges_only, parameter none'],
    [invalidParameter('mode', 'parameter_unknown'), 'request req_1, code parameter_unknown, parameter mode'],
    [invalidParameter('expires_at'), 'request req_1, code none, parameter expires_at'], // the server's clock is wrong
  ] as const)
    it(`reports a refusal that the shop has caused, as ${reason}`, async () => {
      sinon.stub(stripe.sessions, 'create').returns(answer);
      expect(await refusalOf()).to.deep.equal({ code: 'shop_problem', reported: [reason] });
    });

  it('does not report a refusal that belongs to one order', async () => {
    const repeatedLate = { ...newCheckout(), expiresAt: new Date(Date.now() + 600_000).toISOString() };
    expect(await refusalOf({ ...newCheckout(), amount: '0.30' })).to.deep.equal({ code: 'amount_too_small', reported: [] });
    expect((await refusalOf(newCheckout('KPW'))).reported).to.deep.equal([]);
    expect((await refusalOf(repeatedLate)).reported).to.deep.equal([]);
    stripe.failNext(/sessions$/, 'before', 'decline');
    expect(await refusalOf()).to.deep.equal({ code: 'processing_error', reported: [] });
    sinon.stub(stripe.sessions, 'create').returns(invalid('amount_too_large'));
    expect(await refusalOf()).to.deep.equal({ code: 'amount_too_large', reported: [] });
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
