import { approvalEventsOf, type HistoryEntry, longestHistory } from '@ordermill/contracts';
import type { Catalog, CloudEvent, Handlers, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import type { Resolve } from '@ordermill/service-kit';
import { AdvanceOrder } from '../../application/advance-order.js';
import { Approvers } from '../../domain/rules.js';

/** The types of the answers of these services. The codec refuses an answer that comes from another source. */
export const approvalCatalog = (approvers: readonly string[]): Catalog => {
  const definitions = approvers.flatMap((approver) => Object.values(approvalEventsOf(approver)));
  return Object.fromEntries(definitions.map((definition) => [definition.type, definition]));
};

/** Handles the answers of the approving services, and records each for the history of the order. */
export const approvalSubscriptions = (get: Resolve): Handlers => {
  const advanceOrder = get(AdvanceOrder);
  const answers = get(PostgresApprovalAnswers);
  const handlers: Record<string, Handlers[string]> = {};
  for (const approver of get(Approvers).names) {
    const { approved, rejected } = approvalEventsOf(approver);
    handlers[approved.type] = async (event: CloudEvent) => {
      await answers.record(event);
      await advanceOrder.approve(event.subject, approver);
    };
    handlers[rejected.type] = async (event: CloudEvent<{ readonly reason: string | null }>) => {
      await answers.record(event);
      const { status } = await advanceOrder.reject(event.subject, approver, event.data.reason);
      // Two replicas can handle a service's answers in the wrong order. An approval commits with its record, so the record is there now.
      if (status !== 'cancelled' && (await answers.wasOvertaken(event)))
        await advanceOrder.reject(event.subject, approver, event.data.reason, { wasOvertaken: true });
    };
  }
  return handlers;
};

export const approvalsCategory = 'approvals';

/**
 * The answers about an order have a stream of their own, which is read without a catalog. So a history stays readable after its service has
 * been removed from `ORDER_APPROVALS`, and for instances of earlier releases.
 */
export class PostgresApprovalAnswers {
  constructor(private readonly unitOfWork: PostgresUnitOfWork) {}

  /** Stores the answer in the transaction of its message. */
  record(event: CloudEvent): Promise<void> {
    const stream = `${approvalsCategory}-${event.subject}`;
    return this.unitOfWork.run(async (transaction) => this.unitOfWork.record(transaction, stream, event));
  }

  /** Whether the service has other answers about this order, and published all of them after this one. */
  async wasOvertaken({ subject, source, sequence }: CloudEvent): Promise<boolean> {
    const others = (await this.read(subject)).filter((answer) => answer.source === source);
    return others.length > 0 && others.every(({ version }) => version > Number(sequence));
  }

  async read(orderId: string): Promise<readonly HistoryEntry[]> {
    const rows = await this.unitOfWork.database.query<Omit<HistoryEntry, 'time'> & { readonly time: Date }>({
      name: 'read-approval-answers',
      // `offset 0` makes PostgreSQL look up the stream, whatever its statistics say.
      text: `select id, type, metadata ->> 'source' as source, time,
               least((metadata ->> 'sequence')::numeric, ${Number.MAX_SAFE_INTEGER})::float8 as version,
               metadata ->> 'actor' as actor, metadata ->> 'causationid' as "causationId", data
             from (select * from eventing.event_log where stream = $1 offset 0) answer
             order by position limit ${longestHistory}`,
      values: [`${approvalsCategory}-${orderId}`],
    });
    return rows.map((row) => ({ ...row, time: row.time.toISOString() }));
  }
}
