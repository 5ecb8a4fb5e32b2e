import type { EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { extendService, readEnvironment, type Wiring } from '@ordermill/service-kit';
import { wireService } from '@ordermill/service-kit/internal';
import { expect } from 'chai';
import { voucherModule, VoucherPolicy, VoucherPolicyTimeout, VoucherRule } from '../../src/index.js';

const assemble = (wire: (wiring: Wiring) => void) => {
  const module = extendService(voucherModule, { wire });
  return module.adapters(
    wireService(module, readEnvironment({}, module.settings), { categories: new Set() } as PostgresUnitOfWork, {} as EventBus),
  );
};

describe('An extension of the voucher service', () => {
  it('does not start with an invalid rule or timeout', () => {
    const rule = { threshold: '100.00', value: '-5', currency: 'EUR', timeToLive: 1_000 };
    expect(() => assemble(({ value }) => value(VoucherRule, rule))).to.throw('VoucherRule that wire() binds is invalid (value: ');
    const policy = { ruleForEveryOrder: rule, ruleFor: () => Promise.resolve(rule) };
    expect(() => assemble(({ value }) => value(VoucherPolicy, policy))).to.throw('ruleForEveryOrder is invalid (value: ');
    expect(() => assemble(({ value }) => value(VoucherPolicyTimeout, { ms: Infinity }))).to.throw(
      'VoucherPolicyTimeout.ms must be',
    );
  });
});
