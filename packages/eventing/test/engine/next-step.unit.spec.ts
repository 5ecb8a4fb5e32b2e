import { expect } from 'chai';
import { HandlerTimeout } from '../../src/engine/attempt.js';
import { type AttemptResult, chooseNextStep, type NextStep, type Situation } from '../../src/engine/next-step.js';
import { RetryAfter } from '../../src/engine/retry-after.js';
import { defaultRetryPolicy } from '../../src/engine/retry-policy.js';

const error = new HandlerTimeout('too slow');
const retryAfter = new RetryAfter(1_000);
const failed = { type: 'failed', error } as const;
const timedOut = { type: 'timed-out', error } as const;
const failDelivery = { type: 'fail-delivery', error } as const;
const retryNow = { type: 'retry-now' } as const;

const firstAttempt: Situation = {
  policy: defaultRetryPolicy,
  defersTimeouts: false,
  batchSize: 1,
  failedAttempts: 0,
  carriedAttempts: 0,
  isLate: false,
  isTurnUsed: false,
};

const cases: Record<string, readonly [AttemptResult, Partial<Situation>, NextStep]> = {
  'finishes a handled event, even after the deadline': [{ type: 'handled' }, { isLate: true }, { type: 'finish' }],
  'retries the second of three attempts at once': [failed, { failedAttempts: 1 }, retryNow],
  'fails the delivery with the third attempt': [failed, { failedAttempts: 2 }, failDelivery],
  'counts the attempts from before a postponement': [failed, { failedAttempts: 1, carriedAttempts: 1 }, failDelivery],
  'fails the delivery at once after a permanent error': [{ type: 'failed-permanently', error }, {}, failDelivery],
  'makes no further attempt after the deadline': [failed, { isLate: true }, failDelivery],
  'requeues an event whose group has a rate limit': [failed, { isTurnUsed: true }, { type: 'requeue', failedAttempts: 1 }],
  'does not requeue such an event after its last attempt': [failed, { isTurnUsed: true, carriedAttempts: 2 }, failDelivery],
  'retries a timeout like any failure': [timedOut, {}, retryNow],
  'defers a timeout where the consumer asks for it': [
    timedOut,
    { defersTimeouts: true },
    { ...failDelivery, deferredTimeout: error },
  ],
  'defers no other failure': [failed, { defersTimeouts: true }, retryNow],
  'defers no timeout if the policy has no delays': [
    timedOut,
    { defersTimeouts: true, policy: { ...defaultRetryPolicy, delays: [] } },
    retryNow,
  ],
  'halves a batch that fails': [failed, { batchSize: 5 }, { type: 'split', size: 3 }],
  'leaves the halves to later turns of a group with a rate limit': [
    failed,
    { batchSize: 5, isTurnUsed: true },
    { type: 'requeue-for-split', size: 3 },
  ],
  'also halves such a batch after a timeout': [
    timedOut,
    { batchSize: 5, isTurnUsed: true },
    { type: 'requeue-for-split', size: 3 },
  ],
  'halves a batch after a permanent error': [{ type: 'failed-permanently', error }, { batchSize: 4 }, { type: 'split', size: 2 }],
  'splits a batch that times out into single events': [
    timedOut,
    { batchSize: 5, defersTimeouts: true },
    { type: 'split', size: 1 },
  ],
  'splits a batch that meets a lock into single events': [
    { type: 'locked', error },
    { batchSize: 5 },
    { type: 'split', size: 1 },
  ],
  'retries a locked event later': [{ type: 'locked', error }, { failedAttempts: 2 }, { type: 'retry-after-lock', error }],
  'splits a batch that could not be recorded': [{ type: 'unrecorded', error }, { batchSize: 5 }, { type: 'split', size: 1 }],
  'keeps a batch whole during an outage': [{ type: 'outage', error }, { batchSize: 5 }, { type: 'wait-for-database', error }],
  'postpones a batch as a whole': [{ type: 'retry-after', retryAfter }, { batchSize: 5 }, { type: 'postpone', retryAfter }],
  'waits for the rate limit without counting an attempt': [
    { type: 'held-back', handlerCalls: 2 },
    { failedAttempts: 2 },
    { type: 'wait-for-permit', handlerCalls: 2 },
  ],
  'requeues what did not start with its earlier failures': [
    { type: 'not-started' },
    { failedAttempts: 2 },
    { type: 'requeue', failedAttempts: 2 },
  ],
};

describe('chooseNextStep', () => {
  for (const [title, [result, situation, step]] of Object.entries(cases))
    it(title, () => {
      expect(chooseNextStep(result, { ...firstAttempt, ...situation })).to.deep.equal(step);
    });
});
