import type { ArchivedEvent } from '@ordermill/contracts/internal';
import { Arrivals } from '@ordermill/testbed/eventing';
import type { ClaimedReplay } from '../../src/application/ports/replays.js';
import { RunReplay } from '../../src/application/run-replay.js';
import type { Replay } from '../../src/domain/replay.js';
import { anEvent } from './archives.js';

export const aReplay = (changes: Partial<Replay> = {}): Replay => ({
  id: '01a1fcaa-8b52-7417-a60b-000000000001',
  service: 'voucher',
  types: ['order.confirmed'],
  subject: null,
  from: 0,
  to: 1_000,
  status: 'waiting',
  sent: 0,
  total: 1_000,
  error: null,
  actor: 'admin',
  createdAt: '2026-11-21T10:00:00.000Z',
  finishedAt: null,
  ...changes,
});

export const claimedReplay = (changes: Partial<ClaimedReplay> = {}): ClaimedReplay => ({
  replay: aReplay(),
  claim: 'claim',
  position: 0,
  isResumed: false,
  isForced: false,
  ...changes,
});

interface Sent {
  readonly service: string;
  readonly position: number;
  readonly again: boolean;
}

interface Fakes {
  /** Results of `capacity`. The last one repeats. */
  readonly capacities?: readonly number[];
  /** Resolves when the queue has stored the event at a position. Default: at once. */
  readonly confirmed?: (position: number) => Promise<void>;
  /** Whether the replay is still claimed after this many calls of `advance`. */
  readonly isClaimed?: (progress: number) => boolean;
}

/** RunReplay on an archive with 1,000 events at the positions 1 to 1000. Records what it does. */
export const replayingThousand = ({
  capacities = [300],
  confirmed = () => Promise.resolve(),
  isClaimed = () => true,
}: Fakes = {}) => {
  const archive = Array.from({ length: 1_000 }, (_, index): ArchivedEvent => ({ ...anEvent(`e${index}`), position: index + 1 }));
  const sent = new Arrivals<Sent>();
  const progress: { readonly position: number; readonly sent: number }[] = [];
  const ends: string[] = [];
  let asked = 0;
  const run = new RunReplay(
    { next: (_range, after, limit) => Promise.resolve(archive.slice(after, after + limit)) },
    {
      advance: (_claimed, position, count) => {
        progress.push({ position, sent: count });
        return Promise.resolve(isClaimed(progress.length));
      },
      finish: (_claimed, at) => Promise.resolve(void ends.push(`finished ${at.toISOString()}`)),
      release: () => Promise.resolve(void ends.push('released')),
    },
    {
      capacity: () => Promise.resolve(capacities[Math.min(asked++, capacities.length - 1)] ?? 0),
      send: (service, { position }, again) => {
        sent.add({ service, position, again });
        return confirmed(position);
      },
    },
    { now: () => new Date('2026-11-21T10:00:05.000Z') },
  );
  return { run, sent, progress, ends };
};
