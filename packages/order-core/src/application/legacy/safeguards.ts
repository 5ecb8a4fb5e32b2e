import type { Approvers, ShopRules } from '../../domain/rules.js';
import type { PaymentSummaries } from '../ports/history.js';
import type { OrderPolicy } from '../ports/order-policy.js';

/**
 * A repository that has these adds the approvals to every new order itself, and the exported use cases take from here what their
 * constructors were not given. So a subclass that was written before a setting existed cannot turn that setting off by leaving out an
 * optional argument.
 */
export interface Safeguards {
  readonly approvers?: Approvers | undefined;
  readonly rules?: ShopRules | undefined;
  readonly payments?: PaymentSummaries | undefined;
  readonly policy?: OrderPolicy | undefined;
}
