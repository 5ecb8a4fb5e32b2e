// The shop's services store times and ids in events, which are never changed. So a wrong answer of a team's adapter must fail before it is stored.
import { inspect, types } from 'node:util';
import { uuidRegex } from '@ordermill/contracts/internal';
import { Clock, IdGenerator, SystemClock } from '@ordermill/kernel';

/** The default `Clock`: the time of the system, plus how far tests have moved it with `advance`. */
export class MovableClock extends SystemClock {
  constructor(private readonly offsetMs: () => number) {
    super();
  }

  override now(): Date {
    return new Date(super.now().getTime() + this.offsetMs());
  }
}

/** Wraps a team's Clock or IdGenerator in a check of its answers. Returns any other instance as it is. */
export const guardKernelPort = (token: unknown, instance: unknown): unknown => {
  if (token === Clock) return guardClock(instance as Clock);
  if (token === IdGenerator) return guardIds(instance as IdGenerator);
  return instance;
};

const guardClock = (clock: Clock): Clock => ({
  now: () => {
    const time: unknown = clock.now();
    // Timestamps in events have a year of four digits.
    if (types.isDate(time) && time.getUTCFullYear() >= 1 && time.getUTCFullYear() <= 9999) return time;
    throw new TypeError(`Clock.now must return a valid Date in the years 1 to 9999, but returned ${inspect(time)}`);
  },
});

const guardIds = (ids: IdGenerator): IdGenerator => ({
  next: () => {
    const answer: unknown = ids.next();
    if (typeof answer !== 'string' || answer === '')
      throw new TypeError(`IdGenerator.next must return a UUID as a string, but returned ${inspect(answer)}`);
    // PostgreSQL and the API write a UUID in lower case, and would not find the events of an order under another spelling.
    return uuidRegex.test(answer.toLowerCase()) ? answer.toLowerCase() : answer;
  },
});
