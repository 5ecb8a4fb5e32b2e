import { randomUUID } from 'node:crypto';
import type { EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { DomainError } from '@ordermill/kernel';
import { extendService, readEnvironment, type ServiceModule } from '@ordermill/service-kit';
import { wireService } from '@ordermill/service-kit/internal';
import { expect } from 'chai';
import { BackOffice } from '../../src/application/ports/back-office.js';
import { PaymentGateway, paymentModule, SyncPayment, type SyncPaymentInput } from '../../src/index.js';
import { MemoryGateway, MemoryProvider, PagesOnlyGateway } from '../support/memory-gateway.js';
import { type PaymentService, startPaymentService } from '../support/payment-service.js';
import sinon from 'sinon';

const withGateway = (gateway: object): ServiceModule =>
  extendService(paymentModule, { wire: ({ value }) => value(PaymentGateway, gateway as PaymentGateway) });

const hosted = { PAYMENT_GATEWAY: 'custom', CARD_ENTRY: 'hosted' };

describe('The start with a gateway of your own', () => {
  const provider = new MemoryProvider();
  const pagesOnly = new PagesOnlyGateway(provider);
  const complete = new MemoryGateway(provider);
  const cardsOnly = Object.assign(new MemoryGateway(provider), { pages: undefined });
  const withoutResolve = Object.assign(new PagesOnlyGateway(provider), { charge: sinon.stub() });
  const onlyRefunds = Object.assign(new PagesOnlyGateway(provider), { pages: undefined });
  const plainObject = { pages: pagesOnly.pages, refund: sinon.stub() };

  const start = (module: ServiceModule, env: Readonly<Record<string, string>>) => () => {
    const unitOfWork = { database: {}, categories: new Set() } as PostgresUnitOfWork;
    return module.adapters(wireService(module, readEnvironment(env, module.settings), unitOfWork, {} as EventBus));
  };

  it('succeeds in production without any setting of Stripe', () => {
    expect(start(withGateway(pagesOnly), { ...hosted, NODE_ENV: 'production' })).to.not.throw();
    expect(start(withGateway(cardsOnly), { PAYMENT_GATEWAY: 'custom', NODE_ENV: 'production' })).to.not.throw();
  });

  it('needs PAYMENT_GATEWAY only in production', () => {
    expect(start(withGateway(complete), {})).to.not.throw();
    expect(start(withGateway(complete), { NODE_ENV: 'production' })).to.throw('custom if you bind your own PaymentGateway');
  });

  it('fails without a binding', () => {
    expect(start(paymentModule, hosted)).to.throw('PAYMENT_GATEWAY is custom, but no PaymentGateway is bound');
  });

  it('fails if PAYMENT_GATEWAY names Stripe', () => {
    const env = { PAYMENT_GATEWAY: 'stripe', STRIPE_SECRET_KEY: 'sk_test_1' };
    expect(start(withGateway(complete), env)).to.throw('Set PAYMENT_GATEWAY=custom');
  });

  for (const [name, gateway, env, message] of [
    ['pages alone with direct card entry', pagesOnly, { PAYMENT_GATEWAY: 'custom' }, 'CARD_ENTRY must be hosted'],
    ['pages alone without any setting', pagesOnly, {}, 'CARD_ENTRY must be hosted'],
    ['hosted card entry without pages', cardsOnly, hosted, 'CARD_ENTRY must be direct'],
    ['charge without resolve', withoutResolve, hosted, 'Implement resolve()'],
    ['a gateway that can only refund', onlyRefunds, hosted, 'Implement pages, or charge()'],
    ['an object without the defaults', plainObject, hosted, 'lacks charge, resolve, supportsAmount'],
  ] as const)
    it(`fails for ${name}`, () => {
      expect(start(withGateway(gateway), env)).to.throw(message);
    });
});

describe('Payments through a gateway of your own', () => {
  const provider = new MemoryProvider();
  const gateway = new MemoryGateway(provider);
  let service: PaymentService;
  before(async () => {
    service = await startPaymentService(hosted, withGateway(gateway));
  });
  after(() => service.close());
  afterEach(() => sinon.restore());

  const sync = (input: SyncPaymentInput) => service.get(SyncPayment).execute(input);
  const typesOf = async (orderId: string) => (await service.published(orderId)).map(({ type }) => type);
  const openPage = async () => {
    const orderId = await service.place();
    const { url } = (await service.checkout(orderId)).body;
    const pageId = new URL(url).pathname.slice(1);
    return { orderId, page: { pageId, checkoutId: pageId.replace('page-', '') } };
  };
  const lastCharge = () => provider.charges.at(-1) ?? expect.fail('nothing was charged');

  it('confirms a payment once, however often SyncPayment is called', async () => {
    const { orderId, page } = await openPage();
    expect(await sync({ orderId, page })).to.include({ status: 'pending' });
    provider.pay(page.pageId);
    const results = await Promise.all([sync({ orderId }), sync({ orderId, page }), sync({ orderId: orderId.toUpperCase() })]);
    expect(results.map((payment) => payment?.status)).to.deep.equal(['confirmed', 'confirmed', 'confirmed']);
    expect(await typesOf(orderId)).to.deep.equal(['payment.requested', 'payment.confirmed']);
  });

  it('resolves with undefined for an unknown order', async () => {
    const { page } = await openPage();
    provider.pay(page.pageId);
    for (const orderId of [randomUUID(), 'invoice 7']) expect(await sync({ orderId, page })).to.equal(undefined);
  });

  it('rejects a page without our ids', async () => {
    const { orderId, page } = await openPage();
    for (const change of [{ checkoutId: 'none' }, { pageId: '' }]) {
      const error = await sync({ orderId, page: { ...page, ...change } }).catch((caught: unknown) => caught);
      expect(error).to.be.instanceOf(DomainError).and.include({ code: 'invalid_request' });
    }
  });

  it('returns money that arrives on a page which the provider could not close', async () => {
    const { orderId, page } = await openPage();
    const close = sinon.stub(gateway, 'close').callsFake((pageId) => gateway.read(pageId));
    await service.cancel(orderId);
    expect(await service.settled(orderId)).to.include({ status: 'voided' });
    expect(close.callCount).to.equal(1);
    provider.pay(page.pageId);
    await sync({ orderId, page });
    expect(await service.settled(orderId)).to.include({ status: 'refunded' });
    expect((await gateway.report(lastCharge())).refunds.map(({ amount }) => amount)).to.deep.equal(['20.00']);
  });

  it("records refunds from the provider's dashboard, and chargebacks", async () => {
    const { orderId, page } = await openPage();
    provider.pay(page.pageId);
    await sync({ orderId, page });
    provider.addRefund(lastCharge().reference, '3.00');
    provider.openDispute(lastCharge());
    const payment = await sync({ orderId, page });
    expect(payment?.refunds.map(({ amount, reason }) => [amount, reason])).to.deep.equal([['3.00', 'refunded_at_gateway']]);
    expect(payment?.disputes?.map(({ status }) => status)).to.deep.equal(['open']);
  });

  it('follows a pending dashboard refund without sending it, shows a case when it disappears, and repeats it once', async () => {
    const { orderId, page } = await openPage();
    provider.pay(page.pageId);
    await sync({ orderId, page });
    const refund = sinon.spy(gateway, 'refund');
    const { reference } = lastCharge();
    provider.refunds.push({ id: 'dashboard', reference, amount: '3.00', status: 'pending', request: null, code: '' });
    await sync({ orderId });
    expect((await service.settled(orderId)).refunds.map(({ status }) => status)).to.deep.equal(['pending']);

    provider.refunds.pop();
    await sync({ orderId });
    const cases = await service.get(BackOffice).cases(100);
    expect(cases.data.find((each) => each.orderId === orderId)).to.include({ kind: 'refund', reason: 'not_reported' });
    expect(refund.callCount).to.equal(0);

    await service.asAdmin(`/${orderId}/refunds/dashboard/retry`);
    await service.settled(orderId);
    const refunds = (await sync({ orderId }))?.refunds ?? [];
    expect(refunds.map(({ id, status }) => `${id} ${status}`)).to.deep.equal(['dashboard succeeded']);
    expect(refund.args.map(([{ refundId }]) => refundId.slice(0, orderId.length))).to.deep.equal([orderId]);
  });

  it('does not confirm a payment while its disputes cannot be read', async () => {
    const { orderId, page } = await openPage();
    provider.pay(page.pageId);
    sinon.stub(gateway, 'report').rejects(new Error('no answer'));
    expect(await sync({ orderId, page }).catch(String)).to.equal('Error: no answer');
    expect(await typesOf(orderId)).to.deep.equal(['payment.requested']);
  });

  it('answers 503 to an invalid answer, logs its field, and asks again', async () => {
    const orderId = await service.place();
    const open = sinon.stub(gateway, 'open').resolves({ status: 'created' } as never);
    const { status, body } = await service.checkout(orderId);
    expect([status, body.code]).to.deep.equal([503, 'gateway_unavailable']);
    expect(service.output().join()).to.include('PaymentGateway.pages.open() gave an invalid answer: status must be');
    open.restore();
    expect((await service.checkout(orderId)).body.url).to.include('https://pay.example/');
  });

  it('does not confirm a payment until its capture is valid, in a currency of any letter case', async () => {
    const { orderId, page } = await openPage();
    const capture = { reference: randomUUID(), amount: '20.00', currency: 'eur' };
    const read = sinon.stub(gateway, 'read');
    for (const change of [{ reference: null }, { reference: 7 }, { amount: 20 }]) {
      read.withArgs(page.pageId).resolves({ status: 'paid', capture: { ...capture, ...change } } as never);
      expect(await sync({ orderId, page }).catch((caught: unknown) => caught)).to.include({ code: 'gateway_unavailable' });
      expect(await typesOf(orderId)).to.deep.equal(['payment.requested']);
    }
    read.withArgs(page.pageId).resolves({ status: 'paid', capture });
    expect(await sync({ orderId, page })).to.deep.include({ status: 'confirmed', currency: 'EUR', refunds: [] });
  });

  it("resolves PaymentGateway with the team's own instance", () => {
    expect(service.get(PaymentGateway)).to.equal(gateway);
  });

  it('forgets that Stripe has refused a key, because no later request would clear that problem', async () => {
    await service.database.query({ text: `insert into gateway_refusals (request, status) values ('write refunds', 401)` });
    const { background } = paymentModule.adapters(service.get);
    background?.start((error) => expect.fail(String(error)));
    await background?.drain();
    expect(await service.database.query({ text: 'select from gateway_refusals' })).to.deep.equal([]);
  });
});
