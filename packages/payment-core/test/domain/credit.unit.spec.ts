import { given } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import {
  type Credit,
  type CreditCommand,
  type CreditEvent,
  creditVerdict,
  decideCredit,
  evolveCredit,
} from '../../src/domain/credit.js';

const at = '2026-01-02T03:04:05.678Z';
const stated = { time: at, actor: 'payment' };
const charge = (amount: string, currency = 'EUR') => ({ userId: 'ada', amount, currency });
const used = (orderId: string, amount: string, currency = 'EUR'): CreditEvent => ({
  type: 'credit.used',
  ...stated,
  data: { orderId, amount, currency },
});
const freed = (orderId: string, amount: string, refundId = 'r1'): CreditEvent => ({
  type: 'credit.freed',
  ...stated,
  data: { orderId, amount, currency: 'EUR', refundId },
});
const carrying = (event: CreditEvent, carriedOver: NonNullable<CreditEvent['data']['carriedOver']>): CreditEvent => ({
  ...event,
  data: { ...event.data, carriedOver },
});
const limit = { amount: '1000.00', currency: 'EUR' };
const use = (orderId: string, amount: string, currency = 'EUR', limitOf = limit): CreditCommand => ({
  type: 'use',
  orderId,
  charge: charge(amount, currency),
  limit: limitOf,
  at,
});
const free = (orderId: string, amount: string, refundId = 'r1'): CreditCommand => ({
  type: 'free',
  orderId,
  refundId,
  amount,
  currency: 'EUR',
  at,
});

const aCredit = (...events: readonly CreditEvent[]) =>
  given<Credit, CreditCommand, CreditEvent>(events, { decide: decideCredit, evolve: evolveCredit, initial: undefined });
const after = (...events: readonly CreditEvent[]): Credit => events.reduce<Credit>(evolveCredit, undefined);

describe('Credit', () => {
  it('is used once for an order, and freed by refunds', () => {
    aCredit().when(use('o1', '600.00')).then(used('o1', '600.00'));
    aCredit(used('o1', '600.00')).when(use('o1', '600.00')).then();
    aCredit(used('o1', '600.00')).when(free('o1', '100.00')).then(freed('o1', '100.00'));
    aCredit(used('o1', '600.00'), freed('o1', '600.00'))
      .when(free('o1', '600.00', 'r2'))
      .then();
    aCredit().when(free('o1', '600.00')).then();
  });

  it('is freed once by each refund, also when its event arrives twice', () => {
    const partly = [used('o1', '600.00'), freed('o1', '100.00')];
    aCredit(...partly)
      .when(free('o1', '100.00'))
      .then();
    aCredit(...partly)
      .when(free('o1', '100.00', 'r2'))
      .then(freed('o1', '100.00', 'r2'));
  });

  it('is granted up to the limit', () => {
    const owed = used('o1', '600.00');
    aCredit(owed).when(use('o2', '400.00')).then(used('o2', '400.00'));
    aCredit(owed).when(use('o2', '400.01')).then();
    aCredit(owed, freed('o1', '0.01')).when(use('o2', '400.01')).then(used('o2', '400.01'));
  });

  it('carries over all debts after a hundred events, and then needs no older event', () => {
    const closed = Array.from({ length: 48 }, (_, index) => [used(`c${index}`, '9.00'), freed(`c${index}`, '9.00', `c${index}`)]);
    const history = [used('o1', '600.00'), freed('o1', '100.00'), used('o2', '50.00'), ...closed.flat()];
    const newest = carrying(used('o4', '40.00'), [
      { orderId: 'o1', amount: '500.00', currency: 'EUR', refundIds: ['r1'] },
      { orderId: 'o2', amount: '50.00', currency: 'EUR', refundIds: [] },
      { orderId: 'o3', amount: '10.00', currency: 'EUR', refundIds: [] },
    ]);
    aCredit(...history)
      .when(use('o3', '10.00'))
      .then(used('o3', '10.00'));
    aCredit(...history, used('o3', '10.00'))
      .when(use('o4', '40.00'))
      .then(newest);
    for (const credit of [aCredit(newest), aCredit(...history, used('o3', '10.00'), newest)]) {
      credit.when(use('o5', '400.00')).then(used('o5', '400.00'));
      credit.when(use('o5', '400.01')).then();
      credit.when(use('o1', '600.00')).then();
      credit.when(free('o1', '100.00')).then();
      credit.when(free('o1', '500.00', 'r2')).then(freed('o1', '500.00', 'r2'));
      credit.when(free('c1', '9.00', 'c1')).then();
    }
  });

  it('is decided quickly for a user with twenty thousand orders', () => {
    const orders = Array.from({ length: 20_000 }, (_, index) => used(`o${index}`, '0.01'));
    const debts = orders.map(({ data: { orderId, amount, currency } }) => ({ orderId, amount, currency, refundIds: [] }));
    aCredit(...orders)
      .when(use('another', '800.00'))
      .then(carrying(used('another', '800.00'), debts));
    aCredit(...orders)
      .when(use('another', '800.01'))
      .then();
  }).timeout(10_000);

  it('explains why an order was approved or declined', () => {
    const credit = after(used('o1', '600.00'));
    const verdictOf = (orderId: string, currency = 'EUR') => creditVerdict(orderId, charge('1.00', currency), limit, credit);
    expect(verdictOf('o1')).to.include({ approved: true, policy: 'credit-limit' });
    expect(verdictOf('o2')).to.include({ approved: false, reason: 'the total would exceed the credit limit' });
    expect(verdictOf('o2', 'USD')).to.include({ approved: false, reason: 'credit is given in EUR only' });
  });

  it('is granted in one currency only, with the decimals of that currency', () => {
    const yen = { amount: '1000.50', currency: 'JPY' };
    aCredit()
      .when(use('o1', '1.00', 'USD'))
      .then();
    aCredit(used('o1', '1000.00', 'USD'))
      .when(use('o2', '1000.00'))
      .then(used('o2', '1000.00'));
    aCredit()
      .when(use('o1', '1000', 'JPY', yen))
      .then(used('o1', '1000', 'JPY'));
    aCredit()
      .when(use('o1', '1001', 'JPY', yen))
      .then();
  });
});
