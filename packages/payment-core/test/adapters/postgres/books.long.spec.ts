import { randomUUID } from 'node:crypto';
import { type LedgerEntry, ledgerPage, paymentCaseList, paymentPage, paymentTotalList } from '@ordermill/contracts';
import { expect } from 'chai';
import { paymentData } from '../../../src/adapters/postgres/operations.js';
import { ledgerEventsSql } from '../../../src/adapters/postgres/books/ledger.js';
import type { FakeStripe } from '../../support/fake-stripe.js';
import { type PaymentService, startPaymentService, startWithStripe } from '../../support/payment-service.js';
import { disputeDeadline } from '../../support/stripe-objects.js';

const card = '4242424242424242';
const dayFromNow = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
const theseDays = `from=${dayFromNow(-1)}&to=${dayFromNow(1)}`;

describe('The books of a merchant who gives credit', () => {
  let service: PaymentService;
  before(async () => (service = await startPaymentService({ PAYMENT_POLICY: 'credit-limit', CREDIT_LIMIT: '20.00' })));
  after(() => service.close());

  it('have the smaller amount of a corrected invoice, which frees all its credit', async () => {
    const id = await service.place({ paymentMode: 'auto' });
    await service.refundItems(id, 'items-cancelled', 1, '0.00');
    expect((await service.asAdmin(`/${id}/confirm`, { reference: 'transfer 1', amount: 14 })).body).to.include({
      waived: '6.00',
    });
    const { body } = await service.call('GET', `/totals?${theseDays}`, undefined, { authorization: 'admin' });
    expect(paymentTotalList.parse(body).data.map(({ received, net }) => [received, net])).to.deep.equal([['14.00', '14.00']]);
    expect(await service.paymentOf(await service.place({ paymentMode: 'auto' }))).to.include({ status: 'confirmed' });
  });

  it('have the open invoice and its debt again when its transfer is withdrawn', async () => {
    const order = { paymentMode: 'auto', userId: 'bob' } as const;
    const id = await service.place(order);
    const statusOfNext = async (): Promise<string> =>
      (await service.call('GET', `/${await service.place(order)}`, undefined, { authorization: 'admin' })).body.status;
    await service.asAdmin(`/${id}/confirm`, { reference: 'transfer 4' });
    await service.asAdmin(`/${id}/confirm/withdraw`);
    expect((await service.asAdmin(`/${id}/confirm/withdraw`)).body).to.include({ status: 'confirmed', policy: 'credit-limit' });
    expect(await statusOfNext()).to.equal('declined');
    await service.asAdmin(`/${id}/confirm`, { reference: 'transfer 4' });
    expect(await statusOfNext()).to.equal('confirmed');
  });

  it('keep the debt when a surplus goes back', async () => {
    const id = await service.place({ paymentMode: 'auto', userId: 'ada' });
    const { body } = await service.asAdmin(`/${id}/surplus`, { reference: 'transfer 2', amount: '20.00' });
    await service.asAdmin(`/${id}/refunds/${body.refunds[0]?.id}/confirm`, { reference: 'transfer 3' });
    await service.publish('payment.refunded', id, { ...(await service.published(id)).at(-1)?.data }, 1);
    const next = await service.place({ paymentMode: 'auto', userId: 'ada' });
    expect((await service.call('GET', `/${next}`, undefined, { authorization: 'admin' })).body).to.include({
      status: 'declined',
    });
  });
});

