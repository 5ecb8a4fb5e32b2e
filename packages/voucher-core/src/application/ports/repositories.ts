import type { Page, VoucherListQuery, VoucherResponse } from '@ordermill/contracts';
import type { RedemptionEvent, RedemptionState } from '../../domain/redemption.js';
import type { Terms, TermsEvent } from '../../domain/terms.js';
import type { Voucher, VoucherEvent, VoucherState } from '../../domain/voucher.js';

/** Stores the events of a decision together with the view and the timers, atomically. An order has at most one voucher; codes are unique. */
export abstract class VoucherRepository {
  abstract read(orderId: string): Promise<VoucherState>;
  /** `decide` runs again after a conflict with another change, or when its code is taken. */
  abstract change(orderId: string, decide: (voucher: VoucherState) => readonly VoucherEvent[]): Promise<VoucherState>;
  /** As `change`, for a new voucher: an adapter need not read it first. */
  abstract start(orderId: string, decide: (voucher: VoucherState) => readonly VoucherEvent[]): Promise<VoucherState>;
}

/** Stores the redemption of each order that uses a voucher. */
export abstract class RedemptionRepository {
  abstract read(orderId: string): Promise<RedemptionState>;
  /** `decide` is pure: it runs again after a conflict with another change of the redemption. */
  abstract change(orderId: string, decide: (redemption: RedemptionState) => readonly RedemptionEvent[]): Promise<RedemptionState>;
}

/** Stores the rule and the early reductions of an order. */
export abstract class TermsRepository {
  abstract read(orderId: string): Promise<Terms>;
  /** `decide` is pure: it runs again after a conflict with another change of the terms. */
  abstract change(orderId: string, decide: (terms: Terms) => readonly TermsEvent[]): Promise<Terms>;
}

/** The ids of the orders that the service has heard of. Vouchers and orders share one space of ids, because both are subjects of events. */
export abstract class KnownOrders {
  abstract add(orderId: string): Promise<void>;
  abstract has(id: string): Promise<boolean>;
}

export abstract class VoucherQueries {
  abstract findByCode(code: string): Promise<Voucher | undefined>;
  /** Newest first. */
  abstract list(userId: string, query: VoucherListQuery): Promise<Page<Voucher>>;
}

export type VoucherAuditEntry = Pick<VoucherResponse, 'grantedBy' | 'revokedBy' | 'revokedAt'>;

export abstract class VoucherAudit {
  /** Which admins gave and revoked each granted voucher, by code. Customers must not see this. */
  abstract of(vouchers: readonly Voucher[]): Promise<ReadonlyMap<string, VoucherAuditEntry>>;
}

export abstract class VoucherUses {
  /** The id of the order that uses each redeemed voucher, by code. */
  abstract of(vouchers: readonly Voucher[]): Promise<ReadonlyMap<string, string | null>>;
}
