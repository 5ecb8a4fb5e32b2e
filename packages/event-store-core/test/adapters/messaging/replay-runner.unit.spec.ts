import { Arrivals } from '@ordermill/testbed/eventing';
import { withFakeTime } from '@ordermill/testbed/unit';
import { expect } from 'chai';
import { ReplayRunner } from '../../../src/adapters/messaging/replay-runner.js';
import type { ClaimedReplay } from '../../../src/application/ports/replays.js';
import { claimedReplay } from '../../support/replays.js';

describe('The replay runner', () => {
  const failure = new Error('there is no queue');
  const runnerOf = (execute: (claimed: ClaimedReplay, signal: AbortSignal) => Promise<void>) => {
    const claims = new Arrivals<readonly string[]>();
    const released = new Arrivals<string | undefined>();
    const replays = {
      claim: (except: readonly string[]) => {
        claims.add(except);
        return Promise.resolve(claims.all.length === 1 ? [claimedReplay()] : []);
      },
      release: (_claimed: ClaimedReplay, error?: string) => Promise.resolve(released.add(error)),
    };
    return { runner: new ReplayRunner(replays, { execute }), claims, released };
  };

  it('reports the error of a replay, and releases the replay', () =>
    withFakeTime(async () => {
      const errors: unknown[] = [];
      const { runner, claims, released } = runnerOf(() => Promise.reject(failure));
      runner.start((error) => errors.push(error));
      expect(await released.count(1)).to.deep.equal([failure.message]);
      await claims.count(2);
      await runner.drain();
      expect([errors, claims.all[1]]).to.deep.equal([[failure], []]);
    }));

  it('does not claim a running replay again, and waits for it when it is drained', () =>
    withFakeTime(async () => {
      const over: string[] = [];
      const { runner, claims } = runnerOf(
        (_claimed, signal) =>
          new Promise((resolve) => {
            signal.addEventListener('abort', () => setImmediate(() => resolve(void over.push('replay'))));
          }),
      );
      runner.start(() => undefined);
      await claims.count(2);
      await runner.drain();
      expect([claims.all[1], over]).to.deep.equal([[claimedReplay().replay.id], ['replay']]);
    }));
});
