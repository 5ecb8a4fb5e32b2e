import type { HistoryEntry } from '@ordermill/contracts';
import { Timeline } from '../../application/ports/orders.js';

/** Nothing reads these columns of `orders`, but releases up to 0.4.0 have written personal data to them. */
export const formerPersonalColumns: readonly string[] = ['search_reference', 'search_email', 'search_name'];

/** Programs for releases up to 0.4.0 replace the history by binding `PostgresTimeline`, so the port follows that binding by default. */
export class ForwardedTimeline extends Timeline {
  constructor(private readonly timeline: Timeline) {
    super();
  }

  override read(orderId: string): Promise<readonly HistoryEntry[]> {
    return this.timeline.read(orderId);
  }
}
