import { given } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { decide, type VoucherCommand } from '../../src/domain/decide.js';
import { evolve, type VoucherEvent, type VoucherState } from '../../src/domain/voucher.js';

const at = '2026-01-02T00:00:00.000Z';
const stated = { time: at, actor: 'voucher' };
const rule = { threshold: '100.00', value: '5.00', currency: 'EUR', timeToLive: 86_400_000 };
const voucher = { code: '2222-3333-4444', userId: 'ada', amount: '5.00', currency: 'EUR' };

const issued = (locked = true): VoucherEvent => ({
  type: 'voucher.issued',
  ...stated,
  data: { ...voucher, expiresAt: '2026-01-03T00:00:00.000Z', locked },
});
const unlocked: VoucherEvent = { type: 'voucher.unlocked', ...stated, data: { reason: 'order_delivered' } };
const revoked: VoucherEvent = { type: 'voucher.revoked', ...stated, data: { ...voucher, reason: 'order_cancelled' } };
const expired: VoucherEvent = { type: 'voucher.expired', ...stated, data: voucher };
const withheld: VoucherEvent = { type: 'voucher.withheld', ...stated, data: { reason: 'order_cancelled' } };

const issue = (amount: string, currency = 'EUR', discount = '0.00'): VoucherCommand => ({
  type: 'issue',
  order: { userId: 'ada', amount, currency, discount },
  rule,
  code: voucher.code,
  at,
});
const unlock = (amount: string): VoucherCommand => ({
  type: 'unlock',
  order: { userId: 'ada', amount, currency: 'EUR' },
  rule,
  at,
});
const revoke: VoucherCommand = { type: 'revoke', at };
const reduce = (kept: string, currency = 'EUR'): VoucherCommand => ({
  type: 'reduce',
  order: { kept, currency },
  rule,
  reason: 'goods_returned',
  at,
});
const expire: VoucherCommand = { type: 'expire', at };

const aVoucher = (...events: VoucherEvent[]) =>
  given<VoucherState, VoucherCommand, VoucherEvent>(events, {
    decide,
    evolve: (state, event) => evolve(state, event, 'o1'),
    initial: undefined,
  });

describe('Voucher', () => {
  it('is issued once, for a charged amount strictly above the threshold', () => {
    aVoucher().when(issue('100.01')).then(issued());
    aVoucher().when(issue('100.00')).then();
    aVoucher()
      .when(issue('103.00', 'EUR', '3.00'))
      .then();
    aVoucher(issued()).when(issue('100.01')).then();
  });

  it('is unlocked once its order is delivered, whichever event comes first', () => {
    aVoucher(issued()).when(unlock('100.01')).then(unlocked);
    aVoucher(issued(), unlocked).when(unlock('100.01')).then();
    aVoucher().when(unlock('100.01')).then(unlocked);
    aVoucher(unlocked).when(unlock('100.01')).then();
    aVoucher(unlocked).when(issue('100.01')).then(issued(false));
    aVoucher(unlocked, issued(false)).when(issue('100.01')).then();
    aVoucher(unlocked, issued(false)).when(unlock('100.01')).then();
    aVoucher().when(unlock('100.00')).then(unlocked);
  });

  it('is not issued in another currency', () => {
    aVoucher().when(issue('1000.00', 'USD')).then();
  });

  it('is revoked when its order is cancelled, once', () => {
    aVoucher(issued()).when(revoke).then(revoked);
    aVoucher(issued(), revoked).when(revoke).then();
  });

  it('is withheld when the cancellation arrives first', () => {
    aVoucher().when(revoke).then(withheld);
    aVoucher(withheld).when(issue('207.00')).then();
    aVoucher(withheld).when(revoke).then();
  });

  it('expires unless it is revoked', () => {
    aVoucher(issued()).when(expire).then(expired);
    aVoucher(issued(), revoked).when(expire).then();
    aVoucher(issued(), expired).when(revoke).then();
    aVoucher().when(expire).then();
  });

  it('keeps its state after an unknown event', () => {
    const unknown = { type: 'voucher.renamed', ...stated, data: {} } as unknown as VoucherEvent;
    aVoucher(issued(), unknown).when(expire).then(expired);
  });

  it('goes by the lowest amount that the customer keeps, in any order of events and with repeats', () => {
    const ordersOf = (commands: readonly VoucherCommand[]): readonly (readonly VoucherCommand[])[] =>
      commands.length === 0
        ? [[]]
        : commands.flatMap((first, index) => ordersOf(commands.toSpliced(index, 1)).map((rest) => [first, ...rest]));
    const isUsable = (commands: readonly VoucherCommand[]): boolean => {
      let state: VoucherState;
      for (const command of [...commands, ...commands])
        for (const event of decide(command, state)) state = evolve(state, event, 'o1');
      return typeof state === 'object' && state.status === 'issued' && !state.locked;
    };
    for (const [lowest, usable] of [
      ['100.01', true],
      ['100.00', false],
    ] as const)
      for (const commands of ordersOf([issue('150.00'), unlock('150.00'), reduce('120.00'), reduce(lowest)]))
        expect(isUsable(commands), commands.map(({ type }) => type).join()).to.equal(usable);
    aVoucher().when(reduce('1', 'JPY')).then();
  });
});
