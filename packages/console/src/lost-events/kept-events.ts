import type { ServiceDatabase } from '../database/service-database.js';
import { type Entry, isLost } from './missing-events.js';
import { mayWriteAccounts } from './missing-events-store.js';
import type { Subscription } from './subscription.js';

/**
 * Keeps retention from deleting lost events before an operator has resent them. Their positions are stored in the publisher's database, in
 * a row `PUBLISHER keeps for CONSUMER` of eventing.consumer_accounts. If no console writes the row again, it expires with the inbox's retention.
 */
export class KeptEvents {
  /** The positions that each row had when it was last written. */
  private readonly written = new Map<string, string>();

  async keep(publisher: ServiceDatabase, { consumer, inboxMs }: Subscription, entries: readonly Entry[]): Promise<void> {
    const name = `${publisher.service} keeps for ${consumer}`;
    const lost = entries.filter((entry) => entry.publisher === publisher.service && isLost(entry));
    const positions = JSON.stringify(lost.map(({ position }) => position));
    if (this.written.get(name) === positions) return;
    if (!(await mayWriteAccounts(publisher))) return;
    await publisher.query({
      text: `insert into eventing.consumer_accounts (consumer, revision, account)
               select $1, gen_random_uuid(),
                 json_build_object('positions', $2::text::json, 'until', now() + least($3::float8, 1e12) * interval '1 ms')
               where $2::text <> '[]' or exists (select from eventing.consumer_accounts where consumer = $1)
               on conflict (consumer) do update set revision = excluded.revision, account = excluded.account`,
      values: [name, positions, inboxMs],
    });
    this.written.set(name, positions);
  }
}
