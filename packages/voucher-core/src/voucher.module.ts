import { catalog } from '@ordermill/contracts';
import { Database, defineInternalEvents, PostgresUnitOfWork, projectionOf } from '@ordermill/eventing/event-sourcing';
import { Clock, IdGenerator } from '@ordermill/kernel';
import { defineService } from '@ordermill/service-kit/internal';
import { RandomVoucherCodes } from './adapters/codes/random-voucher-codes.js';
import { voucherRoutes } from './adapters/http/routes.js';
import { voucherSubscriptions } from './adapters/messaging/subscriptions.js';
import { voucherTimers } from './adapters/messaging/timers.js';
import { DefaultVoucherPolicy } from './adapters/policy/default-voucher-policy.js';
import { checkBoundRules } from './adapters/policy/startup-checks.js';
import { TimedPolicyCaller } from './adapters/policy/timed-policy-caller.js';
import { internalEventData } from './adapters/postgres/internal-events.js';
import { migrations } from './adapters/postgres/migrations/index.js';
import {
  PostgresKnownOrders,
  PostgresRedemptionRepository,
  PostgresTermsRepository,
  PostgresVoucherRepository,
  voucherStreams,
} from './adapters/postgres/repositories.js';
import { PostgresVoucherAudit, PostgresVoucherQueries, PostgresVoucherUses } from './adapters/postgres/voucher-queries.js';
import { PostgresVoucherReports } from './adapters/postgres/voucher-reports.js';
import { AdvanceVoucher } from './application/advance-voucher.js';
import { ApplyVoucherPolicy } from './application/apply-voucher-policy.js';
import { FollowOrder } from './application/follow-order.js';
import { GrantVoucher } from './application/grant-voucher.js';
import { IssueEarnedVoucher } from './application/issue-earned-voucher.js';
import { ManageVouchers } from './application/manage-vouchers.js';
import {
  KnownOrders,
  RedemptionRepository,
  TermsRepository,
  VoucherAudit,
  VoucherQueries,
  VoucherRepository,
  VoucherUses,
} from './application/ports/repositories.js';
import { VoucherCodes } from './application/ports/voucher-codes.js';
import { PolicyCaller, VoucherPolicy, VoucherPolicyTimeout } from './application/ports/voucher-policy.js';
import { VoucherReports } from './application/ports/voucher-reports.js';
import { ReadVouchers } from './application/read-vouchers.js';
import { RedeemVoucher } from './application/redeem-voucher.js';
import { ReleaseVoucher } from './application/release-voucher.js';
import { VoucherRule } from './domain/rule.js';
import { voucherSettings } from './settings.js';

export const voucherModule = defineService({
  name: 'voucher',
  catalog: { ...catalog, ...defineInternalEvents('/voucher', internalEventData) },
  settings: voucherSettings,
  projections: [projectionOf(voucherStreams)],
  migrations,
  otherStreams: ['redemption', 'terms'],

  wire: ({ use, provide, value }, rule) => {
    // Settings
    value(VoucherRule, rule);
    value(VoucherPolicyTimeout, { ms: 10_000 });

    // Ports and their adapters
    provide(VoucherPolicy, DefaultVoucherPolicy, VoucherRule);
    provide(PolicyCaller, TimedPolicyCaller, VoucherPolicy, VoucherPolicyTimeout);
    provide(VoucherCodes, RandomVoucherCodes);
    provide(VoucherRepository, PostgresVoucherRepository, PostgresUnitOfWork);
    provide(RedemptionRepository, PostgresRedemptionRepository, PostgresUnitOfWork);
    provide(TermsRepository, PostgresTermsRepository, PostgresUnitOfWork);
    provide(KnownOrders, PostgresKnownOrders, PostgresUnitOfWork);
    provide(VoucherQueries, PostgresVoucherQueries, Database);
    provide(VoucherUses, PostgresVoucherUses, Database);
    provide(VoucherAudit, PostgresVoucherAudit, Database);
    provide(VoucherReports, PostgresVoucherReports, Database);

    // Use cases
    use(IssueEarnedVoucher, ApplyVoucherPolicy, VoucherRepository, VoucherCodes, Clock);
    use(FollowOrder, KnownOrders, ApplyVoucherPolicy, AdvanceVoucher, RedeemVoucher, ReleaseVoucher);
    use(AdvanceVoucher, VoucherRepository, Clock);
    use(ApplyVoucherPolicy, VoucherPolicy, PolicyCaller, AdvanceVoucher, VoucherRepository, TermsRepository, Clock, VoucherRule);
    use(RedeemVoucher, VoucherRepository, RedemptionRepository, VoucherQueries, Clock);
    use(ReleaseVoucher, VoucherRepository, RedemptionRepository, VoucherQueries, Clock);
    use(ReadVouchers, VoucherQueries);
    use(GrantVoucher, VoucherRepository, KnownOrders, VoucherCodes, Clock);
    use(ManageVouchers, VoucherRepository, ReadVouchers, VoucherCodes, IdGenerator, Clock, VoucherRule);
  },

  adapters: (get) => {
    checkBoundRules(get);
    return {
      router: voucherRoutes(get),
      handlers: voucherSubscriptions(get),
      timers: voucherTimers(get),
      // An order with a voucher code waits for this service, so the pause is short.
      pauseWhenBusyMs: 100,
    };
  },

  reader: {
    useCase: ReadVouchers,
    wire: ({ use, provide }) => {
      provide(VoucherQueries, PostgresVoucherQueries, Database);
      use(ReadVouchers, VoucherQueries);
    },
  },
});
