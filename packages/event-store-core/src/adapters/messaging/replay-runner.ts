import { setTimeout as sleep } from 'node:timers/promises';
import { isError } from '@ordermill/kernel';
import type { Background } from '@ordermill/service-kit';
import type { ClaimedReplay, Replays } from '../../application/ports/replays.js';
import type { RunReplay } from '../../application/run-replay.js';

const pollMs = 1_000;

/** Claims waiting and interrupted replays, and runs them in parallel. */
export class ReplayRunner implements Background {
  private readonly stopping = new AbortController();
  private readonly replaying = new Map<string, Promise<void>>();
  private running: Promise<void> | undefined;

  constructor(
    private readonly replays: Pick<Replays, 'claim' | 'release'>,
    private readonly runReplay: Pick<RunReplay, 'execute'>,
  ) {}

  start(onError: (error: unknown) => void): void {
    this.running ??= this.run(onError);
  }

  async drain(): Promise<void> {
    this.stopping.abort();
    await this.running;
    await Promise.all(this.replaying.values());
  }

  private async run(onError: (error: unknown) => void): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      try {
        for (const claimed of await this.replays.claim([...this.replaying.keys()])) this.replay(claimed, onError);
      } catch (error) {
        onError(error);
      }
      await sleep(pollMs, undefined, { signal }).catch(() => undefined);
    }
  }

  private replay(claimed: ClaimedReplay, onError: (error: unknown) => void): void {
    const { id } = claimed.replay;
    const task = this.runReplay
      .execute(claimed, this.stopping.signal)
      .catch(async (error: unknown) => {
        onError(error);
        await this.replays.release(claimed, isError(error) ? error.message : String(error));
      })
      .catch(onError)
      .finally(() => this.replaying.delete(id));
    this.replaying.set(id, task);
  }
}
