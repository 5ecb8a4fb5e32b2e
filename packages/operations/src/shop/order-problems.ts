import type { ServiceDatabase } from '@ordermill/console/internal';
import { orderNumberOf, type SystemProblem } from '@ordermill/contracts/library';
import { listUnapprovedOrders } from '@ordermill/order-core/operations';

/** The portal's page Today uses the same limit. */
const maxWaitMinutes = 10;

/** When an approving service is down, every order waits. A long list would hide the problem of that service. */
const maxShown = 10;

/** The orders that have waited too long for an approval, the oldest first. */
export const orderProblems = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const { oldest, total } = await listUnapprovedOrders(database, { minutes: maxWaitMinutes, limit: maxShown });
  const common = { service: database.service, severity: 'error' } as const;
  const problems: SystemProblem[] = oldest.map(({ id, approvers }) => ({
    ...common,
    code: 'approval_overdue',
    orderId: id,
    message: `Order #${orderNumberOf(id)} has waited more than ${maxWaitMinutes} minutes for the approval of ${approvers.join(' and ')}. Check for a stopped service or a dead letter, or skip the approval or cancel on the page of the order.`,
  }));
  if (total > oldest.length) {
    const message = `Further orders that have waited more than ${maxWaitMinutes} minutes for an approval: ${total - oldest.length}.`;
    problems.push({ ...common, code: 'more_approvals', message });
  }
  return problems;
};
