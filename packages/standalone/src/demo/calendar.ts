import { archiveService, serviceNames } from '@ordermill/contracts/internal';
import { dayMs } from '@ordermill/service-kit';
import { withClient } from '../temporary-databases.js';

const backdateInbox = `update eventing.inbox set handled_at = event_time where event_time < handled_at - interval '1 hour'`;
const backdateArchive = `update archive set archived_at = time where time < archived_at - interval '1 hour'`;
const backdateExpiries = `update eventing.timers set due = expires_at from vouchers where key = 'expiry-' || order_id`;

/** Sets the clocks of the services back, so that the sample orders are spread over past days. */
export class DemoCalendar {
  daysAgo = 0;

  readonly offsetMs = (): number => -this.daysAgo * dayMs;

  /**
   * PostgreSQL's own clock records when an event was handled, so the console would report that the samples waited for weeks. This moves those
   * records to the time of their events. Timers follow that clock too, so the sample vouchers would expire weeks after their dates.
   */
  async backdateHandling(serverUrl: string): Promise<void> {
    for (const service of serviceNames) {
      const url = new URL(serverUrl);
      url.pathname = `/ordermill_${service}`;
      await withClient(url.href, async (database) => {
        await database.query(service === archiveService ? backdateArchive : backdateInbox);
        if (service === 'voucher') await database.query(backdateExpiries);
      });
    }
  }
}
