import type { Problem } from '@ordermill/contracts';
import { eventually, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../../support/clean-up.js';
import { withDatabase } from '../../support/histories.js';
import { skipWithoutBroker } from '../../support/system.js';
import { type Replicas, startReplicas } from './system.js';

const good = '4242424242424242';
const details = (number = good) => ({ number, cvt: 987, expiry: '12/34' });

describe('Paying at two replicas', () => {
  let system: Replicas;

  before(async function () {
    skipWithoutBroker(this);
    system = await startReplicas();
  });
  after(cleanUp);

  const pay = async (id: string, creditCardDetails: object = details()) => {
    const answer = await system.client.call(`/api/payments/pay/${id}`, {
      method: 'POST',
      body: JSON.stringify({ creditCardDetails }),
    });
    const text = await answer.text();
    return { status: answer.status, text, body: JSON.parse(text) as Partial<Problem> };
  };
  const place = async (): Promise<string> => {
    const { id } = await system.client.place({ amount: '20.00', description: 'card', paymentMode: 'manual' });
    await until(
      () => system.client.call(`/api/payments/${id}`),
      ({ ok }) => ok,
    );
    return id;
  };
  const inPayments = <Row extends object>(sql: string, ...values: readonly unknown[]) =>
    withDatabase(system.databaseUrl, 'payment', async (client) => (await client.query<Row>(sql, [...values])).rows);
  const chargesOf = (id: string) =>
    inPayments<{ code: string | null }>('select code from simulated_charges where order_id = $1', id);

  it('works at once, before the payment service has received the order', async () => {
    const answers = await Promise.all(
      Array.from({ length: 5 }, async () => {
        const { id } = await system.client.place({ amount: '20.00', paymentMode: 'manual' });
        return pay(id);
      }),
    );
    expect(answers.map(({ status }) => status)).to.deep.equal([200, 200, 200, 200, 200]);
  });

  it('charges once for simultaneous payments', async () => {
    const id = await place();
    const answers = await Promise.all(Array.from({ length: 10 }, () => pay(id)));
    expect(answers.filter(({ status }) => status === 200)).to.have.length(1);
    const others = answers.filter(({ status }) => status !== 200);
    expect(others.map(({ status, body }) => `${status} ${body.code}`)).to.deep.equal(Array<string>(9).fill('409 already_paid'));
    expect(await chargesOf(id)).to.deep.equal([{ code: null }]);
  });

  it('refunds no more than was paid for simultaneous refunds', async () => {
    const id = await place();
    await pay(id);
    const refund = () => system.admin.call(`/api/payments/${id}/refunds`, { method: 'POST', body: '{"amount":"15.00"}' });
    const answers = await Promise.all(Array.from({ length: 5 }, refund));
    expect(answers.map(({ status }) => status)).to.have.members([201, 422, 422, 422, 422]);
  });

  it('takes a voucher for one of ten simultaneous orders', async () => {
    const { client } = system;
    const earning = await client.place({ amount: 207, description: 'test' });
    const [voucher] = await until(
      () => client.vouchersOf(earning.id),
      ([earned]) => earned?.locked === false,
    );
    const redeem = async (): Promise<string> => {
      const { id } = await client.place({ amount: 20, description: 'test', voucherCode: voucher?.code });
      const { status, cancelReason, discount } = await client.reaching(id);
      return `${cancelReason ?? status} ${discount}`;
    };
    const outcomes = await Promise.all(Array.from({ length: 10 }, redeem));
    expect(outcomes).to.have.members(['delivered 5.00', ...Array<string>(9).fill('voucher_rejected 0.00')]);
  });

  it('neither stores nor logs card numbers and codes', async () => {
    const id = await place();
    // Nothing else looks like it: times and counts have no such digits by themselves. A number may be the position of an event.
    const [cvt, numeric] = ['0987', 9182];
    const said = [
      (await pay(id, { ...details('4000000000000002'), cvt: numeric })).text,
      (await pay(id, { ...details('4000000000000002'), cvt })).text,
      (await pay(id, { ...details(), number: `${good}x`, cvt })).text,
      (await pay(id, { ...details(), cvt })).text,
    ];
    said.push(await (await system.client.call(`/api/payments/${id}`)).text(), system.output());
    for (const text of said) expect(text).to.not.match(/(?<![\w.-])9182(?![\w-])/);
    const seen = [...said];
    for (const table of ['eventing.event_log', 'payments', 'simulated_charges', 'eventing.timers'])
      seen.push(...(await inPayments<{ row: string }>(`select t::text as row from ${table} t`)).map(({ row }) => row));
    for (const text of seen) {
      expect(text).to.not.match(/4242424242424242|4000000000000002/);
      expect(text).to.not.match(/(?<![\w.-])0987(?![\w-])/);
    }
  });

  it('charges once when the service is killed just before or just after the gateway takes the money', async () => {
    const [uncharged, charged] = [await place(), await place()];
    await withDatabase(system.databaseUrl, 'payment', async (blocker) => {
      // The simulated gateway waits for this lock, so the test decides which of its charges go through after the crash.
      await blocker.query('begin; lock table simulated_charges in share mode');
      const blocked = (count: number) =>
        until(
          () =>
            inPayments<{ pid: number }>(
              `select pid from pg_locks where relation = 'simulated_charges'::regclass and not granted`,
            ),
          ({ length }) => length === count,
        );
      const first = pay(uncharged);
      const [lost] = await blocked(1);
      const second = pay(charged);
      await blocked(2);
      await Promise.all([system.kill('payment', 0), system.kill('payment', 1), first, second]);
      await inPayments('select pg_terminate_backend($1)', lost?.pid);
      await blocked(1);
      await blocker.query('commit');
    });
    await until(
      () => chargesOf(charged),
      ({ length }) => length === 1,
    );
    expect(await chargesOf(uncharged)).to.deep.equal([]);

    await inPayments(`update eventing.timers set due = now() where type = 'payment.attempt-due'`);
    await system.revive();
    await eventually(async () => {
      expect(await system.client.payment(charged)).to.include({ status: 'confirmed' });
      expect(await system.client.payment(uncharged)).to.nested.include({ status: 'pending', 'attempts[0].status': 'declined' });
    });
    expect([(await pay(uncharged)).status, (await pay(charged)).status]).to.deep.equal([200, 409]);
    expect(await chargesOf(uncharged)).to.have.deep.members([{ code: 'not_processed' }, { code: null }]);
    expect(await chargesOf(charged)).to.deep.equal([{ code: null }]);
  });
});
