import type { Page, ReplayBody, ReplayListQuery } from '@ordermill/contracts';
import { type Clock, DomainError, type IdGenerator } from '@ordermill/kernel';
import { rangeOf, type Replay } from '../domain/replay.js';
import type { EventArchive } from './ports/event-archive.js';
import type { Replays } from './ports/replays.js';

/** Starts, shows and stops replays. `RunReplay` sends their events in the background. */
export class ManageReplays {
  constructor(
    private readonly archive: EventArchive,
    private readonly replays: Replays,
    private readonly ids: IdGenerator,
    private readonly clock: Clock,
  ) {}

  async start(request: ReplayBody, userId: string): Promise<Replay> {
    const range = rangeOf(request, await this.archive.head());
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
    await this.replays.add(replay);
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
}

const expectReplay = (replay: Replay | undefined): Replay => {
  if (!replay) throw new DomainError('not-found', 'replay_not_found', 'There is no replay with this id.');
  return replay;
};
