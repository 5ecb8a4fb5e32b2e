import { expect } from 'chai';
import fc from 'fast-check';
import { type PolicyInput, policies } from '../../../src/domain/collecting/policy.js';

const input = (fields: Partial<PolicyInput> = {}, amount = '10.00', currency = 'EUR'): PolicyInput => ({
  orderId: 'o1',
  description: '',
  seed: 's',
  charge: { userId: 'ada', amount, currency },
  ...fields,
});

describe('payment policies', () => {
  it('description: approves "test…", declines "xxx…", case-sensitively, and decides the rest at random', () => {
    expect(policies.description(input({ description: 'test top up' }))).to.include({
      approved: true,
      policy: 'description',
    });
    expect(policies.description(input({ description: 'xxx top up' }))).to.include({
      approved: false,
      policy: 'description',
    });
    expect(policies.description(input({ description: 'TEST' })).seed).to.equal('s');
    expect(policies.description(input({ description: ' test' })).seed).to.equal('s');
  });

  it('parity: approves an even total without cents', () => {
    const approved = (amount: string, currency = 'EUR') => policies.parity(input({}, amount, currency)).approved;
    expect([approved('10.00'), approved('11.00'), approved('10.50'), approved('10.02')]).to.deep.equal([
      true,
      false,
      false,
      false,
    ]);
    expect([approved('100', 'JPY'), approved('101', 'JPY'), approved('2.000', 'KWD'), approved('2.002', 'KWD')]).to.deep.equal([
      true,
      false,
      true,
      false,
    ]);
  });

  it('random: decides the same for the same seed and order, and approves about half of many orders', () => {
    const isApproved = (orderId: string, seed: string) => policies.random(input({ orderId, seed })).approved;
    fc.assert(
      fc.property(fc.uuid(), fc.string(), (orderId, seed) => isApproved(orderId, seed) === isApproved(orderId, seed)),
      { seed: 1 },
    );
    const approved = Array.from({ length: 2_000 }, (_, index) => isApproved(`order-${index}`, 'seed')).filter(Boolean).length;
    expect(approved).to.be.within(850, 1_150);
  });

  it('always: approves', () => {
    expect(policies.always(input())).to.include({ approved: true, policy: 'always', seed: null });
  });
});
