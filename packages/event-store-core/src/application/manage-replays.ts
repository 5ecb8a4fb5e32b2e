import type { Page, ReplayBody, ReplayListQuery } from '@ordermill/contracts';
import { type Clock, DomainError, type IdGenerator, invalidField } from '@ordermill/kernel';
import { rangeOf, type Replay, type ReplayRange } from '../domain/replay.js';
import type { EventArchive } from './ports/event-archive.js';
import type { Replays } from './ports/replays.js';

/** How long services remember the events that they have handled. */
export abstract class InboxRetention {
  abstract readonly days: number;
}

const dayMs = 86_400_000;
/** Retention continues while a replay runs, so an event that is about to be forgotten counts as forgotten. */
const safeShareOfRetention = 0.99;

/** Starts, shows and stops replays. `RunReplay` sends their events in the background. */
export class ManageReplays {
  constructor(
    private readonly archive: EventArchive,
    private readonly replays: Replays,
    private readonly ids: IdGenerator,
    private readonly clock: Clock,
    private readonly retention: InboxRetention,
  ) {}

  async start(request: ReplayBody, userId: string): Promise<Replay> {
    const range = rangeOf(request, await this.archive.head());
    const { force = false } = request;
    if (!force) await this.expectRemembered(range);
    const replay: Replay = {
      ...range,
      id: this.ids.next(),
      status: 'waiting',
      sent: 0,
      total: await this.archive.count(range),
      error: null,
      actor: userId,
      createdAt: this.clock.now().toISOString(),
      finishedAt: null,
    };
    await this.replays.add(replay, force);
    return replay;
  }

  async find(id: string): Promise<Replay> {
    return expectReplay(await this.replays.find(id));
  }

  list(query: ReplayListQuery): Promise<Page<Replay>> {
    return this.replays.list(query);
  }

  /** The service still handles events that were already sent. Does nothing to a replay that has ended. */
  async cancel(id: string): Promise<Replay> {
    return expectReplay(await this.replays.cancel(id, this.clock.now()));
  }

  /** A service would handle a forgotten event again, under today's rules. Throws `invalid_request`. */
  private async expectRemembered(range: ReplayRange): Promise<void> {
    const { days } = this.retention;
    const rememberedSince = new Date(this.clock.now().getTime() - days * dayMs * safeShareOfRetention);
    const last = await this.archive.findLastBefore(range, rememberedSince);
    if (last === undefined) return;
    throw invalidField(
      'from',
      `must be after the position ${last}: the inbox of ${range.service} forgets events after ${days} days, so older ones could take effect twice. ` +
        'If duplicates do no harm, use force',
    );
  }
}

const expectReplay = (replay: Replay | undefined): Replay => {
  if (!replay) throw new DomainError('not-found', 'replay_not_found', 'There is no replay with this id.');
  return replay;
};
