import { setTimeout as sleep } from 'node:timers/promises';
import { pauseBefore, Signal } from '../core/background.js';
import type { Written } from './log.js';

const idlePauseMs = { first: 50, longest: 500 };
const commitPauseMs = { first: 1, longest: idlePauseMs.first };
/** While a commit is expected, the pause doubles with every second read: 1, 1, 2, 2, 4, 5, 8 ms, and so on. */
const readsPerDoubling = 2;
const maxReadsForCommit = 12;
const maxEmptyReadsAfterRestart = 4;
const longestGapMs = 50;

/**
 * Tells a reader when to read the log again. Wake-ups of other processes can be lost, so it also polls. Without events, the pause
 * doubles from 50 ms to 500 ms. It starts at 1 ms when a transaction of this process is about to commit.
 */
export class LogSignal extends Signal {
  /** Events that open transactions of this process have written, and that were not read yet. */
  private expected = 0;
  private emptyReads = 0;

  /** Call it when a transaction has written, committed or not. */
  notifyOf({ events, isOpen = false }: Written): void {
    if (events.length === 0) return;
    if (isOpen) {
      this.restartBackoff();
      this.expected += events.length;
    }
    this.notify();
  }

  /**
   * Resolves when it is time to read again. If the last read `found` entries, it first pauses for about 2 ms per entry, and at
   * most 50 ms. A notification does not end that pause, so under load many entries are read at a time.
   */
  async waitForMore(found: number): Promise<void> {
    if (found > 0) {
      this.expected = Math.max(0, this.expected - found);
      this.restartBackoff();
      await sleep(Math.min(2 * found - 1, longestGapMs));
    }
    // The expected events have not come, so their transaction has rolled back or is slow.
    if (this.expected > 0 && this.emptyReads >= maxReadsForCommit) {
      this.expected = 0;
      this.emptyReads = 0;
    }
    const attempt = this.emptyReads;
    this.emptyReads += 1;
    await this.wait(
      this.expected > 0 ? pauseBefore(attempt / readsPerDoubling, 1, commitPauseMs) : pauseBefore(attempt, 1, idlePauseMs),
    );
  }

  /** While earlier events are still expected, the pause only drops back to 4 ms, so that many long transactions cannot keep it at 1 ms. */
  private restartBackoff(): void {
    this.emptyReads = this.expected === 0 ? 0 : Math.min(this.emptyReads, maxEmptyReadsAfterRestart);
  }
}
