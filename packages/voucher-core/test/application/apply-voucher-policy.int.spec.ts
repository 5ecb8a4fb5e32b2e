import { randomUUID } from 'node:crypto';
import { PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { openTestDatabase } from '@ordermill/testbed/eventing';
import { DomainError, SystemClock } from '@ordermill/kernel';
import { expect } from 'chai';
import fc from 'fast-check';
import { RandomVoucherCodes } from '../../src/adapters/codes/random-voucher-codes.js';
import { DefaultVoucherPolicy } from '../../src/adapters/policy/default-voucher-policy.js';
import { TimedPolicyCaller } from '../../src/adapters/policy/timed-policy-caller.js';
import { PostgresTermsRepository, PostgresVoucherRepository } from '../../src/adapters/postgres/repositories.js';
import { AdvanceVoucher } from '../../src/application/advance-voucher.js';
import { ApplyVoucherPolicy } from '../../src/application/apply-voucher-policy.js';
import { IssueEarnedVoucher } from '../../src/application/issue-earned-voucher.js';
import { type VoucherCodes, voucherModule, type VoucherPolicy, type VoucherRule } from '../../src/index.js';

const settings = { threshold: '100.00', value: '5.00', currency: 'EUR', timeToLive: 86_400_000 };
const ruleAbove = (threshold: number): VoucherRule => ({ ...settings, threshold: String(threshold), value: '12' });
const answering = (answer: unknown): VoucherPolicy => ({ ruleFor: () => Promise.resolve(answer as VoucherRule) });

/** The event of an order, or what the customer keeps after a return. */
type Step = 'sent' | 'delivered' | number;

describe('VoucherPolicy', () => {
  let server: Awaited<ReturnType<typeof openTestDatabase>>;
  before(async () => {
    server = await openTestDatabase(voucherModule);
    server.database.pool.setMaxListeners(0); // every replica of these tests listens to the same pool
  });
  after(() => server.database.close());

  /** One instance of the service. It handles each event in one transaction. */
  const replicaWith = (
    policy: VoucherPolicy,
    { codes = new RandomVoucherCodes(), ms = 60_000 }: { codes?: VoucherCodes; ms?: number } = {},
  ) => {
    const unitOfWork = new PostgresUnitOfWork(server.database, voucherModule.catalog);
    const vouchers = new PostgresVoucherRepository(unitOfWork);
    const clock = new SystemClock();
    const terms = new PostgresTermsRepository(unitOfWork);
    const advance = new AdvanceVoucher(vouchers, clock);
    const caller = new TimedPolicyCaller(policy, { ms });
    const apply = new ApplyVoucherPolicy(policy, caller, advance, vouchers, terms, clock, settings);
    const issue = new IssueEarnedVoucher(apply, vouchers, codes, clock);
    return (orderId: string, amount: number, step: Step, beforeCommit?: () => Promise<unknown>): Promise<unknown> =>
      unitOfWork.run(async () => {
        const order = { userId: 'ada', amount: String(amount), discount: '0', currency: 'EUR' };
        if (step === 'sent') await issue.execute(orderId, order);
        else if (step === 'delivered') await advance.unlock(orderId);
        else await apply.reduced(orderId, { kept: String(step), currency: 'EUR', reason: 'goods_returned' });
        await beforeCommit?.();
      });
  };
  const byDefault = () => replicaWith(new DefaultVoucherPolicy(settings));

  /** The value of the order's voucher, if the customer can use it. */
  const usableValue = async (orderId: string): Promise<string | undefined> => {
    const text = `select amount from vouchers where order_id = $1 and status = 'issued' and not locked`;
    return (await server.database.query<{ amount: string }>({ text, values: [orderId] }))[0]?.amount;
  };

  const storedTypes = async (orderId: string): Promise<readonly string[]> => {
    const text = 'select type from eventing.event_log where subject = $1 order by position';
    return (await server.database.query<{ type: string }>({ text, values: [orderId] })).map(({ type }) => type);
  };

  it("judges by the order's rule, in any order of events, with repeats and on two replicas", async () => {
    // Below, at and above the threshold of the settings.
    const amounts = fc.constantFrom(20, 50, 80, 100, 120, 150, 200);
    const histories = fc.tuple(amounts, fc.array(amounts, { maxLength: 3 })).chain(([amount, returns]) => {
      const steps: Step[] = ['sent', 'delivered', ...returns.filter((kept) => kept < amount)];
      return fc.record({
        amount: fc.constant(amount),
        steps: fc.shuffledSubarray(steps, { minLength: steps.length }),
        repeats: fc.shuffledSubarray(steps),
        threshold: fc.option(fc.constantFrom(0, 20, 50, 100, 150), { nil: undefined }),
        isConcurrent: fc.boolean(),
      });
    });
    const property = fc.asyncProperty(histories, async ({ amount, steps, repeats, threshold, isConcurrent }) => {
      const orderId = randomUUID();
      const policy = answering(threshold === undefined ? undefined : ruleAbove(threshold));
      const [first, second] = [replicaWith(policy), replicaWith(policy)];
      const handle = (step: Step, index: number) => (index % 2 === 0 ? first : second)(orderId, amount, step);
      if (isConcurrent) await Promise.all(steps.map(handle));
      else for (const [index, step] of steps.entries()) await handle(step, index);

      const lowest = Math.min(amount, ...steps.filter((step) => typeof step === 'number'));
      const expected = threshold !== undefined && lowest > threshold ? '12.00' : undefined;
      expect(await usableValue(orderId)).to.equal(expected);
      const afterDeploy = replicaWith(answering(ruleAbove(expected === undefined ? 0 : 1_000)));
      for (const step of repeats) await afterDeploy(orderId, amount, step);
      expect(await usableValue(orderId), 'after repeats under another policy').to.equal(expected);
    });
    await fc.assert(property, { seed: 53, numRuns: 100 });
  });

  it('stores no rule by default', async () => {
    const handle = byDefault();
    const [large, small] = [randomUUID(), randomUUID()];
    for (const step of ['sent', 120, 'delivered', 100] as const) await handle(large, 150, step);
    for (const step of ['delivered', 'sent'] as const) await handle(small, 100, step);
    expect(await storedTypes(large)).to.deep.equal(['voucher.issued', 'voucher.unlocked', 'voucher.revoked']);
    expect(await storedTypes(small)).to.deep.equal(['voucher.unlocked']);
  });

  it('does the same for any policy that has one rule for every order, without asking it', async () => {
    const ruleForEveryOrder = { ...settings, threshold: '50.00', value: '12.00' };
    const handle = replicaWith({ ruleForEveryOrder, ruleFor: () => Promise.reject(new Error('asked')) });
    const orderId = randomUUID();
    for (const step of ['delivered', 'sent', 60] as const) await handle(orderId, 80, step);
    expect(await usableValue(orderId)).to.equal('12.00');
    await handle(orderId, 80, 50);
    expect(await storedTypes(orderId)).to.deep.equal(['voucher.unlocked', 'voucher.issued', 'voucher.revoked']);
  });

  it('judges an order that was sent before the policy by the settings, also after a replay', async () => {
    const orderId = randomUUID();
    await byDefault()(orderId, 200, 'sent');
    const handle = replicaWith(answering(ruleAbove(150)));
    for (const step of ['sent', 'delivered', 120] as const) await handle(orderId, 200, step);
    expect(await usableValue(orderId)).to.equal('5.00');
    await handle(orderId, 200, 100);
    expect(await usableValue(orderId)).to.equal(undefined);
  });

  it("keeps an order's rule after the policy was removed", async () => {
    const orderId = randomUUID();
    await replicaWith(answering(ruleAbove(50)))(orderId, 80, 'sent');
    for (const step of ['delivered', 60] as const) await byDefault()(orderId, 80, step);
    expect(await usableValue(orderId)).to.equal('12.00');
    await byDefault()(orderId, 80, 50);
    expect(await usableValue(orderId)).to.equal(undefined);
  });

  it('unlocks a voucher whose delivery was handled by a replica without the policy', async () => {
    const orderId = randomUUID();
    await byDefault()(orderId, 80, 'delivered');
    await replicaWith(answering(ruleAbove(50)))(orderId, 80, 'sent');
    expect(await usableValue(orderId)).to.equal('12.00');
  });

  it('judges an early reduction by the rule of the replica that issues the voucher', async () => {
    const withPolicy = replicaWith(answering(ruleAbove(130)));
    for (const [first, second, kept, expected] of [
      [byDefault(), withPolicy, 120, undefined],
      [byDefault(), withPolicy, 140, '12.00'],
      [withPolicy, byDefault(), 80, undefined],
      [withPolicy, byDefault(), 120, '5.00'],
    ] as const) {
      const orderId = randomUUID();
      await first(orderId, 150, kept);
      for (const step of ['sent', 'delivered'] as const) await second(orderId, 150, step);
      expect(await usableValue(orderId), `${kept} are kept`).to.equal(expected);
    }
  });

  it('revokes a voucher that a replica without the policy issues while a reduction is being noted', async () => {
    const orderId = randomUUID();
    await replicaWith(answering(ruleAbove(130)))(orderId, 150, 80, () => byDefault()(orderId, 150, 'sent'));
    await byDefault()(orderId, 150, 'delivered');
    expect(await storedTypes(orderId)).to.include.members(['voucher.issued', 'voucher.revoked']);
  });

  it('fails only the event of a policy that hangs or has an outage, and accepts a later answer', async () => {
    const orderId = randomUUID();
    const failureOf = (ruleFor: VoucherPolicy['ruleFor']) =>
      replicaWith({ ruleFor }, { ms: 10 })(orderId, 200, 'sent').catch((error: unknown) => error);
    expect(String(await failureOf(() => new Promise(() => undefined)))).to.contain(
      'HandlerTimeout: VoucherPolicy.ruleFor did not answer',
    );
    const outage = await failureOf(() => Promise.reject(new DomainError('unavailable', 'store_unavailable', 'the CRM is down')));
    expect(outage).to.include({ message: 'VoucherPolicy.ruleFor failed: the CRM is down' }).and.not.have.property('code');
    const refusal = new DomainError('invalid', 'unknown_member', 'no such member');
    expect(await failureOf(() => Promise.reject(refusal))).to.equal(refusal);
    for (const step of ['delivered', 'sent'] as const) await replicaWith(answering(ruleAbove(50)))(orderId, 200, step);
    expect(await usableValue(orderId)).to.equal('12.00');
  });

  it("stores a team's code as redemptions look it up, and refuses one that nobody could enter", async () => {
    const issueWith = async (code: unknown) => {
      const orderId = randomUUID();
      await replicaWith(answering(settings), { codes: { next: () => code as string } })(orderId, 200, 'sent');
      const text = 'select code from vouchers where order_id = $1';
      return (await server.database.query<{ code: string }>({ text, values: [orderId] }))[0]?.code;
    };
    expect(await issueWith('abcd2345efgh')).to.equal('ABCD-2345-EFGH');
    expect(await issueWith(' gift-7 ')).to.equal('GIFT-7');
    for (const code of [undefined, '', 7, 'A'.repeat(65), Promise.resolve('GIFT-8')])
      expect(await issueWith(code).catch(String)).to.contain('VoucherCodes.next must return a string');
  });

  it('refuses an invalid answer for good, names its field, and accepts the corrected one', async () => {
    const orderId = randomUUID();
    for (const [field, answer] of [
      ['rule', null],
      ['threshold', { ...settings, threshold: '-1' }],
      ['threshold', { ...settings, threshold: undefined }],
      ['value', { ...settings, value: 5 }],
      ['value', { ...settings, value: '0.00' }],
      ['value', { ...settings, value: '5.005' }],
      ['currency', { ...settings, currency: 'euro' }],
      ['timeToLive', { ...settings, timeToLive: 0 }],
      ['timeToLive', { ...settings, timeToLive: Number.NaN }],
      ['timeToLive', { ...settings, timeToLive: Infinity }],
    ] as const) {
      const error = await replicaWith(answering(answer))(orderId, 200, 'sent').catch((failure: unknown) => failure);
      expect(error).to.include({ code: 'invalid_voucher_rule', permanent: true });
      expect(String(error)).to.include(`VoucherPolicy.ruleFor returned an invalid rule (${field}: `);
    }
    for (const step of ['delivered', 'sent'] as const) await replicaWith(answering(ruleAbove(50)))(orderId, 200, step);
    expect(await usableValue(orderId)).to.equal('12.00');
  });
});
