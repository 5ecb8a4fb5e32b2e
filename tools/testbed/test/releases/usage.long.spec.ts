// TypeORM defines global helpers. Loaded within a test, they would count as its leak.
import '@ordermill/eventing/event-sourcing';
import { expect } from 'chai';
import { lastRelease, readRecord, repository } from '../../src/releases/records.js';
import { usageOf } from '../../src/releases/usage.js';

describe('This version', () => {
  it(`has the commands, flags and settings of ${lastRelease}`, async () => {
    const usage = await usageOf(repository);
    const released = readRecord(lastRelease, 'usage.txt').trim().split('\n');
    expect(released.filter((line) => !usage.includes(line))).to.deep.equal([
      // It had no effect.
      'command ordermill topology apply --watch-seconds VALUE',
    ]);
  });
});
