/**
 * Each attempt of a timer raises the timers' lead by its cost, and each attempt of an event lowers it. So one event makes up for two timers, or
 * for one retry of a timer.
 */
const costs = { timer: 1, timerRetry: 2, event: 2 };

/**
 * Decides whether timers or events go next while both are waiting. Timers go first, but they get at most two of every three attempts, and their
 * retries only one of two. So timers that keep failing cannot starve events. The runs of schedules count as timers.
 */
export class TimerPriority {
  /** How far the timers are ahead of the events, in `costs`. It is negative when they are behind. */
  private lead = 0;
  private readonly maxLead: number;
  private readonly inFlight = { timers: 0, events: 0 };

  /**
   * `maxAttemptsAtOnce` is how many attempts can start before a slot is assigned again. It limits the lead, so neither kind saves
   * up turns.
   */
  constructor(maxAttemptsAtOnce: number) {
    this.maxLead = costs.event * (maxAttemptsAtOnce + 1);
  }

  /** An event goes next once the timers are ahead by a whole event. */
  get favoursTimers(): boolean {
    return this.lead < costs.event;
  }

  /** Resets the lead when one kind arrives, because attempts that were made while it was absent did not compete with it. */
  noteArrived(areTimers: boolean, count: number): void {
    const kind = areTimers ? 'timers' : 'events';
    if (this.inFlight[kind] === 0) this.lead = 0;
    this.inFlight[kind] += count;
  }

  noteSettled(isTimer: boolean): void {
    this.inFlight[isTimer ? 'timers' : 'events'] -= 1;
  }

  noteAttempt(isTimer: boolean, isRetry: boolean): void {
    if (isTimer) {
      const cost = isRetry ? costs.timerRetry : costs.timer;
      this.lead = Math.min(this.lead + cost, this.maxLead);
    } else {
      this.lead = Math.max(this.lead - costs.event, -this.maxLead);
    }
  }
}
