/**
 * Decides whether timers or events go next while both are waiting. Timers go first, but they get at most two of every three handler calls, and
 * their retries only one of two. So timers that keep failing cannot starve events. The runs of schedules count as timers.
 */
export class Turns {
  /** Grows with the calls of timers, and shrinks with those of events. */
  private lead = 0;
  private readonly present = { timers: 0, events: 0 };

  /** `mostCalls` is how many calls can start before a slot is assigned again. The lead is capped accordingly. */
  constructor(private readonly mostCalls: number) {}

  get favourTimers(): boolean {
    return this.lead < 2;
  }

  /** Resets the lead when one kind arrives, because calls that were made while it was absent did not compete with it. */
  arrived(areTimers: boolean, count: number): void {
    const kind = areTimers ? 'timers' : 'events';
    if (this.present[kind] === 0) this.lead = 0;
    this.present[kind] += count;
  }

  settled(isTimer: boolean): void {
    this.present[isTimer ? 'timers' : 'events'] -= 1;
  }

  called(isTimer: boolean, isRetry: boolean): void {
    const most = 2 * this.mostCalls + 2;
    this.lead = Math.max(-most, Math.min(most, this.lead + (isTimer ? 1 + Number(isRetry) : -2)));
  }
}
