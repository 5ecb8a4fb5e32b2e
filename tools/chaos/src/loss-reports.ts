import { setTimeout as sleep } from 'node:timers/promises';
import { LossChecker, listLostEvents, ServiceDatabase } from '@ordermill/console/internal';
import { serviceNames } from '@ordermill/contracts/internal';
import { databaseUrlOf } from './stored-state.js';
import type { ChaosSystem } from './system.js';

const pollMs = 5_000;
const promisedMs = 300_000;

/** Follows what the operations service reports as lost while orders are being placed, as an operator would. It starts no check of its own. */
export class LossReports {
  /** When each loss was first listed, by `SERVICE EVENT-ID`. */
  private readonly listedAt = new Map<string, number>();
  private endedAt = Infinity;

  constructor(private readonly system: ChaosSystem) {}

  async followUntil(signal: AbortSignal): Promise<void> {
    const databases = serviceNames.map(
      (service) => new ServiceDatabase(service, databaseUrlOf(this.system.databaseUrl, service)),
    );
    const checker = new LossChecker({ databases, broker: undefined, namespace: 'ordermill' });
    while (await sleep(pollMs, true, { signal }).catch(() => false)) {
      // A fault can take the database away, and the next poll then sees the same losses.
      const list = await listLostEvents(checker, { limit: Infinity }).catch(() => undefined);
      for (const { consumer, eventId } of list?.data ?? []) {
        const key = `${consumer} ${eventId}`;
        if (!this.listedAt.has(key)) this.listedAt.set(key, Date.now());
      }
    }
    this.endedAt = Date.now();
    await Promise.all(databases.map((database) => database.close()));
  }

  /** The events that were listed although the stray consumer did not take them. */
  listFalseAlarms(): readonly string[] {
    return [...this.listedAt.keys()].filter((key) => !this.system.strayConsumer.taken.has(key));
  }

  /** How long it took to list each of these losses. Those that the end of the load cut short, before the promised time, are left out. */
  measureDelays(lost: readonly string[]): { readonly listedMs: readonly number[]; readonly late: readonly string[] } {
    const listedMs: number[] = [];
    const late: string[] = [];
    for (const key of lost) {
      const listedAt = this.listedAt.get(key);
      const waitedMs = (listedAt ?? this.endedAt) - (this.system.strayConsumer.taken.get(key) ?? 0);
      if (listedAt !== undefined) listedMs.push(waitedMs);
      if (waitedMs > promisedMs) late.push(key);
    }
    return { listedMs, late };
  }
}
