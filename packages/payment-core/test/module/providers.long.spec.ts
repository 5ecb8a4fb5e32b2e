import type { LedgerEntry } from '@ordermill/contracts';
import type { EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { Clock } from '@ordermill/kernel';
import { extendService, readEnvironment, type ServiceModule } from '@ordermill/service-kit';
import { wireService } from '@ordermill/service-kit/internal';
import { expect } from 'chai';
import { BackOffice } from '../../src/application/ports/back-office.js';
import {
  gatewayUnavailable,
  PaymentGateway,
  paymentModule,
  type PaymentProvider,
  PaymentProviders,
  StartCheckout,
  SyncPayment,
} from '../../src/index.js';
import { MemoryGateway, MemoryProvider } from '../support/memory-gateway.js';
import { createPaymentService, newDatabaseName, type PaymentService, startPaymentService } from '../support/payment-service.js';
import sinon from 'sinon';

const hosted = { PAYMENT_GATEWAY: 'custom', CARD_ENTRY: 'hosted' };
const newGateway = (): MemoryGateway => new MemoryGateway(new MemoryProvider());
const entry = (name: string, gateway: PaymentGateway = newGateway()): PaymentProvider => ({
  name,
  label: name.toUpperCase(),
  gateway,
});

let clockOffsetMs = 0;

const shopWith = (main: PaymentGateway | undefined, list?: unknown): ServiceModule =>
  extendService(paymentModule, {
    wire: ({ value }) => {
      value(Clock, { now: () => new Date(Date.now() + clockOffsetMs) });
      if (main) value(PaymentGateway, main);
      if (list) value(PaymentProviders, { list } as PaymentProviders);
    },
  });

describe('The start with several payment providers', () => {
  const start = (module: ServiceModule, env: Readonly<Record<string, string>>) => () => {
    const unitOfWork = { database: {}, categories: new Set() } as PostgresUnitOfWork;
    return module.adapters(wireService(module, readEnvironment(env, module.settings), unitOfWork, {} as EventBus));
  };
  const withPages = (pages: unknown) => entry('paywell', Object.assign(newGateway(), { pages }));
  const owning = (name: string) => ({ ...entry(name), ownsEarlierPayments: true });

  for (const [name, list, env, message] of [
    ['a list that is not an array', entry('paywell'), {}, 'PaymentProviders.list must be an array'],
    ['a name with a comma', [entry('pay,well')], {}, 'PaymentProviders.list.0.name must begin with'],
    ['an empty label', [{ ...entry('paywell'), label: ' ' }], {}, 'list.0.label must not be empty'],
    ['a misspelt option', [{ ...entry('paywell'), ownsEarlier: true }], {}, 'list.0 must be an object with only'],
    ['a class in place of its instance', [{ ...entry('paywell'), gateway: MemoryGateway }], {}, 'must be an instance'],
    ['the same name twice', [entry('paywell'), entry('paywell')], {}, 'lists paywell twice'],
    ['the name of the main provider', [entry('simulated')], {}, 'must not list simulated'],
    ['a gateway without pages', [withPages(undefined)], {}, 'paywell has no pages'],
    ['pages without close', [withPages({ open: sinon.stub(), read: sinon.stub() })], {}, 'paywell lacks pages.close'],
    ['two owners of earlier payments', [owning('one'), owning('two')], {}, 'Only one entry'],
    ['an offer that is not bound', [entry('paywell')], { PAYMENT_PROVIDERS: 'paypal' }, 'are: simulated, paywell'],
    ['an offer without a list', undefined, { PAYMENT_PROVIDERS: 'paywell' }, 'names paywell, which is not bound'],
    ['an offer twice', [entry('paywell')], { PAYMENT_PROVIDERS: 'paywell,paywell' }, 'must name each provider once'],
    [
      'cards for a provider that is not offered',
      [entry('paywell')],
      { PAYMENT_PROVIDERS: 'paywell' },
      'CARD_ENTRY must be hosted',
    ],
  ] as const)
    it(`fails for ${name}`, () => {
      expect(start(shopWith(undefined, list), env)).to.throw(message);
    });
});

/** Steps that name the provider's gateway, which a real customer would reach through the page's address. */
const stepsIn = (service: () => PaymentService) => {
  const open = async (orderId: string, provider?: string) => {
    const { status, body } = await service().checkout(orderId, provider === undefined ? {} : { provider });
    expect(status, body.detail).to.equal(200);
    const pageId = new URL(body.url).pathname.slice(1);
    return { pageId, checkoutId: pageId.replace('page-', '') };
  };
  const sync = (orderId: string, provider?: string, page?: { pageId: string; checkoutId: string }) =>
    service().get(SyncPayment).execute({ orderId, provider, page });
  return {
    open,
    sync,
    paidOrder: async ({ provider: at }: MemoryGateway, provider?: string) => {
      const orderId = await service().place();
      const page = await open(orderId, provider);
      at.pay(page.pageId);
      await sync(orderId, provider, page);
      return { orderId, charge: at.charges.at(-1) ?? expect.fail('nothing was charged') };
    },
    ledgerOf: async (orderId: string): Promise<readonly string[]> => {
      const query = { from: '2020-01-01', to: '2099-01-01', timeZone: 'UTC', limit: 500 };
      const { data } = await service().get(BackOffice).ledger(query);
      const describeEntry = ({ kind, amount, provider }: LedgerEntry) => `${kind} ${amount} ${provider}`;
      return data.filter((each) => each.orderId === orderId).map(describeEntry);
    },
  };
};

describe('A shop with two payment providers', () => {
  const main = newGateway();
  const paywell = newGateway();
  let service: PaymentService;
  const { open, sync, paidOrder, ledgerOf } = stepsIn(() => service);
  before(async () => {
    const module = shopWith(main, [entry('paywell', paywell), entry('unoffered')]);
    service = await startPaymentService({ ...hosted, PAYMENT_PROVIDERS: 'paywell, custom' }, module);
  });
  after(() => service.close());
  afterEach(() => {
    sinon.restore();
    clockOffsetMs = 0;
  });

  // This runs first, so that the first charges, refunds and disputes of the two providers have the same ids.
  it('refunds a duplicate at its own provider, and keeps equal ids of the two providers apart', async () => {
    const orderId = await service.place();
    const left = await open(orderId, 'custom');
    sinon.stub(main, 'close').callsFake((pageId) => main.read(pageId));
    const page = await open(orderId, 'paywell');
    paywell.provider.pay(page.pageId);
    await sync(orderId, 'paywell', page);
    main.provider.pay(left.pageId);
    const [duplicate] = (await service.polled(orderId)).refunds;
    expect(duplicate).to.include({ reason: 'paid_elsewhere', provider: 'custom', status: 'succeeded' });
    expect([main.provider.refunds.length, paywell.provider.refunds.length]).to.deep.equal([1, 0]);

    for (const { provider } of [main, paywell]) provider.openDispute({ reference: 'charge-0', amount: '5.00', currency: 'EUR' });
    await sync(orderId);
    paywell.provider.disputes[0] = { ...(paywell.provider.disputes[0] ?? expect.fail('no dispute')), status: 'lost' };
    await sync(orderId);
    const { disputes = [], provider } = await service.settled(orderId);
    expect(provider).to.equal('paywell');
    expect(disputes.map((each) => `${each.id} ${each.status} ${each.provider}`)).to.have.members([
      'dispute-0 lost paywell',
      'custom:dispute-0 open custom',
    ]);
    const entries = ['payment 20.00 paywell', 'payment 20.00 custom', 'refund -20.00 custom', 'chargeback -5.00 paywell'];
    expect(await ledgerOf(orderId)).to.have.members(entries);
  });

  it('records and refunds at one provider while the provider of a duplicate is down', async () => {
    const orderId = await service.place();
    const [left, page] = [await open(orderId, 'custom'), await open(orderId, 'paywell')];
    main.provider.pay(left.pageId);
    paywell.provider.pay(page.pageId);
    await sync(orderId, 'paywell', page);
    await sync(orderId, 'custom', left);
    await service.settled(orderId);
    sinon.stub(main, 'report').rejects(gatewayUnavailable());
    paywell.provider.addRefund(paywell.provider.charges.at(-1)?.reference ?? '', '3.00');
    await sync(orderId, 'paywell');
    await service.asAdmin(`/${orderId}/refunds`, { amount: '5.00' });
    await service.settled(orderId);
    expect((await ledgerOf(orderId)).slice(-2)).to.deep.equal(['refund -3.00 paywell', 'refund -5.00 paywell']);
  });

  it('offers the providers of PAYMENT_PROVIDERS, and refuses any other', async () => {
    const data = [
      { name: 'paywell', label: 'PAYWELL' },
      { name: 'custom', label: 'Card' },
    ];
    expect((await service.call('GET', '/providers')).body).to.deep.equal({ data });
    const orderId = await service.place();
    for (const provider of ['unoffered', 'constructor', '']) {
      const { status, body } = await service.checkout(orderId, { provider });
      expect([status, body.detail]).to.deep.equal([400, 'provider: must be one of paywell, custom']);
    }
  });

  it('opens a page at the first provider, keeps an open page, and closes it for another provider', async () => {
    const orderId = await service.place();
    const first = await open(orderId);
    expect(await open(orderId, 'paywell')).to.deep.equal(first);
    const input = { orderId, requestedBy: 'shop', returnUrl: 'https://example.com', provider: 'custom' };
    const { url } = await service.get(StartCheckout).execute(input);
    const second = await open(orderId);
    expect(url).to.include(second.pageId);
    expect(paywell.provider.pages.get(first.pageId)?.state.status).to.equal('expired');
    expect(main.provider.pages.get(second.pageId)?.checkout).to.not.have.property('provider');
    expect(await service.paymentOf(orderId)).to.include({ provider: null });
  });

  it('opens no page at another provider if the first is paid, or is processing the payment', async () => {
    const orderId = await service.place();
    const { pageId } = await open(orderId);
    const opened = sinon.spy(main, 'open');
    const read = sinon.stub(paywell, 'read').resolves({ status: 'processing' });
    expect((await service.checkout(orderId, { provider: 'custom' })).body.code).to.equal('payment_in_progress');
    read.restore();
    paywell.provider.pay(pageId);
    expect((await service.checkout(orderId, { provider: 'custom' })).body.code).to.equal('already_paid');
    expect(opened.callCount).to.equal(0);
  });

  it('lets a customer leave a provider that is down, and closes its page when it is back', async () => {
    const orderId = await service.place();
    const { pageId } = await open(orderId);
    const read = sinon.stub(paywell, 'read').rejects(gatewayUnavailable());
    const second = await open(orderId, 'custom');
    read.restore();
    await service.polled(orderId);
    expect(paywell.provider.pages.get(pageId)?.state.status).to.equal('expired');
    expect(await open(orderId)).to.deep.equal(second);
    const text = `select from eventing.timers where subject = $1 and type = 'payment.left-page-due'`;
    expect(await service.database.query({ text, values: [orderId] })).to.deep.equal([]);
  });

  it('opens one page for a request, even if that page has expired at once', async () => {
    const opened = sinon.stub(paywell, 'open').resolves({ status: 'expired' });
    expect((await service.checkout(await service.place())).status).to.equal(503);
    expect(opened.callCount).to.equal(1);
  });

  it("neither credits nor closes a page because of another provider's webhook", async () => {
    const orderId = await service.place();
    const page = await open(orderId);
    paywell.provider.pay(page.pageId);
    for (const provider of ['custom', undefined])
      expect(await sync(orderId, provider, page).catch(String)).to.include('The provider paywell has opened this page');
    expect(await sync(orderId, 'custom')).to.include({ status: 'pending' });
    expect(await sync(orderId, 'paypal').catch(String)).to.include('must be the name of a payment provider');
    expect(await sync(orderId, 'paywell', page)).to.include({ status: 'confirmed', provider: 'paywell' });
  });

  it('asks the provider of a charge which amounts it can refund, and exports the provider last', async () => {
    const { orderId } = await paidOrder(paywell, 'paywell');
    sinon.stub(main, 'supportsAmount').returns(false);
    expect((await service.asAdmin(`/${orderId}/refunds`, { amount: '5.01' })).body).to.include({ provider: 'paywell' });
    await service.settled(orderId);
    const day = new Date().getUTCFullYear();
    const address = `${service.url}/api/payments/ledger/export?from=${day - 1}-01-01&to=${day + 1}-01-01&format=csv`;
    const lines = (await (await fetch(address, { headers: { authorization: 'admin' } })).text()).trim().split('\r\n');
    expect([lines[0], lines.at(-1)].map((line) => line?.split(',').at(-1))).to.deep.equal(['provider', 'paywell']);
  });

  it('names no provider for a bank transfer, and refuses its reference with another amount', async () => {
    const orderId = await service.place();
    const confirm = async (body: object) => (await service.asAdmin(`/${orderId}/confirm`, body)).body;
    expect(await confirm({ reference: 'Order 4711', amount: '20.00' })).to.include({ provider: null });
    expect((await service.asAdmin(`/${orderId}/refunds`, { amount: '5.00' })).body).to.include({ provider: null });
    for (const amount of [undefined, 20])
      expect(await confirm({ reference: 'ORDER 4711', amount })).to.include({ status: 'confirmed' });
    for (const amount of ['250.00', '15.00'])
      expect(await confirm({ reference: 'ORDER 4711', amount })).to.include({ code: 'reference_used' });
    expect(await ledgerOf(orderId)).to.deep.equal(['payment 20.00 null', 'refund -5.00 null']);
  });

  it('stops a refund that its provider calls pending for a day without listing it', async () => {
    const { orderId } = await paidOrder(paywell, 'paywell');
    const refund = sinon.stub(paywell, 'refund').resolves({ status: 'pending' });
    await service.asAdmin(`/${orderId}/refunds`, { amount: '5.00' });
    await service.settled(orderId);
    expect((await service.polled(orderId)).refunds[0]).to.include({ status: 'pending' });
    clockOffsetMs = 25 * 3_600_000;
    expect((await service.polled(orderId)).refunds[0]).to.include({ status: 'failed', failureReason: 'not_reported' });

    // The list may only lag behind, so a repeat has the same idempotency key, and gets another day.
    await service.asAdmin(`/${orderId}/refunds/${(await service.paymentOf(orderId)).refunds[0]?.id}/retry`);
    expect((await service.polled(orderId)).refunds[0]).to.include({ status: 'pending' });
    expect(new Set(refund.args.map(([{ refusals }]) => refusals))).to.deep.equal(new Set([0]));
  });
});

describe('A shop that changes its payment provider', () => {
  let old: MemoryGateway;
  let next: MemoryGateway;
  let databaseName: string;
  let service: PaymentService;
  const { open, sync, paidOrder, ledgerOf } = stepsIn(() => service);
  const deploy = async (module: ServiceModule, settings: object = {}): Promise<void> => {
    await service.close();
    service = await startPaymentService({ ...hosted, ...settings }, module, databaseName);
  };
  const closeCase = (orderId: string, outcome?: string) =>
    service.asAdmin(`/${orderId}/disputes/dispute-0/close-case`, { outcome });
  const endAtOld = (status: 'won' | 'lost'): void => {
    const { refunds, disputes } = old.provider;
    refunds.splice(0, Infinity, ...refunds.map((each) => ({ ...each, status: 'succeeded' as const })));
    disputes.splice(0, Infinity, ...disputes.map((each) => ({ ...each, status })));
  };

  /** Orders with an open page, a pending refund and an open dispute, stored by a shop without a list. */
  let orders: { withPage: string; pageId: string; withRefund: string; withDispute: string };
  beforeEach(async () => {
    old = newGateway();
    next = newGateway();
    databaseName = newDatabaseName();
    service = await startPaymentService(hosted, shopWith(old), databaseName);
    const withPage = await service.place();
    const { pageId } = await open(withPage);
    const refunded = await paidOrder(old);
    const refund = sinon.stub(old, 'refund').callsFake(({ reference, amount, refundId, refusals }) => {
      old.provider.refunds.push({ id: 'held', reference, amount, status: 'pending', request: { refundId, refusals }, code: '' });
      return Promise.resolve({ status: 'pending' });
    });
    await service.asAdmin(`/${refunded.orderId}/refunds`, { amount: '5.00' });
    await service.settled(refunded.orderId);
    refund.restore();
    const disputed = await paidOrder(old);
    old.provider.addRefund(disputed.charge.reference, '4.00');
    old.provider.openDispute(disputed.charge);
    await sync(disputed.orderId);
    orders = { withPage, pageId, withRefund: refunded.orderId, withDispute: disputed.orderId };
  });
  afterEach(() => service.close());

  it('ends an open page, a pending refund and an open dispute at the old provider, while new orders use the new one', async () => {
    const text = `select from eventing.event_log where data ? 'provider' union all select from payments where payments::text like '%"provider"%'`;
    expect(await service.database.query({ text })).to.deep.equal([]);
    await deploy(shopWith(next, [{ ...entry('old', old), ownsEarlierPayments: true }]), { PAYMENT_PROVIDERS: 'custom' });
    expect((await closeCase(orders.withDispute, 'won')).body.code).to.equal('payment_disputed');

    expect((await open(orders.withPage)).pageId).to.equal(orders.pageId);
    old.provider.pay(orders.pageId);
    endAtOld('won');
    expect(await service.polled(orders.withPage)).to.include({ status: 'confirmed', provider: 'old' });
    expect((await service.polled(orders.withRefund)).refunds[0]).to.include({ status: 'succeeded', provider: 'old' });
    expect((await service.polled(orders.withDispute)).disputes?.[0]).to.include({ status: 'won', provider: 'old' });
    await service.cancel(orders.withDispute);
    await service.settled(orders.withDispute);
    expect(await ledgerOf(orders.withDispute)).to.deep.equal(['payment 20.00 old', 'refund -4.00 old', 'refund -16.00 old']);

    const { orderId } = await paidOrder(next);
    expect(await ledgerOf(orderId)).to.deep.equal(['payment 20.00 custom']);
    expect([next.provider.pages.size, next.provider.refunds.length]).to.deep.equal([1, 0]);
  });

  it('keeps the earlier payments of a removed provider, and a refund that it may have paid before a lost dispute', async () => {
    old.provider.disputes.length = 0;
    old.provider.openDispute(old.provider.charges[0] ?? expect.fail('nothing was charged'));
    await sync(orders.withRefund);
    await deploy(shopWith(next, [{ name: 'old', label: 'Old', gateway: null, ownsEarlierPayments: true }]));
    const called = [sinon.spy(next, 'refund'), sinon.spy(next, 'report')];
    await closeCase(orders.withRefund, 'lost');
    const { refunds } = await service.settled(orders.withRefund);
    expect(refunds.map(({ amount, failureReason, provider }) => `${amount} ${failureReason} ${provider}`)).to.deep.equal([
      '5.00 provider_gone old',
      '15.00 null old',
    ]);
    expect(called.map(({ callCount }) => callCount)).to.deep.equal([0, 0]);
  });

  const stripe = { PAYMENT_GATEWAY: 'stripe', STRIPE_SECRET_KEY: 'sk_test_1', STRIPE_WEBHOOK_SECRET: 'whsec_1' };
  /** It does not start the background work, so nothing calls a provider. */
  const tryToStart = (module: ServiceModule, settings: object = {}): Promise<string> =>
    createPaymentService({ ...hosted, ...settings }, module, databaseName).then(
      (created) => created.service.close().then(() => 'started'),
      String,
    );

  it('refuses a start that would hand the earlier payments to the main provider', async () => {
    expect(await tryToStart(paymentModule, stripe)).to.match(/custom took earlier payments.*go to stripe/);
    expect(await tryToStart(paymentModule, { PAYMENT_GATEWAY: 'simulated' })).to.equal('started');
    expect(await tryToStart(shopWith(next, [{ ...entry('old', old), ownsEarlierPayments: true }]))).to.equal('started');
    for (const list of [[], [entry('old', old)]])
      expect(await tryToStart(shopWith(next, list))).to.include('List old in PaymentProviders with ownsEarlierPayments');

    await service.database.query({ text: 'delete from earlier_payments_owner' });
    expect(await tryToStart(shopWith(old))).to.equal('started');
  });

  it('lets a shop change its main provider if every payment names its provider', async () => {
    const module = shopWith(undefined, [entry('next', next)]);
    databaseName = newDatabaseName();
    await deploy(module);
    await paidOrder(next, 'next');
    // In a shared log, another service may have stored an event of the same type.
    await service.database.query({
      text: `insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata)
             values ('invoice', 'e1', 'payment.attempted', 1, 'A-1', now(), '{}', '{}')`,
    });
    expect(await tryToStart(module, stripe)).to.equal('started');
  });

  it('lets an admin end them if the old provider is gone, and sends nothing of them to the new one', async () => {
    await deploy(shopWith(undefined, [entry('next', next)]));
    expect(next.provider.pages.has((await open(orders.withPage)).pageId)).to.equal(true);

    const [refund] = (await service.polled(orders.withRefund)).refunds;
    expect(refund).to.include({ status: 'failed', failureReason: 'provider_gone' });

    expect((await closeCase(orders.withDispute)).body.code).to.equal('payment_disputed');
    for (let repeats = 0; repeats < 2; repeats += 1) expect((await closeCase(orders.withDispute, 'lost')).status).to.equal(200);
    expect((await closeCase(orders.withDispute, 'won')).body.code).to.equal('dispute_ended');
    const { refunds, status } = await service.settled(orders.withDispute);
    expect([status, ...refunds.map(({ amount }) => amount)]).to.deep.equal(['refunded', '4.00', '16.00']);
    expect((await ledgerOf(orders.withDispute)).at(-1)).to.equal('chargeback -20.00 custom');
    const cases = (await service.get(BackOffice).cases(10)).data;
    expect(cases.map(({ reason }) => reason)).to.have.members(['provider_gone', 'paid_twice']);
    expect(next.provider.refunds).to.deep.equal([]);

    // The old provider comes back in the list and without reports, so only the unchanged idempotency key prevents a second refund.
    await deploy(shopWith(undefined, [entry('next', next), entry('custom', Object.assign(old, { report: undefined }))]));
    endAtOld('lost');
    await service.asAdmin(`/${orders.withRefund}/refunds/${refund?.id}/retry`);
    expect((await service.settled(orders.withRefund)).refunds[0]).to.include({ status: 'succeeded' });
    expect(old.provider.refunds.filter(({ request }) => request)).to.have.length(1);
  });
});

describe('A provider whose minimum is above the rest after a voucher', () => {
  const instalments = newGateway();
  const paywell = newGateway();
  const tooSmall = { status: 'declined', code: 'amount_too_small' } as const;
  const card = '4242424242424242';
  let service: PaymentService;
  const { open, sync, ledgerOf } = stepsIn(() => service);
  before(async () => {
    const settings = { PAYMENT_GATEWAY: 'custom', PAYMENT_WAIVER_LIMITS: 'EUR:2.00' };
    service = await startPaymentService(settings, shopWith(instalments, [entry('paywell', paywell)]));
  });
  after(() => service.close());
  beforeEach(() => {
    sinon.stub(instalments, 'open').resolves({ ...tooSmall, status: 'refused' });
    sinon.stub(instalments, 'resolve').resolves(tooSmall);
  });
  afterEach(() => sinon.restore());

  it('refuses a large rest with 402, which the customer then pays at another provider', async () => {
    sinon.stub(instalments, 'charge').resolves(tooSmall);
    const orderId = await service.place({ amount: '54.00', discount: '5.00' });
    expect((await service.pay(orderId, card)).body).to.include({ status: 402, code: 'amount_too_small' });
    for (const caller of ['user', 'admin'])
      expect((await service.checkout(orderId, { provider: 'custom' }, caller)).body).to.include({
        status: 402,
        code: 'amount_too_small',
        detail: '49.00 EUR is below the minimum of this payment method. Choose another way to pay.',
      });

    const page = await open(orderId, 'paywell');
    paywell.provider.pay(page.pageId);
    await sync(orderId, 'paywell', page);
    expect(await service.paymentOf(orderId)).to.include({ status: 'confirmed', waived: '0.00' });
    expect(await ledgerOf(orderId)).to.deep.equal(['payment 49.00 paywell']);
  });

  it('waives up to the limit of the shop on a page, for a card, and for a card whose answer was lost', async () => {
    sinon.stub(instalments, 'charge').resolves(tooSmall).onSecondCall().rejects(gatewayUnavailable());
    const place = () => service.place({ amount: '7.00', discount: '5.00' });
    const [onPage, byCard, unanswered] = await Promise.all([place(), place(), place()]);
    expect(await service.checkout(onPage, { provider: 'custom' })).to.include({ status: 200 });
    expect(await service.pay(byCard, card)).to.include({ status: 200 });
    expect(await service.pay(unanswered, card)).to.include({ status: 503 });
    await service.polled(unanswered);
    for (const orderId of [onPage, byCard, unanswered])
      expect(await service.paymentOf(orderId)).to.include({ status: 'confirmed', waived: '2.00' });
  });
});
