import { paymentCaseList, type PaymentResponse } from '@ordermill/contracts';
import { Clock } from '@ordermill/kernel';
import { extendService } from '@ordermill/service-kit';
import { expect } from 'chai';
import sinon from 'sinon';
import { paymentData } from '../../src/adapters/postgres/personal-data.js';
import { ProviderDirectory } from '../../src/application/ports/providers.js';
import {
  gatewayUnavailable,
  type PageState,
  PaymentGateway,
  paymentModule,
  PaymentProviders,
  ReadPayments,
  SyncPayment,
} from '../../src/index.js';
import { MemoryGateway, MemoryProvider } from '../support/memory-gateway.js';
import { type PaymentService, startPaymentService } from '../support/payment-service.js';
import { cards } from '../support/test-cards.js';

const dayMs = 86_400_000;

describe('A payment that takes days', () => {
  const bank = new MemoryGateway(new MemoryProvider());
  const other = new MemoryGateway(new MemoryProvider());
  let service: PaymentService;
  let day = 0;

  before(async () => {
    const module = extendService(paymentModule, {
      wire: ({ value }) => {
        value(Clock, { now: () => new Date(Date.now() + day * dayMs) });
        value(PaymentGateway, bank);
        value(PaymentProviders, { list: [{ name: 'other', label: 'Other', gateway: other }] });
      },
    });
    service = await startPaymentService({ PAYMENT_GATEWAY: 'custom', PAYMENT_PROCESSING_MS: String(10 * dayMs) }, module);
  });
  after(() => service.close());
  afterEach(async () => {
    await service.database.query({ text: 'delete from eventing.timers' });
    sinon.restore();
    day = 0;
  });

  /** Fires the order's timers that are due by that day, and then those that they have set. No webhook arrives. */
  const onDay = async (number: number, orderId: string): Promise<PaymentResponse> => {
    day = number;
    const text = 'update eventing.timers set due = now() where subject = $1 and due <= $2';
    for (let round = 0; round < 2; round += 1) {
      await service.database.query({ text, values: [orderId, new Date(Date.now() + day * dayMs)] });
      await service.settled(orderId);
    }
    return service.paymentOf(orderId);
  };
  const openPage = async () => {
    const orderId = await service.place();
    const { url } = (await service.checkout(orderId)).body;
    const pageId = new URL(url).pathname.slice(1);
    const page = bank.provider.pages.get(pageId) ?? expect.fail('no page');
    return { orderId, pageId, url, page };
  };
  const startDebit = async () => {
    const opened = await openPage();
    opened.page.state = { status: 'processing' };
    expect(await onDay(0.1, opened.orderId)).to.have.property('processingSince');
    return opened;
  };
  const refundsOf = ({ refunds }: PaymentResponse): readonly string[] =>
    refunds.map(({ reason, status }) => `${reason} ${status}`);
  const casesOf = async (orderId: string): Promise<readonly string[]> => {
    const { body } = await service.call('GET', '/cases', undefined, { authorization: 'admin' });
    const own = paymentCaseList.parse(body).data.filter((each) => each.orderId === orderId);
    return own.map(({ id, amount }) => `${id} ${amount}`);
  };
  const blocksErasure = async (orderId: string): Promise<boolean | undefined> => {
    const rows = await service.database.query<{ id: string; open: boolean }>({ text: paymentData.orders, values: ['demo'] });
    return rows.find(({ id }) => id === orderId)?.open;
  };

  it('outlasts the deadline, takes no second payment, and then pays the order', async () => {
    const { orderId, pageId } = await startDebit();
    const { processingSince } = await service.paymentOf(orderId);
    expect(await onDay(4, orderId)).to.include({ status: 'pending', processingSince });
    expect((await service.checkout(orderId)).body.code).to.equal('payment_in_progress');
    expect((await service.pay(orderId, cards.accepted.number)).body.code).to.equal('payment_in_progress');
    const outage = sinon.stub(bank, 'read').rejects(gatewayUnavailable());
    expect((await service.checkout(orderId, { provider: 'other' })).body.code).to.equal('payment_in_progress');
    outage.restore();
    bank.provider.pay(pageId);
    expect(await onDay(5, orderId))
      .to.include({ status: 'confirmed' })
      .and.not.have.property('processingSince');
  });

  for (const status of ['expired', 'open'] as const) {
    it(`can be paid again if its page is ${status} after a failure before the deadline`, async () => {
      const { orderId, pageId, url, page } = await startDebit();
      page.state = { status, pageId, url };
      expect(await onDay(0.5, orderId)).to.not.have.property('processingSince');
      expect((await service.checkout(orderId)).status).to.equal(200);
    });

    it(`gets a new deadline if its page is ${status} after a failure past the old one`, async () => {
      const { orderId, pageId, url, page } = await startDebit();
      await onDay(3, orderId);
      page.state = { status, pageId, url };
      await service.get(SyncPayment).execute({ orderId, page: { pageId, checkoutId: page.checkout.checkoutId } });
      expect(await onDay(3.9, orderId)).to.nested.include({ status: 'pending', 'failure.providerReason': null });
      expect(await onDay(4.1, orderId))
        .to.include({ status: 'voided', reason: 'payment_expired' })
        .and.have.property('failure');
    });
  }

  it('announces each failure outside the stream of the payment, and extends the deadline only once', async () => {
    const { orderId, page } = await startDebit();
    page.state = { status: 'expired', reason: 'insufficient_funds' };
    const { failure = expect.fail('no failure') } = await onDay(3, orderId);
    expect(Date.parse(failure.expiresAt ?? '') - Date.parse(failure.createdAt)).to.equal(dayMs);

    await service.checkout(orderId);
    const second = [...bank.provider.pages.values()].at(-1) ?? expect.fail('no page');
    second.state = { status: 'processing' };
    expect(await onDay(3.5, orderId)).to.not.have.property('failure');
    second.state = { status: 'expired', reason: 'account_closed' };
    expect(await onDay(6, orderId)).to.nested.include({ status: 'voided', 'failure.providerReason': 'account_closed' });

    const published = await service.database.query({
      text: `select stream, data ->> 'providerReason' as reason, data ->> 'expiresAt' as "expiresAt" from eventing.event_log
             where subject = $1 and type = 'payment.processing-failed' and not internal order by version`,
      values: [orderId],
    });
    expect(published).to.deep.equal(
      ['insufficient_funds', 'account_closed'].map((reason) => ({
        stream: `failure-${orderId}`,
        reason,
        expiresAt: failure.expiresAt,
      })),
    );
  });

  it('counts as failed without having been seen as processing only if the provider gives a reason', async () => {
    const failed = await openPage();
    const abandoned = await openPage();
    failed.page.state = { status: 'expired', reason: 'no\0funds' };
    abandoned.page.state = { status: 'expired', reason: 404 as never };
    expect(await onDay(1.1, failed.orderId)).to.nested.include({ status: 'pending', 'failure.providerReason': 'no\uFFFDfunds' });
    expect(await onDay(1.1, abandoned.orderId))
      .to.include({ status: 'voided' })
      .and.not.have.property('failure');
  });

  it('shows its instructions as long as the provider gives them', async () => {
    const { orderId, page } = await startDebit();
    const { processingSince } = await service.paymentOf(orderId);
    const instructionsUrl = 'https://bank.example/verify';
    page.state = { status: 'processing', instructionsUrl };
    expect(await onDay(2, orderId)).to.include({ processingSince, instructionsUrl });
    page.state = { status: 'processing' };
    expect(await onDay(3, orderId))
      .to.include({ processingSince })
      .and.not.have.property('instructionsUrl');
  });

  it('gives a host no instructions once the order is cancelled', async () => {
    const { orderId, page } = await startDebit();
    page.state = { status: 'processing', instructionsUrl: 'https://bank.example/slip' };
    await onDay(2, orderId);
    const read = () => service.get(ReadPayments).find({ orderId, userId: 'admin', readsAll: true });
    expect(await read()).to.have.property('instructionsUrl');
    await service.cancel(orderId);
    expect(await read()).to.not.have.property('instructionsUrl');
  });

  it('is awaited without instructions that are no web address', async () => {
    for (const bad of ['javascript:alert(1)', '//bank.example', 'https://', 'https://bank.example/\0', null, 7]) {
      const { orderId, page } = await openPage();
      page.state = { status: 'processing', instructionsUrl: bad as string };
      await service.get(SyncPayment).execute({ orderId });
      expect(await service.paymentOf(orderId))
        .to.include.keys('processingSince')
        .and.not.have.property('instructionsUrl');
    }
  });

  it('goes back if the order was cancelled, even before the first poll', async () => {
    const { orderId, pageId, page } = await openPage();
    page.state = { status: 'processing' };
    await service.cancel(orderId);
    expect(await onDay(3, orderId))
      .to.include({ status: 'voided' })
      .and.not.have.property('processingSince');
    bank.provider.pay(pageId);
    expect(refundsOf(await onDay(5, orderId))).to.deep.equal(['order_cancelled succeeded']);
  });

  it('goes back if an admin has recorded a transfer meanwhile', async () => {
    const { orderId, pageId } = await startDebit();
    await service.asAdmin(`/${orderId}/confirm`, { reference: 'transfer' });
    await onDay(3, orderId);
    bank.provider.pay(pageId);
    expect(refundsOf(await onDay(5, orderId))).to.deep.equal(['paid_elsewhere succeeded']);
  });

  it('is a case after the wait, until its money arrives and goes back', async () => {
    const { orderId, pageId } = await startDebit();
    expect(await onDay(10, orderId)).to.include({ status: 'pending' });
    expect(await casesOf(orderId)).to.deep.equal([]);
    expect(await onDay(10.2, orderId)).to.include({ status: 'voided', reason: 'payment_expired' });
    await onDay(30, orderId);
    expect(await casesOf(orderId)).to.deep.equal(['undecided 20.00']);
    bank.provider.pay(pageId);
    expect(refundsOf(await onDay(31, orderId))).to.deep.equal(['order_cancelled succeeded']);
    expect(await casesOf(orderId)).to.deep.equal([]);
  });

  it('is a case for a cancelled order too, and is no longer read once an admin has closed that case', async () => {
    const { orderId } = await startDebit();
    await service.cancel(orderId);
    await onDay(11, orderId);
    expect(await casesOf(orderId)).to.deep.equal(['undecided 20.00']);
    await service.asAdmin(`/${orderId}/disputes/undecided/close-case`);
    const read = sinon.spy(bank, 'read');
    await onDay(12, orderId);
    expect([read.callCount, await casesOf(orderId)]).to.deep.equal([0, []]);
  });

  it('keeps the customer of a cancelled order from being erased until it has ended', async () => {
    const { orderId, page } = await startDebit();
    const isOpenOn = async (number: number): Promise<boolean | undefined> => {
      await onDay(number, orderId);
      return blocksErasure(orderId);
    };
    await service.cancel(orderId);
    expect([await isOpenOn(3), await isOpenOn(11)]).to.deep.equal([true, true]);
    page.state = { status: 'expired' };
    expect(await isOpenOn(12)).to.equal(false);
  });

  for (const fault of ['unreachable', 'removed'])
    it(`is a case after the wait if its provider is ${fault}`, async () => {
      const { orderId } = await startDebit();
      if (fault === 'removed') sinon.stub(service.get(ProviderDirectory), 'findGateway').returns(undefined);
      else sinon.stub(bank, 'read').rejects(gatewayUnavailable());
      expect(await onDay(11, orderId)).to.include({ status: 'voided', reason: 'payment_expired' });
      expect(await casesOf(orderId)).to.deep.equal(['undecided 20.00']);
    });

  it('no longer shows as processing once an instance of 0.5.0 has written its row', async () => {
    const { orderId } = await startDebit();
    const text = 'update payments set version = version + 1, status = $2 where order_id = $1';
    await service.database.query({ text, values: [orderId, 'pending'] });
    expect(await service.paymentOf(orderId)).to.not.have.property('processingSince');
    await service.database.query({ text, values: [orderId, 'voided'] });
    expect(await blocksErasure(orderId)).to.equal(false);
  });

  it('is found if the customer chooses another provider after the answer to `open` was lost', async () => {
    sinon.stub(bank, 'open').resolves({ status: 'processing', pageId: 'debit' }).onFirstCall().rejects(gatewayUnavailable());
    sinon.stub(bank, 'read').resolves({ status: 'processing' });
    const orderId = await service.place();
    await service.checkout(orderId);
    expect((await service.checkout(orderId, { provider: 'other' })).body.code).to.equal('payment_in_progress');
    expect(await onDay(3, orderId)).to.have.property('processingSince');
  });

  it('is not assumed for a page that merely cannot be closed', async () => {
    const { orderId, pageId } = await openPage();
    sinon.stub(bank, 'close').resolves({ status: 'processing', pageId });
    expect(await onDay(1.1, orderId)).to.include({ status: 'voided' });
  });

  it('is awaited on a page that the customer had left, and closes the newer page', async () => {
    const { orderId, pageId, page } = await openPage();
    sinon.stub(bank, 'close').resolves({ status: 'processing' });
    await service.checkout(orderId, { provider: 'other' });
    page.state = { status: 'processing' };
    await onDay(0.1, orderId);
    await onDay(0.2, orderId);
    expect([...other.provider.pages.values()].at(-1)?.state.status).to.equal('expired');
    expect(await onDay(3, orderId)).to.have.property('processingSince');
    bank.provider.pay(pageId);
    expect(await onDay(5, orderId)).to.deep.include({ status: 'confirmed', provider: 'custom', refunds: [] });
  });

  it('is opened once if `open` names its page', async () => {
    const open = sinon.stub(bank, 'open').resolves({ status: 'processing', pageId: 'debit' });
    const read = sinon.stub(bank, 'read').resolves({ status: 'processing' });
    const orderId = await service.place();
    await service.checkout(orderId);
    expect(await onDay(3, orderId)).to.have.property('processingSince');
    expect([open.callCount, read.lastCall.args]).to.deep.equal([1, ['debit']]);
  });

  it('is opened again until the deadline if `open` names no page, with one warning', async () => {
    const open = sinon.stub(bank, 'open').resolves({ status: 'processing' });
    const orderId = await service.place();
    await service.checkout(orderId);
    expect(await onDay(1.1, orderId)).to.include({ status: 'voided' });
    expect(open.callCount).to.be.above(1);
    expect(service.output().filter((line) => line.includes('without a pageId'))).to.have.length(1);
  });

  it('is still followed beside further charges of its checkout, of which one pays and the others go back', async () => {
    const { orderId, pageId, page } = await startDebit();
    const { checkout } = page;
    const announce = async (id: string, state: PageState): Promise<void> => {
      bank.provider.pages.set(id, { checkout, state });
      await service.get(SyncPayment).execute({ orderId, page: { checkoutId: checkout.checkoutId, pageId: id } });
    };
    await announce('failed', { status: 'expired' });
    for (const id of ['second', 'third']) {
      const paid = { status: 'paid', capture: bank.provider.capture(checkout) } as const;
      await announce(id, paid);
      await announce(id, paid);
    }
    bank.provider.pay(pageId);
    expect(refundsOf(await onDay(5, orderId))).to.deep.equal(['paid_elsewhere succeeded', 'paid_elsewhere succeeded']);
    const duplicates = bank.provider.charges.slice(-2).map(({ reference }) => reference);
    expect(bank.provider.refunds.slice(-2).map(({ reference }) => reference)).to.have.members(duplicates);
  });
});