describe('The books of a merchant', () => {
  let stripe: FakeStripe;
  let service: PaymentService;

  before(async () => ([service, stripe] = await startWithStripe()));
  afterEach(() => stripe.webhooks.lose());
  after(() => service.close());

  const read = (path: string) => service.call('GET', path, undefined, { authorization: 'admin' });
  const paid = async (): Promise<string> => {
    const id = await service.place({ amount: '100.00' });
    await service.pay(id, card);
    return id;
  };
  const page = async (query: string) => ledgerPage.parse((await read(`/ledger?${query}`)).body);
  const entriesOf = async (id: string): Promise<readonly LedgerEntry[]> => {
    await service.settled(id);
    return (await page(`${theseDays}&limit=500`)).data.filter(({ orderId }) => orderId === id);
  };
  const ledgerOf = async (id: string) => (await entriesOf(id)).map(({ kind, amount }) => `${kind} ${amount}`);
  const casesOf = async (id: string) => {
    await service.settled(id);
    const { data } = paymentCaseList.parse((await read('/cases?limit=500')).body);
    return data
      .filter(({ orderId }) => orderId === id)
      .map((each) => [each.kind, each.reason, each.amount, each.dueBy].join(' ').trim());
  };
  const refundsOf = async (id: string) =>
    (await service.settled(id)).refunds.map(({ amount, status, reason }) => `${amount} ${status} ${reason}`);
  const dispute = async (id: string, ...[status, amount]: [Parameters<FakeStripe['objects']['dispute']>[1], number?]) => {
    stripe.objects.dispute(id, status, amount);
    await stripe.webhooks.deliver('doubled');
    return service.settled(id);
  };
  const closeCase = async (id: string) =>
    service.asAdmin(`/${id}/disputes/${(await service.settled(id)).disputes?.[0]?.id}/close-case`);
  const typesOf = async (id: string) => (await service.published(id)).slice(2).map(({ type }) => type.replace('payment.', ''));

  /** Writes a stream as an earlier release stored it, one event per minute. */
  const stored = async (day: string, events: readonly (readonly [type: string, data: object])[]): Promise<void> => {
    await service.database.query({
      text: `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
             select 'payment-' || $1, n, gen_random_uuid(), 'payment.' || (event ->> 0), 1, $1, $2::timestamptz + n * interval '1 minute', event -> 1, '{}', true
             from jsonb_array_elements($3) with ordinality as each (event, n)`,
      values: [randomUUID(), `${day}T12:00:00Z`, JSON.stringify(events)],
    });
  };
  const money = (amount: string, more: object = {}) => ({ amount, currency: 'EUR', ...more });
  const confirmed = (policy: string) => ['confirmed', money('100.00', { decision: { policy } })] as const;

  describe('The ledger', () => {
    it('corrects a refund that the bank rejects with a new entry, and has the charge of each movement', async () => {
      const id = await paid();
      const { body: refund } = await service.asAdmin(`/${id}/refunds`, { amount: '30.00' });
      const before = await entriesOf(id);
      stripe.objects.failRefunds(id, { status: 'failed' });
      await stripe.webhooks.deliver('doubled');
      await service.asAdmin(`/${id}/refunds/${Reflect.get(refund, 'id')}/confirm`, { reference: 'cash' });
      const entries = await entriesOf(id);
      const charge = stripe.objects.chargesFor(id)[0]?.id;
      expect(entries.slice(0, 2)).to.deep.equal(before);
      expect(entries.map(({ kind, amount, gatewayId }) => [kind, amount, gatewayId])).to.deep.equal([
        ['payment', '100.00', charge],
        ['refund', '-30.00', charge],
        ['refund_reversal', '30.00', charge],
        ['refund', '-30.00', null],
      ]);
    });

    it('has a surplus payment in its own currency, and neither a free order nor a waived rest', async () => {
      const [id, free, waived] = [
        await service.place(),
        await service.place({ discount: '20.00' }),
        await service.place({ discount: '19.90' }),
      ];
      await service.pay(waived, card);
      await service.checkout(id);
      stripe.sessions.pay(stripe.sessions.of(id)[0]?.id ?? '', { currency: 'jpy' });
      await service.polled(id);
      const charge = stripe.objects.chargesFor(id)[0]?.id;
      expect((await entriesOf(id)).map(({ amount, currency, gatewayId }) => [amount, currency, gatewayId])).to.deep.equal([
        ['2000', 'JPY', charge],
        ['-2000', 'JPY', charge],
      ]);
      expect([await ledgerOf(free), await ledgerOf(waived)]).to.deep.equal([[], []]);
    });

    it('has a chargeback from the moment at which Stripe takes the money, and no inquiry', async () => {
      const id = await paid();
      await dispute(id, 'warning_needs_response');
      expect(await ledgerOf(id)).to.deep.equal(['payment 100.00']);
      await dispute(id, 'needs_response');
      expect(await ledgerOf(id)).to.deep.equal(['payment 100.00', 'chargeback -100.00']);
      await dispute(id, 'won');
      expect(await ledgerOf(id)).to.deep.equal(['payment 100.00', 'chargeback -100.00', 'chargeback_reversal 100.00']);
      expect(await casesOf(id)).to.deep.equal([]);
    });

    it('reads the events of earlier releases', async () => {
      const refunded = (amount: string, reason = 'requested', refundId = 'r1') =>
        ['refunded', money(amount, { refundId, reason })] as const;
      await stored('2023-01-01', [
        confirmed('random'),
        refunded('30.00'),
        refunded('40.00'),
        ['refund-failed', { refundId: 'r1', code: 'declined' }],
      ]);
      await stored('2023-01-02', [confirmed('credit-limit'), refunded('30.00'), confirmed('elsewhere')]);
      await stored('2023-01-03', [
        confirmed('card'),
        ['disputed', money('100.00', { disputeId: 'du_1' })],
        refunded('90.00', 'dispute_lost', 'du_1'),
        ['dispute-closed', money('100.00', { disputeId: 'du_1', outcome: 'lost' })],
      ]);
      const { data } = await page('from=2023-01-01&to=2023-01-03');
      expect(data.map(({ day, kind, amount, currency }) => `${day.at(-1)} ${kind} ${amount} ${currency}`)).to.deep.equal([
        '1 payment 100.00 EUR',
        '1 refund -30.00 EUR',
        '1 refund -10.00 EUR',
        '1 refund_reversal 40.00 EUR',
        '2 payment 70.00 EUR',
        '3 payment 100.00 EUR',
        '3 chargeback -100.00 EUR',
      ]);
      const totals = paymentTotalList.parse((await read('/totals?from=2023-01-01&to=2023-01-03')).body);
      expect(totals.data.map(({ net }) => net)).to.deep.equal(['100.00', '70.00', '0.00']);
    });

    it('leaves out, as the totals do, a payment that another service has stored in a stream of a shared log', async () => {
      await service.database.query({
        text: `insert into eventing.event_log (service, stream, version, id, type, schema_version, subject, time, data, metadata, internal)
               values ('invoice', 'invoice-' || $1, 1, $1, 'payment.confirmed', 2, $1, '2019-05-05T12:00:00Z', $2, '{}', true)`,
        values: [randomUUID(), confirmed('always')[1]],
      });
      const day = 'from=2019-05-05&to=2019-05-05';
      expect((await page(day)).data).to.deep.equal([]);
      expect(paymentTotalList.parse((await read(`/totals?${day}`)).body).data).to.deep.equal([]);
    });

    it('pages past events that moved nothing and through equal times, by the days of a time zone, and exports the same', async () => {
      await stored(
        '2023-02-01',
        Array.from({ length: 250 }, () => confirmed('credit-limit')),
      );
      for (let count = 0; count < 3; count += 1) await stored('2023-02-01', [confirmed('card')]);
      await stored('2023-02-02', [confirmed('card'), ['refunded', money('7.50', { refundId: 'r1', reason: 'requested' })]]);
      await stored('2023-02-03', [confirmed('card')]);
      const period = 'from=2023-02-02&to=2023-02-03&timeZone=Pacific/Kiritimati';
      const pages = [await page(`${period}&limit=2`)];
      for (let next; (next = pages.at(-1)?.nextCursor);) pages.push(await page(`${period}&limit=2&cursor=${next}`));
      expect(pages.map(({ data }) => data.map(({ day }) => day.at(-1)).join())).to.deep.equal(['2,2', '2,3', '3']);
      const file = await fetch(`${service.url}/api/payments/ledger/export?${period}`, { headers: { authorization: 'admin' } });
      expect(file.headers.get('content-disposition')).to.include('"ledger-2023-02-02-to-2023-02-03.csv"');
      expect((await file.text()).split('\r\n')).to.deep.equal([
        'id,time,day,orderId,kind,amount,currency,gatewayId,number,reference,orderReference,provider',
        ...pages
          .flatMap(({ data }) => data)
          .map((entry) => `${Object.values(entry).slice(0, 8).join()},#${entry.orderId.slice(-8).toUpperCase()},,,`),
        '',
      ]);
      // The name of a sheet has at most 31 characters.
      const sheet = await fetch(`${service.url}/api/payments/ledger/export?${period}&format=xlsx`, {
        headers: { authorization: 'admin' },
      });
      expect(
        Buffer.from(await sheet.arrayBuffer())
          .toString('latin1')
          .slice(-22, -18),
        'the end of a ZIP file',
      ).to.equal('PK\u0005\u0006');
      expect((await read(`/ledger?${period}&cursor=nonsense`)).body.errors?.[0]?.path).to.equal('cursor');
    });

    it('reads no more of the log for a page than that page needs', async () => {
      await stored(
        '2022-01-01',
        Array.from({ length: 5_000 }, () => confirmed('card')),
      );
      await service.database.query({ text: 'analyze eventing.event_log' });
      const [explained] = await service.database.query<object>({
        text: `explain (analyze, format json) ${ledgerEventsSql}`,
        values: [Date.parse('2022-01-02') / 1_000, Date.parse('2022-01-04') / 1_000, '0', '0', 100],
      });
      const plan = JSON.stringify(explained);
      expect(plan).to.include('event_log_ledger');
      const rows = [...plan.matchAll(/"(?:Actual Rows|Rows Removed by Filter)":([\d.]+)/g)].map(([, count]) => Number(count));
      expect(Math.max(...rows)).to.equal(100);
    });
  });

  it('refunds an item whose cancellation crossed a withdrawal only when the order is paid, and not if it is paid with less', async () => {
    const refundsAfterPaying = async (amount: string): Promise<readonly string[]> => {
      const id = await service.place();
      await service.asAdmin(`/${id}/confirm`, { reference: 'transfer 1' });
      await service.asAdmin(`/${id}/confirm/withdraw`);
      await service.refundItems(id, 'items-cancelled', 1, '6.00');
      expect(await refundsOf(id)).to.deep.equal([]);
      expect((await service.asAdmin(`/${id}/confirm`, { reference: 'transfer 2', amount })).status).to.equal(200);
      return refundsOf(id);
    };
    expect(await refundsAfterPaying('20.00')).to.deep.equal(['6.00 failed items_cancelled']);
    expect(await refundsAfterPaying('14.00')).to.deep.equal([]);
  });

  it('lists the payments of all customers that have an open refund or dispute, for admins only', async () => {
    const [disputed, owed, plain] = [await paid(), await paid(), await paid()];
    await dispute(disputed, 'needs_response');
    await service.asAdmin(`/${owed}/surplus`, { reference: 'transfer 1', amount: '5.00' });
    const found = async (open: string): Promise<readonly string[]> =>
      paymentPage
        .parse((await read(`?all=true&open=${open}&limit=100`)).body)
        .data.map(({ orderId }) => orderId)
        .filter((id) => [disputed, owed, plain].includes(id));
    expect([await found('dispute'), await found('refund')]).to.deep.equal([[disputed], [owed]]);
    expect((await service.call('GET', '?all=true&open=refund')).status).to.equal(403);
    expect((await read('?all=true')).status).to.equal(400);
  });

  describe('A lost dispute', () => {
    it('shows its appeal with the deadline, and after a late win is a case until the customer of the cancelled order is refunded', async () => {
      const id = await paid();
      await dispute(id, 'needs_response');
      await service.cancel(id);
      await dispute(id, 'lost');
      expect(await casesOf(id)).to.deep.equal(['dispute dispute_lost 100.00']);
      expect(await dispute(id, 'appeal_needs_response')).to.nested.include({ status: 'refunded', 'disputes[0].status': 'open' });
      expect(await casesOf(id)).to.deep.equal([`dispute fraudulent 100.00 ${disputeDeadline}`]);
      expect((await closeCase(id)).body.code).to.equal('payment_disputed');
      expect(await dispute(id, 'won')).to.nested.include({ status: 'refunded', 'disputes[0].status': 'won' });
      expect((await service.published(id)).at(-1)?.data).to.include({ outcome: 'won' });
      await service.cancel(id);
      expect(await casesOf(id)).to.deep.equal(['dispute won_after_loss 100.00']);
      await service.asAdmin(`/${id}/refunds`, { amount: '40.00' });
      expect(await casesOf(id)).to.deep.equal(['dispute won_after_loss 60.00']);
      expect(await service.settled(id)).to.include({ status: 'refunded' });
      await service.asAdmin(`/${id}/refunds`);
      expect(await casesOf(id)).to.deep.equal([]);
      expect(await ledgerOf(id)).to.deep.equal([
        'payment 100.00',
        'chargeback -100.00',
        'chargeback_reversal 100.00',
        'refund -40.00',
        'refund -60.00',
      ]);
    });

    const lose = (id: string) => dispute(id, 'lost');
    const losePart = (id: string) => dispute(id, 'lost', 2_500);
    const cancel = (id: string) => service.cancel(id);
    const takeBack = (refund: string, covered?: string) => (id: string) =>
      service.refundItems(id, 'return-received', 1, refund, covered);
    const asEarlierRelease = async (id: string) => {
      await service.database.query({
        text: `update eventing.event_log set data = data - 'withdrawn' where subject = $1`,
        values: [id],
      });
      // Reading drops the copy of the stream that the service has kept.
      await service.asAdmin(`/${id}/refunds/none/discard`);
    };

    for (const [what, steps, owed] of [
      ['the customer has the goods', [lose], undefined],
      ['the loss cancelled the order', [lose, cancel], '100.00'],
      ['a part was lost, and the order goes on', [losePart], undefined],
      ['a part was lost, and the rest refunded', [losePart, cancel], '25.00'],
      ['it took the place of the refund for a return', [lose, takeBack('30.00')], '30.00'],
      ['goods came back without a refund', [lose, takeBack('0.00', '30.00')], '30.00'],
      ['0.2.0 recorded the loss, so the order may be cancelled', [lose, asEarlierRelease], '100.00'],
    ] as const)
      it(`that is won later leaves ${owed ?? 'nothing'} to decide if ${what}`, async () => {
        const id = await paid();
        for (const step of steps) await step(id);
        const { status } = await service.settled(id);
        expect(await dispute(id, 'won')).to.include({ status });
        expect(await casesOf(id)).to.deep.equal(owed ? [`dispute won_after_loss ${owed}`] : []);
        expect((await typesOf(id)).filter((type) => type.startsWith('dispute'))).to.deep.equal([
          'disputed',
          'dispute-closed',
          'dispute-closed',
        ]);
        for (let sent = 0; sent < 2; sent += 1) expect((await closeCase(id)).status).to.equal(200);
        expect(await casesOf(id)).to.deep.equal([]);
      });

    it('is a case although it was never open, until an admin closes it', async () => {
      const id = await paid();
      await lose(id);
      expect(await casesOf(id)).to.deep.equal(['dispute dispute_lost 100.00']);
      await closeCase(id);
      await lose(id);
      expect(await casesOf(id)).to.deep.equal([]);
    });

    it('is refunded if the cancellation arrives only after the late win', async () => {
      const id = await paid();
      for (const status of ['lost', 'won'] as const) await dispute(id, status);
      await service.cancel(id);
      expect(await refundsOf(id)).to.deep.equal(['100.00 succeeded order_cancelled']);
    });

    it('is a case if the cancellation that the loss caused arrives only after the late win', async () => {
      const id = await paid();
      for (const status of ['lost', 'won'] as const) await dispute(id, status);
      await service.cancel(id, 'payment_refunded');
      expect([await refundsOf(id), await casesOf(id)]).to.deep.equal([[], ['dispute won_after_loss 100.00']]);
    });

    it('over a surplus payment is refunded after a late win', async () => {
      const id = await service.place();
      await service.checkout(id);
      const session = stripe.sessions.of(id)[0]?.id ?? '';
      await service.asAdmin(`/${id}/confirm`, { reference: 'cash' });
      await service.settled(id);
      stripe.sessions.pay(session);
      stripe.objects.dispute(id, 'lost');
      await stripe.webhooks.deliver();
      expect(await dispute(id, 'won')).to.include({ status: 'confirmed' });
      expect([await refundsOf(id), stripe.objects.balanceFor(id)]).to.deep.equal([['20.00 succeeded dispute_won'], 0]);
    });

    it('over a surplus payment refunds each part that comes back after the loss', async () => {
      const id = await service.place();
      await service.checkout(id);
      const session = stripe.sessions.of(id)[0]?.id ?? '';
      await service.asAdmin(`/${id}/confirm`, { reference: 'cash' });
      await service.settled(id);
      stripe.sessions.pay(session);
      await dispute(id, 'lost');
      for (const returned of [500, 800]) {
        stripe.objects.winPartOfDispute(stripe.objects.chargesFor(id)[0]?.id ?? '', returned);
        await stripe.webhooks.deliver('doubled');
        expect([await casesOf(id), stripe.objects.balanceFor(id)]).to.deep.equal([
          [`dispute dispute_lost ${20 - returned / 100}.00`],
          0,
        ]);
      }
      await dispute(id, 'won');
      expect(await refundsOf(id)).to.deep.equal(['5.00', '3.00', '12.00'].map((amount) => `${amount} succeeded dispute_won`));
      expect(stripe.objects.balanceFor(id)).to.equal(0);
    });

    for (const [amount, refunds] of [
      ['100.00', ['100.00 succeeded requested']],
      ['30.00', ['30.00 succeeded requested', '70.00 succeeded dispute_lost']],
    ] as const)
      it(`after a refund of ${amount} is whole in the ledger, and says that the customer was paid twice until an admin closes it`, async () => {
        const id = await paid();
        await service.asAdmin(`/${id}/refunds`, { amount });
        await service.settled(id);
        await lose(id);
        expect(await refundsOf(id)).to.deep.equal(refunds);
        expect(await ledgerOf(id)).to.deep.equal(['payment 100.00', `refund -${amount}`, 'chargeback -100.00']);
        expect(await casesOf(id)).to.deep.equal([`dispute paid_twice ${amount}`]);
        await closeCase(id);
        expect(await casesOf(id)).to.deep.equal([]);
        for (const status of ['appeal_under_review', 'lost'] as const) await dispute(id, status);
        expect(await casesOf(id)).to.deep.equal(['dispute dispute_lost 100.00']);
        expect(await ledgerOf(id)).to.have.length(3);
      });
  });

  describe('A chargeback beside a refund', () => {
    const refunded = async (amount: string): Promise<string> => {
      const id = await paid();
      await service.asAdmin(`/${id}/refunds`, { amount });
      await service.settled(id);
      return id;
    };
    const winPart = async (id: string, returned: number) => {
      stripe.objects.winPartOfDispute(stripe.objects.chargesFor(id)[0]?.id ?? '', returned);
      await stripe.webhooks.deliver('doubled');
      return service.settled(id);
    };
    const returnWaits = async (refund: string, disputed: number): Promise<string> => {
      const id = await paid();
      await dispute(id, 'needs_response', disputed);
      await service.refundItems(id, 'return-received', 1, refund);
      return id;
    };

    for (const before of ['needs_response', 'lost'] as const)
      it(`is only a loss if Stripe returns the refunded part of a dispute that was ${before}, also after an appeal`, async () => {
        const id = await refunded('30.00');
        await dispute(id, before);
        expect((await winPart(id, 3_000)).disputes?.[0]).to.include({ status: 'lost', amount: '100.00', returned: '30.00' });
        const ledger = ['payment 100.00', 'refund -30.00', 'chargeback -100.00', 'chargeback_reversal 30.00'];
        expect([await ledgerOf(id), await casesOf(id)]).to.deep.equal([ledger, ['dispute dispute_lost 70.00']]);
        for (const status of ['appeal_under_review', 'lost'] as const) await dispute(id, status);
        expect([await ledgerOf(id), await casesOf(id)]).to.deep.equal([ledger, ['dispute dispute_lost 70.00']]);
        await dispute(id, 'won');
        expect(await ledgerOf(id)).to.deep.equal([...ledger, 'chargeback_reversal 70.00']);
      });

    for (const returned of [3_000, 10_000])
      it(`has ${returned / 100} in the ledger that came back, even if the appeal is seen first`, async () => {
        const id = await paid();
        await dispute(id, 'needs_response');
        stripe.objects.winPartOfDispute(stripe.objects.chargesFor(id)[0]?.id ?? '', returned);
        const ledger = ['payment 100.00', 'chargeback -100.00', `chargeback_reversal ${returned / 100}.00`];
        for (const status of ['appeal_needs_response', 'lost'] as const) {
          await dispute(id, status);
          expect(await ledgerOf(id)).to.deep.equal(ledger);
        }
      });

    for (const rates of [
      [0.08713, 0.08689],
      [0.00251, 0.00249],
    ] as const)
      it(`is only a loss, and leaves no rest, if the refunded part comes back in another currency, at the rate ${rates[1]}`, async () => {
        const id = await refunded('30.00');
        await dispute(id, 'needs_response');
        stripe.objects.winPartOfDispute(stripe.objects.chargesFor(id)[0]?.id ?? '', 3_000, rates);
        await stripe.webhooks.deliver();
        expect([await casesOf(id), (await ledgerOf(id)).at(-1)]).to.deep.equal([
          ['dispute dispute_lost 70.00'],
          'chargeback_reversal 30.00',
        ]);
        expect(await service.settled(id)).to.include({ status: 'refunded' });
      });

    it('is a case for what Stripe did not return', async () => {
      const id = await refunded('30.00');
      await dispute(id, 'needs_response');
      await winPart(id, 1_000);
      expect(await casesOf(id)).to.deep.equal(['dispute paid_twice 20.00']);
    });

    it('owes the customer of a cancelled order a part that comes back after the loss', async () => {
      const id = await paid();
      await dispute(id, 'lost');
      await service.cancel(id, 'payment_refunded');
      await winPart(id, 4_000);
      expect(await casesOf(id)).to.deep.equal(['dispute won_after_loss 40.00']);
      await service.asAdmin(`/${id}/refunds`);
      expect([await casesOf(id), stripe.objects.balanceFor(id)]).to.deep.equal([['dispute dispute_lost 60.00'], 0]);
    });

    it('is a case even if both fit into the payment, until the bank rejects the refund', async () => {
      const id = await refunded('30.00');
      await dispute(id, 'lost', 3_000);
      expect(await casesOf(id)).to.deep.equal(['dispute paid_twice 30.00']);
      stripe.objects.failRefunds(id, { status: 'failed' });
      await stripe.webhooks.deliver();
      expect(await casesOf(id)).to.deep.equal(['refund refund_failed 30.00', 'dispute dispute_lost 30.00']);
    });

    it('is only a loss if the refund came later, and no case if an earlier release recorded the loss', async () => {
      const [later, earlier] = [await paid(), await refunded('30.00')];
      for (const id of [later, earlier]) await dispute(id, 'lost', 3_000);
      await service.database.query({
        text: `update eventing.event_log set data = data - 'refundedBefore' - 'opensCase' where subject = $1`,
        values: [earlier],
      });
      await service.asAdmin(`/${earlier}/refunds/none/discard`);
      for (const id of [later, earlier]) {
        await service.asAdmin(`/${id}/refunds`, { amount: '10.00' });
        await dispute(id, 'lost');
        expect(await casesOf(id)).to.deep.equal(id === later ? ['dispute dispute_lost 30.00'] : []);
      }
    });

    for (const [refund, disputed, stopped] of [
      ['30.00', 3_000, '30.00'],
      ['50.00', 5_000, '50.00'],
      ['50.00', 7_000, '30.00'],
    ] as const)
      it(`over ${disputed / 100} stops a waiting refund of ${refund}, which an admin can discard and is owed after a late win`, async () => {
        const id = await returnWaits(refund, disputed);
        const { refunds } = await dispute(id, 'lost');
        expect([await casesOf(id), stripe.objects.refundsFor(id)]).to.deep.equal([
          [`dispute dispute_lost ${disputed / 100}.00`, `refund charged_back ${stopped}`],
          [],
        ]);
        expect((await service.asAdmin(`/${id}/refunds/${refunds[0]?.id}/discard`)).status).to.equal(200);
        expect((await service.published(id)).at(-1)?.data).to.include({ reason: 'items_returned', number: 1, discarded: true });
        expect(await casesOf(id)).to.deep.equal([`dispute dispute_lost ${disputed / 100}.00`]);
        await dispute(id, 'won');
        expect(await casesOf(id)).to.deep.equal([`dispute won_after_loss ${refund}`]);
      });

    it('stops a held refund that Stripe gives up only after the loss, instead of sending it again', async () => {
      const id = await paid();
      stripe.objects.lacksFunds = true;
      await service.refundItems(id, 'return-received', 1, '30.00');
      await service.settled(id).finally(() => (stripe.objects.lacksFunds = false));
      await dispute(id, 'lost', 3_000);
      stripe.objects.failRefunds(id, { status: 'failed', failure_reason: 'charge_for_pending_refund_disputed' });
      await stripe.webhooks.deliver('doubled');
      expect([await casesOf(id), stripe.objects.balanceFor(id)]).to.deep.equal([
        ['refund charged_back 30.00', 'dispute dispute_lost 30.00'],
        7_000,
      ]);
    });

    it('lets an admin repeat the stopped refund, which completes a full refund', async () => {
      const id = await returnWaits('30.00', 7_000);
      const { refunds } = await dispute(id, 'lost');
      await service.asAdmin(`/${id}/refunds/${refunds[0]?.id}/retry`);
      expect(await service.settled(id)).to.include({ status: 'refunded' });
      expect((await service.published(id)).find(({ type }) => type === 'payment.reversed')?.data).to.include({
        reason: 'dispute_lost',
      });
      expect(await casesOf(id)).to.deep.equal(['dispute dispute_lost 70.00']);
    });

    it('sends a waiting refund if the order is cancelled, or if Stripe has returned its amount', async () => {
      const [cancelled, partlyWon] = [await returnWaits('30.00', 3_000), await returnWaits('30.00', 10_000)];
      await service.cancel(cancelled);
      await dispute(cancelled, 'lost');
      await winPart(partlyWon, 3_000);
      for (const [id, lost] of [
        [cancelled, '30.00'],
        [partlyWon, '70.00'],
      ] as const)
        expect([await casesOf(id), stripe.objects.balanceFor(id)]).to.deep.equal([[`dispute dispute_lost ${lost}`], 0]);
    });
  });

  describe('What waits at Stripe', () => {
    const caseOf = async (id: string) =>
      paymentCaseList.parse((await read('/cases?limit=500')).body).data.find(({ orderId }) => orderId === id);

    it('has no deadline once the dispute is answered, and gets one with an appeal', async () => {
      const id = await paid();
      await dispute(id, 'needs_response');
      expect((await dispute(id, 'under_review')).disputes?.[0]).to.include({ status: 'open', answered: true });
      expect(await caseOf(id)).to.include({ answered: true, dueBy: null });
      expect((await dispute(id, 'lost')).disputes?.[0]).to.include({ answered: false });
      await dispute(id, 'appeal_needs_response');
      expect(await caseOf(id)).to.include({ answered: false, dueBy: disputeDeadline });
      expect(await ledgerOf(id)).to.deep.equal(['payment 100.00', 'chargeback -100.00']);
    });

    it('is an open refund while funds are lacking, and only admins read why and who asked for it', async () => {
      const id = await paid();
      stripe.objects.lacksFunds = true;
      await service.asAdmin(`/${id}/refunds`, { amount: '30.00' });
      const { refunds } = await service.settled(id).finally(() => (stripe.objects.lacksFunds = false));
      expect(refunds[0]).to.include({ status: 'pending' }).and.not.have.any.keys('pendingReason', 'requestedBy');
      expect((await read(`/${id}`)).body.refunds[0]).to.include({ pendingReason: 'insufficient_funds', requestedBy: 'ann' });
      expect(await caseOf(id)).to.include({ kind: 'refund', reason: 'insufficient_funds', amount: '30.00', pending: true });
      stripe.objects.failRefunds(id, { status: 'pending', pending_reason: 'processing' });
      await stripe.webhooks.deliver();
      expect([await casesOf(id), await refundsOf(id)]).to.deep.equal([[], ['30.00 pending requested']]);
    });
  });

  describe('Money that was not due', () => {
    const record = (id: string, reference: string, amount: unknown = '95.00') =>
      service.asAdmin(`/${id}/surplus`, { reference, amount });
    const cancelled = async (): Promise<string> => {
      const id = await service.place();
      await service.cancel(id);
      return id;
    };
    const disputed = async (): Promise<string> => {
      const id = await paid();
      await dispute(id, 'needs_response');
      return id;
    };

    for (const [what, place, status] of [
      ['unpaid', () => service.place(), 'pending'],
      ['cancelled', cancelled, 'voided'],
      ['free', () => service.place({ discount: '20.00' }), 'confirmed'],
      ['disputed', disputed, 'confirmed'],
    ] as const)
      it(`enters the ledger and goes back by hand, without Stripe, if the order is ${what}`, async () => {
        const id = await place();
        const before = (await entriesOf(id)).length;
        stripe.requests.length = 0;
        const answer = await record(id, 'transfer 7', 95);
        expect([answer.status, answer.body.status]).to.deep.equal([201, status]);
        expect(await casesOf(id)).to.include('refund manual_refund 95.00');
        const refund = `/${id}/refunds/${answer.body.refunds[0]?.id}`;
        expect((await service.asAdmin(`${refund}/retry`)).body.code).to.equal('refund_manual');
        expect((await service.asAdmin(`${refund}/discard`)).body.code).to.equal('refund_owed');
        expect((await service.asAdmin(`${refund}/confirm`, { reference: 'transfer 8' })).status).to.equal(200);
        expect(stripe.requests).to.deep.equal([]);
        expect(await service.polled(id)).to.include({ status });
        expect(JSON.stringify(stripe.requests)).to.not.include('transfer');
        expect(
          (await entriesOf(id)).slice(before).map((each) => [each.kind, each.amount, each.gatewayId, each.reference]),
        ).to.deep.equal([
          ['payment', '95.00', null, 'transfer 7'],
          ['refund', '-95.00', null, 'transfer 8'],
        ]);
        expect((await service.asAdmin(`/${id}/surplus/${answer.body.refunds[0]?.id}/withdraw`)).body.code).to.equal(
          'refund_not_stopped',
        );
      });

    it('counts once per reference, however it is typed, and also if it confirmed the payment', async () => {
      const id = await service.place();
      await record(id, 'Transfer 2026-7');
      expect((await service.asAdmin(`/${id}/confirm`, { reference: 'transfer 2026-7' })).body.code).to.equal('reference_used');
      await service.asAdmin(`/${id}/confirm`, { reference: 'cash' });
      expect((await service.asAdmin(`/${id}/confirm`, { reference: 'more cash' })).body.detail).to.include('surplus');
      for (const reference of ['Transfer 2026-7', ' TRANSFER\u00A0 2026–7\u200B'])
        expect((await record(id, reference, 95)).status).to.equal(201);
      expect((await record(id, 'Cash', '20')).status).to.equal(201);
      for (const reference of ['transfer 2026-7', 'cash'])
        expect((await record(id, reference, '9.50')).body.code).to.equal('reference_used');
      expect(await ledgerOf(id)).to.deep.equal(['payment 95.00', 'payment 20.00']);
    });

    it('refuses what is no amount or no reference, and callers who are no admins', async () => {
      const id = await service.place();
      for (const amount of ['0', '-5', '9.999', '95,00', '100000000', null])
        expect((await record(id, 'transfer 7', amount)).body.errors?.[0]?.path, String(amount)).to.equal('amount');
      expect((await record(id, '\u200B')).body.errors?.[0]?.path).to.equal('reference');
      expect((await service.call('POST', `/${id}/surplus`, '{"reference":"a","amount":"5"}')).status).to.equal(403);
      expect(await ledgerOf(id)).to.deep.equal([]);
    });

    it('can be withdrawn, once, with a correcting entry, and then be recorded again', async () => {
      const id = await paid();
      const { body: own } = await service.asAdmin(`/${id}/refunds`, { amount: '5.00' });
      await service.settled(id);
      const withdraw = (refundId: unknown) => service.asAdmin(`/${id}/surplus/${String(refundId)}/withdraw`);
      expect((await withdraw(Reflect.get(own, 'id'))).body.code).to.equal('refund_not_found');
      const { body } = await record(id, 'transfer 7', '950.00');
      for (let sent = 0; sent < 2; sent += 1) expect((await withdraw(body.refunds[1]?.id)).body.refunds).to.have.length(1);
      await record(id, 'transfer 7');
      expect((await ledgerOf(id)).slice(2)).to.deep.equal(['payment 950.00', 'payment_reversal -950.00', 'payment 95.00']);
      expect(await casesOf(id)).to.deep.equal(['refund manual_refund 95.00']);
    });

    it('counts once on an erased order, which keeps no reference', async () => {
      const id = await service.place({ userId: 'erased-01a1fcaa-8b52-7417-a60b-52b7150fb667' });
      for (const reference of ['From Ada', 'from ada', 'Ada again']) await record(id, reference);
      expect(await ledgerOf(id)).to.deep.equal(['payment 95.00', 'payment 95.00']);
      expect(JSON.stringify(await entriesOf(id))).to.not.match(/(from|From) |Ada again/);
    });

    it('keeps no reference if the order was erased while the service had its payment in memory', async () => {
      const id = await cancelled();
      await service.database.query({
        text: `update eventing.event_log set data = data || jsonb_build_object('userId', $2::text) where subject = $1`,
        values: [id, `erased-${randomUUID()}`],
      });
      await record(id, 'From Ada');
      const { body } = await read(`/ledger?${theseDays}&limit=500`);
      expect(ledgerPage.parse(body).data.find(({ orderId }) => orderId === id)?.reference).to.match(/^erased /);
    });

    it('has the reference of its order in the ledger, even if that was cancelled first, until the order is erased', async () => {
      const id = randomUUID();
      await service.cancel(id);
      const order = {
        userId: 'demo',
        amount: '20.00',
        currency: 'EUR',
        discount: '0.00',
        voucherCode: 'V',
        paymentMode: 'manual',
      };
      for (let sent = 0; sent < 2; sent += 1)
        await service.publish('order.created', id, { ...order, description: '', items: [], reference: 'WEB-1042' });
      await record(id, 'transfer 7');
      expect((await entriesOf(id))[0]).to.include({ orderReference: 'WEB-1042' });
      const sql = {
        userId: `'nobody'`,
        pseudonym: `'erased'`,
        orderIds: `array['${id}']`,
        erased: (json: string) => `${json}::text`,
      };
      for (const text of paymentData.erase(sql)) await service.database.query({ text });
      expect((await entriesOf(id))[0]).to.include({ orderReference: null, reference: 'transfer 7' });
    });
  });

  describe('A transfer for a cancelled order', () => {
    it('is recorded only with "late", once, and opens its refund', async () => {
      const id = await service.place();
      await service.cancel(id);
      const { body: refused } = await service.asAdmin(`/${id}/confirm`, { reference: 'transfer 1' });
      expect(refused).to.include({ status: 409, code: 'payment_not_payable' });
      expect(refused.detail).to.include('"late": true');
      for (let sent = 0; sent < 2; sent += 1)
        expect((await service.asAdmin(`/${id}/confirm`, { reference: 'transfer 1', late: true })).status).to.equal(200);
      expect((await service.asAdmin(`/${id}/confirm`, { reference: 'transfer 2', late: true })).body.code).to.equal(
        'already_paid',
      );
      await service.cancel(id);
      expect(await casesOf(id)).to.deep.equal(['refund manual_refund 20.00']);
      await service.asAdmin(`/${id}/refunds/${(await service.settled(id)).refunds[0]?.id}/confirm`, { reference: 'transfer 3' });
      expect(await ledgerOf(id)).to.deep.equal(['payment 20.00', 'refund -20.00']);
    });
  });

  describe('The refund for cancelled items or a return', () => {
    it('is paid once, shrinks to what remains, and is no full refund even if it is repeated or a dispute ends', async () => {
      const id = await paid();
      for (const number of [1, 1]) await service.refundItems(id, 'items-cancelled', number, '60.00');
      for (const number of [1, 2, 1]) await service.refundItems(id, 'return-received', number, '60.00');
      expect(await refundsOf(id)).to.deep.equal(['60.00 succeeded items_cancelled', '40.00 succeeded items_returned']);
      stripe.objects.failRefunds(id, { status: 'failed' });
      await stripe.webhooks.deliver();
      for (const refund of (await service.settled(id)).refunds) await service.asAdmin(`/${id}/refunds/${refund.id}/retry`);
      await service.settled(id);
      expect(await dispute(id, 'warning_closed')).to.include({ status: 'refunded' });
      expect(await typesOf(id)).to.not.include('reversed');
      expect((await service.published(id)).at(-1)?.data).to.include({ reversed: false });
    });

    for (const [currency, amount, asked, refunded] of [
      ['KWD', '10.000', '3.333', '3.340'],
      ['MGA', '10000.00', '3333.33', '3334.00'],
    ] as const)
      it(`is rounded up to what Stripe can pay in ${currency}`, async () => {
        const id = await service.place({ currency, amount });
        await service.pay(id, card);
        await service.refundItems(id, 'items-cancelled', 1, asked);
        expect(await refundsOf(id)).to.deep.equal([`${refunded} succeeded items_cancelled`]);
      });

    it('stays open for a payment that was recorded by hand, and an admin’s refund of the rest is a full refund', async () => {
      const id = await service.place();
      await service.asAdmin(`/${id}/confirm`, { reference: 'cash' });
      await service.refundItems(id, 'items-cancelled', 1, '5.00');
      expect(await casesOf(id)).to.deep.equal(['refund manual_refund 5.00']);
      await service.asAdmin(`/${id}/refunds`);
      expect(await typesOf(id)).to.deep.equal(['refunded', 'reversed']);
    });

    it('is nothing if no money was received, or if it is zero', async () => {
      const [unpaid, free, other] = [await service.place(), await service.place({ discount: '20.00' }), await paid()];
      for (const id of [unpaid, free, randomUUID()]) await service.refundItems(id, 'return-received', 1, '5.00');
      await service.refundItems(other, 'return-received', 1, '0.00');
      for (const id of [unpaid, free, other]) expect(await refundsOf(id)).to.deep.equal([]);
      expect(await service.database.query({ text: 'select from eventing.dead_letters' })).to.deep.equal([]);
    });
  });
});
