import { PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { openTestDatabase } from '@ordermill/testbed/eventing';
import type { Service } from '@ordermill/service-kit/internal';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { createSandbox } from 'sinon';
import { PostgresPaymentQueries } from '../../../src/adapters/postgres/payment-queries.js';
import { PostgresCreditRepository, PostgresPaymentRepository } from '../../../src/adapters/postgres/repositories.js';
import { PayByCard } from '../../../src/application/collecting/pay-by-card.js';
import { RequestPayment } from '../../../src/application/collecting/request-payment.js';
import { FreeCredit } from '../../../src/application/refunds/free-credit.js';
import { Card } from '../../../src/domain/collecting/card.js';
import { type PaymentPolicy, policies } from '../../../src/domain/collecting/policy.js';
import { paymentModule } from '../../../src/payment.module.js';
import { createPaymentService } from '../../support/payment-service.js';

const card = new Card({ number: '4242 4242 4242 4242', cvt: '123', expiry: '12/34' });
const idOf = (index: number): string => `00000000-0000-4000-8000-${String(index).padStart(12, '0')}`;
const orderOf = (paymentMode: 'auto' | 'manual') =>
  ({ userId: 'ada', amount: '10.00', currency: 'EUR', discount: '0.00', description: 'tea', paymentMode }) as const;
const [automatic, manual] = [[0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map(idOf), [20, 21].map(idOf)];

describe('Stored payments', () => {
  const sandbox = createSandbox();
  let service: Service;
  let unitOfWork: PostgresUnitOfWork;

  const decideWith = (policy: PaymentPolicy, seed: string, reference: string) => {
    const clock = { now: () => new Date() };
    const payments = new PostgresPaymentRepository(unitOfWork);
    const credits = new PostgresCreditRepository(unitOfWork);
    const request = new RequestPayment(payments, credits, clock, { policy, seed, expiry: 60_000, processingMs: 60_000 });
    const charge = sandbox.stub().resolves({ status: 'captured', reference });
    const gateway = { charge };
    const pay = new PayByCard(payments, { ...gateway, forCards: {} }, clock, {});
    return {
      gateway,
      requestAll: async () => {
        for (const orderId of automatic) await request.execute({ orderId, order: orderOf('auto') });
        for (const orderId of manual) await request.execute({ orderId, order: orderOf('manual') });
      },
      payAll: () =>
        Promise.allSettled(
          manual.map((orderId) => pay.execute({ orderId, userId: 'ada', card, attemptId: `${reference}-${orderId}` })),
        ),
    };
  };
  const payments = async () => {
    const queries = new PostgresPaymentQueries(service.database);
    return Promise.all([...automatic, ...manual].map((orderId) => queries.find(orderId)));
  };
  const log = () =>
    service.database.query<{ type: string; data: object }>({ text: 'select * from eventing.event_log order by position' });

  before(async () => {
    ({ service } = await createPaymentService());
    unitOfWork = new PostgresUnitOfWork(service.database, paymentModule.catalog);
    const original = decideWith(policies.random, 'the first seed', 'ch_first');
    await original.requestAll();
    await original.payAll();
  });
  afterEach(() => sandbox.restore());
  after(async () => {
    await service.drain();
    await service.close();
  });

  it('have the policy, reason and seed of their decision, and the gateway’s reference, in their events', async () => {
    const decisions = (await log()).filter(({ type }) => /confirmed|declined/.test(type)).map(({ data }) => data);
    expect(decisions).to.have.length(automatic.length + manual.length);
    for (const data of decisions.slice(0, automatic.length)) {
      expect(data).to.have.nested.property('decision.policy', 'random');
      expect(data).to.have.nested.property('decision.seed', 'the first seed');
      expect(data)
        .to.have.nested.property('decision.reason')
        .that.matches(/at random$/);
    }
    for (const data of decisions.slice(automatic.length))
      expect(data).to.deep.include({
        reference: 'ch_first',
        decision: { policy: 'card', reason: 'the card was charged', seed: null },
      });
    const statuses = new Set((await payments()).map((payment) => payment?.status));
    expect(statuses).to.have.all.keys('confirmed', 'declined');
  });

  it('do not change when their orders arrive again, and call neither the policy nor the gateway', async () => {
    const [before, events] = [await payments(), await log()];
    const policy = sandbox.stub().returns({ approved: true, policy: 'always', reason: 'other', seed: null });
    const other = decideWith(policy, 'another seed', 'ch_other');
    await other.requestAll();
    for (const outcome of await other.payAll()) expect(outcome).to.have.nested.property('reason.code', 'already_paid');
    expect(policy.called).to.equal(false);
    for (const method of Object.values(other.gateway)) expect(method.called).to.equal(false);
    expect(await payments()).to.deep.equal(before);
    expect(await log()).to.deep.equal(events);
  });

  it('do not change when their view is rebuilt, and call no policy', async () => {
    const before = await payments();
    const stubs = Object.keys(policies).map((name) => sandbox.stub(policies, name as keyof typeof policies).throws());
    await service.database.query({ text: `update payments set status = 'refunded', policy = 'always', reason = 'other'` });
    await service.database.query({
      text: `insert into eventing.rebuilds (projection, id, status, requested_by) values ('payment', gen_random_uuid(), 'waiting', 'ann')`,
    });
    service.start();
    const isDone = async () =>
      (await service.database.query({ text: `select 1 from eventing.rebuilds where status = 'done'` })).length > 0;
    await until(isDone);
    expect(await payments()).to.deep.equal(before);
    for (const policy of stubs) expect(policy.called).to.equal(false);
  });
});

/** A replica with a credit limit of 1000.00 EUR. Each call runs in one transaction, like the handler of a message. */
const openReplica = async (replicaOf?: string) => {
  const { name, database, unitOfWork } = await openTestDatabase(paymentModule, replicaOf);
  const clock = { now: () => new Date() };
  const credits = new PostgresCreditRepository(unitOfWork);
  const policy = { amount: '1000.00', currency: 'EUR' };
  const settings = { policy, seed: 's', expiry: 1, processingMs: 1 };
  const request = new RequestPayment(new PostgresPaymentRepository(unitOfWork), credits, clock, settings);
  const free = new FreeCredit(credits, clock);
  const pay = (index: number, userId: string, amount: string) =>
    unitOfWork.run(async () => {
      const order = { userId, amount, currency: 'EUR', discount: '0.00', description: '', paymentMode: 'auto' } as const;
      return (await request.execute({ orderId: idOf(index), order }))?.status;
    });
  const refund = (index: number, userId: string, amount: string, refundId = `refund-${index}`) =>
    free.execute({ orderId: idOf(index), refunded: { userId, amount, currency: 'EUR', refundId, reason: 'requested' } });
  return { name, database, unitOfWork, pay, refund };
};

describe('Credit of a user with many orders', () => {
  const sandbox = createSandbox();
  let service: Awaited<ReturnType<typeof openReplica>>;
  let replica: typeof service;

  before(async () => {
    service = await openReplica();
    replica = await openReplica(service.name);
    const { pay, refund } = service;
    await service.unitOfWork.run(async () => {
      await pay(0, 'ada', '600.00');
      await refund(0, 'ada', '100.00');
      for (let index = 1; index <= 1_000; index += 1) {
        await pay(index, 'ada', '500.00');
        await refund(index, 'ada', '500.00');
      }
    });
  });
  afterEach(() => sandbox.restore());
  after(() => Promise.all([service.database.close(), replica.database.close()]));

  const creditEvents = async (userId: string): Promise<number> => {
    const text = 'select 1 from eventing.event_log where stream = $1';
    return (await service.database.query({ text, values: [`credit-${userId}`] })).length;
  };

  it('is decided from the newest events only', async () => {
    expect(await creditEvents('ada')).to.equal(2_002);
    const query = sandbox.spy(service.database, 'query');
    expect(await service.pay(2_000, 'ada', '500.01')).to.equal('declined');
    const results = await Promise.all(query.returnValues);
    expect(results.flat().length).to.be.within(1, 110);
  });

  it('is neither used nor freed twice when messages arrive again after debts were carried over', async () => {
    expect(await service.pay(1, 'ada', '500.00')).to.equal('confirmed');
    await service.refund(0, 'ada', '100.00');
    await service.refund(1, 'ada', '500.00');
    expect(await creditEvents('ada')).to.equal(2_002);
  });

  it('stays within the limit when two replicas decide at the same time as debts are carried over', async () => {
    await service.unitOfWork.run(async () => {
      for (let index = 3_000; index < 3_098; index += 1) await service.pay(index, 'eve', '1.00');
    });
    const statuses = await Promise.all(
      Array.from({ length: 10 }, (_, index) => (index % 2 ? service : replica).pay(4_000 + index, 'eve', '300.00')),
    );
    expect(statuses.filter((status) => status === 'confirmed')).to.have.length(3);
    expect(statuses.filter((status) => status === 'declined')).to.have.length(7);
    expect(await creditEvents('eve')).to.equal(101);
  });
});
