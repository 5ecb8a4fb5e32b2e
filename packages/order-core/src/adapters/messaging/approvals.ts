import { approvalEventsOf } from '@ordermill/contracts/internal';
import type { Catalog, CloudEvent, Handlers } from '@ordermill/eventing/event-sourcing';
import type { Resolve } from '@ordermill/service-kit';
import { FollowApproval } from '../../application/follow-approval.js';
import { Approvers } from '../../domain/rules.js';

/** The types of the answers of these services. The codec refuses an answer that comes from another source. */
export const approvalCatalog = (approvers: readonly string[]): Catalog => {
  const definitions = approvers.flatMap((approver) => Object.values(approvalEventsOf(approver)));
  return Object.fromEntries(definitions.map((definition) => [definition.type, definition]));
};

/**
 * Handles the answers of the approving services.
 *
 * An answer becomes a dead letter if its subject is not the id of an order, if its `reason` is not text, or if its source is not
 * `/NAME`. The `reason` becomes the `detail` of `order.cancelled`, and erasure replaces it in every stored event.
 */
export const approvalSubscriptions = (get: Resolve): Handlers => {
  const approval = get(FollowApproval);
  const handlers: Record<string, Handlers[string]> = {};
  for (const approver of get(Approvers).names) {
    const { approved, rejected } = approvalEventsOf(approver);
    handlers[approved.type] = (event: CloudEvent) => approval.approved(event, approver);
    handlers[rejected.type] = (event: CloudEvent<{ readonly reason: string | null }>) =>
      approval.rejected(event, approver, event.data.reason);
  }
  return handlers;
};
