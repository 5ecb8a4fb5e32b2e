import { shortNameOf } from '../../core/consumer-names.js';

/** The step of a row that only has early events. */
export const notStarted = 'not started';

export const isEnd = (step: string): boolean => step === 'done' || step === 'failed';

/** The types of a saga's own timers. The timer that offers an early event has the type of that event. */
export const timerTypes = { deadline: 'saga.deadline', fail: 'saga.fail' } as const;

/** The keys of a saga's timers begin like this. `consumer` is `SERVICE.NAME`. The subject follows, or the id of an early event. */
export const keyPrefixOf = (consumer: string, purpose: 'deadline' | 'fail' | 'offer'): string =>
  `saga:${shortNameOf(consumer)}:${purpose}:`;
