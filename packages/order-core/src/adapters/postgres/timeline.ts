import { catalog, type HistoryEntry } from '@ordermill/contracts';
import { longestHistory, toHistoryEntry } from '@ordermill/contracts/internal';
import { type CloudEvent, type PostgresUnitOfWork, readEvents } from '@ordermill/eventing/event-sourcing';
import { Timeline } from '../../application/ports/history.js';
import { recordedCategories, recordedStreamOf } from './recorded-streams.js';
import { PostgresApprovalAnswers } from './approval-answers.js';

/** The history of an order: its own stream, and streams of the events that other services published about it. */
export class PostgresTimeline extends Timeline {
  constructor(private readonly unitOfWork: PostgresUnitOfWork) {
    super();
  }

  /** Stores the event in the transaction of its message. The order may not exist yet. */
  record(event: CloudEvent): Promise<void> {
    return this.unitOfWork.run(async (transaction) => this.unitOfWork.record(transaction, recordedStreamOf(event), event));
  }

  override async read(orderId: string): Promise<readonly HistoryEntry[]> {
    const streams = ['order', ...recordedCategories].map((category) => `${category}-${orderId}`);
    const events = await readEvents(this.unitOfWork.database, catalog, streams, longestHistory, { omitLargeData: true });
    // Read after the events, so that the history never shows the effect of an answer without the answer.
    const answers = await new PostgresApprovalAnswers(this.unitOfWork).read(orderId);
    return [...events.map(toHistoryEntry), ...answers];
  }
}
