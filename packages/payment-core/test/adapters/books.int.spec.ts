import { randomUUID } from 'node:crypto';
import { type LedgerEntry, ledgerPage, paymentCaseList, paymentTotalList } from '@ordermill/contracts';
import { expect } from 'chai';
import { ledgerEventsSql } from '../../src/adapters/books/ledger.js';
import type { FakeStripe } from '../support/fake-stripe.js';
import { type PaymentService, startPaymentService, startWithStripe } from '../support/payment-service.js';
import { disputeDeadline } from '../support/stripe-objects.js';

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
      expect((await file.text()).split('\r\n')).to.deep.equal([
        'id,time,day,orderId,kind,amount,currency,gatewayId,number',
        ...pages
          .flatMap(({ data }) => data)
          .map((entry) => `${Object.values(entry).join()},#${entry.orderId.slice(-8).toUpperCase()}`),
        '',
      ]);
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

  describe('A lost dispute', () => {
    it('shows its appeal with the deadline, and after a late win is a case until the customer of the cancelled order is refunded', async () => {
      const id = await paid();
      await dispute(id, 'needs_response');
      await service.cancel(id);
      await dispute(id, 'lost');
      expect(await casesOf(id)).to.deep.equal([]);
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
        for (const status of ['appeal_under_review', 'lost'] as const) await dispute(id, status);
        expect(await casesOf(id)).to.deep.equal([]);
        expect(await ledgerOf(id)).to.have.length(3);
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
