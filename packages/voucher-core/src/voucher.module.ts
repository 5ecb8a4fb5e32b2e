import { catalog } from '@ordermill/contracts';
import { Database, PostgresUnitOfWork, projectionOf } from '@ordermill/eventing/event-sourcing';
import { Clock, DomainError, IdGenerator, Warnings } from '@ordermill/kernel';
import { defineService, ExplainedError, ReplacedBindings } from '@ordermill/service-kit';
import { voucherRoutes } from './adapters/http/routes.js';
import { Vouchers1764000300000 } from './adapters/postgres/migrations/1764000300000-vouchers.js';
import { LockedVouchers1764000300001 } from './adapters/postgres/migrations/1764000300001-locked-vouchers.js';
import { KnownOrders1764000300002 } from './adapters/postgres/migrations/1764000300002-known-orders.js';
import {
  internalEvents,
  PostgresKnownOrders,
  PostgresRedemptionRepository,
  PostgresTermsRepository,
  PostgresVoucherQueries,
  PostgresVoucherRepository,
  PostgresVoucherUses,
  voucherStreams,
} from './adapters/postgres/repositories.js';
import { RandomVoucherCodes } from './adapters/codes/random-voucher-codes.js';
import { voucherSettings } from './settings.js';
import { voucherSubscriptions, voucherTimers } from './adapters/messaging/subscriptions.js';
import { TimedPolicyCaller } from './adapters/policy/timed-policy-caller.js';
import { AdvanceVoucher } from './application/advance-voucher.js';
import { ApplyVoucherPolicy, DefaultVoucherPolicy } from './application/apply-voucher-policy.js';
import { IssueVoucher, ManageVouchers } from './application/issue-voucher.js';
import {
  KnownOrders,
  PolicyCaller,
  RedemptionRepository,
  TermsRepository,
  VoucherCodes,
  VoucherPolicy,
  VoucherPolicyTimeout,
  VoucherQueries,
  VoucherRepository,
} from './application/ports/repositories.js';
import { ReadVouchers } from './application/read-vouchers.js';
import { RedeemVoucher, ReleaseVoucher } from './application/redeem-voucher.js';
import { parseRule } from './domain/terms.js';
import { VoucherRule } from './domain/voucher.js';

export const voucherModule = defineService({
  name: 'voucher',
  catalog: { ...catalog, ...internalEvents },
  settings: voucherSettings,
  projections: [projectionOf(voucherStreams)],
  migrations: [Vouchers1764000300000, LockedVouchers1764000300001, KnownOrders1764000300002],
  otherStreams: ['redemption', 'terms'],

  wire: ({ use, provide, value }, rule) => {
    value(VoucherRule, rule);
    provide(VoucherPolicy, DefaultVoucherPolicy, VoucherRule);
    value(VoucherPolicyTimeout, { ms: 10_000 });
    provide(PolicyCaller, TimedPolicyCaller, VoucherPolicyTimeout);
    provide(VoucherCodes, RandomVoucherCodes);
    provide(VoucherRepository, PostgresVoucherRepository, PostgresUnitOfWork);
    provide(RedemptionRepository, PostgresRedemptionRepository, PostgresUnitOfWork);
    provide(TermsRepository, PostgresTermsRepository, PostgresUnitOfWork);
    provide(KnownOrders, PostgresKnownOrders, PostgresUnitOfWork);
    provide(VoucherQueries, PostgresVoucherQueries, Database);
    use(AdvanceVoucher, VoucherRepository, VoucherCodes, Clock, VoucherRule);
    use(ApplyVoucherPolicy, VoucherPolicy, AdvanceVoucher, VoucherRepository, TermsRepository, Clock, PolicyCaller);
    use(RedeemVoucher, VoucherRepository, RedemptionRepository, VoucherQueries, Clock);
    use(ReleaseVoucher, VoucherRepository, RedemptionRepository, VoucherQueries, Clock);
    use(PostgresVoucherUses, Database);
    use(ReadVouchers, VoucherQueries, Warnings);
    use(IssueVoucher, VoucherRepository, KnownOrders, VoucherCodes, Clock);
    use(ManageVouchers, VoucherRepository, ReadVouchers, VoucherCodes, IdGenerator, Clock, VoucherRule);
  },

  adapters: (get) => {
    const { ruleForEveryOrder } = get(VoucherPolicy);
    if (get(ReplacedBindings).has(VoucherRule)) checkRule('The VoucherRule that wire() binds', get(VoucherRule));
    if (ruleForEveryOrder !== undefined && get(ReplacedBindings).has(VoucherPolicy))
      checkRule('VoucherPolicy.ruleForEveryOrder', ruleForEveryOrder);
    return {
      router: voucherRoutes(get),
      handlers: voucherSubscriptions(get),
      timers: voucherTimers(get),
      // While a team's policy fails for every sent order, new orders still need their voucher codes judged.
      slowsDownAfterFailures: ruleForEveryOrder !== undefined,
      // An order with a voucher code waits for this service, so the pause is short.
      pauseWhenBusyMs: 100,
    };
  },
});

/** The amounts of a rule are copied into events, so a team's own rule is checked before the first voucher. */
const checkRule = (name: string, rule: VoucherRule): void => {
  try {
    parseRule(rule);
  } catch (error) {
    if (!(error instanceof DomainError)) throw error;
    throw new ExplainedError(`${name} is invalid (${error.message})`);
  }
};
