import type { HistoryEntry } from '@ordermill/contracts';
import { longestHistory } from '@ordermill/contracts/internal';
import { type CloudEvent, firstEvents, type PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import type { ApprovalAnswers, ReceivedEvent } from '../../application/ports/history.js';

export const approvalsCategory = 'approvals';

/**
 * The answers about an order have a stream of their own, which is read without a catalog. So a history stays readable after its service has
 * been removed from `ORDER_APPROVALS`.
 */
export class PostgresApprovalAnswers implements ApprovalAnswers {
  constructor(private readonly unitOfWork: PostgresUnitOfWork) {}

  record(event: CloudEvent): Promise<void> {
    const stream = `${approvalsCategory}-${event.subject}`;
    return this.unitOfWork.run(async (transaction) => this.unitOfWork.record(transaction, stream, event));
  }

  async wasOvertaken({ subject, source, sequence }: ReceivedEvent): Promise<boolean> {
    const others = (await this.read(subject)).filter((answer) => answer.source === source);
    return others.length > 0 && others.every(({ version }) => version > Number(sequence));
  }

  async read(orderId: string): Promise<readonly HistoryEntry[]> {
    const rows = await this.unitOfWork.database.query<Omit<HistoryEntry, 'time'> & { readonly time: Date }>({
      name: 'read-approval-answers',
      text: `select id, type, metadata ->> 'source' as source, time,
               least((metadata ->> 'sequence')::numeric, ${Number.MAX_SAFE_INTEGER})::float8 as version,
               metadata ->> 'actor' as actor, metadata ->> 'causationid' as "causationId", data, omitted as "dataOmitted"
             from ${firstEvents('select * from eventing.event_log where stream = $1', String(longestHistory))}`,
      values: [`${approvalsCategory}-${orderId}`],
    });
    return rows.map(({ dataOmitted, ...row }) => ({ ...row, time: row.time.toISOString(), ...(dataOmitted && { dataOmitted }) }));
  }
}
