// TypeORM defines global helpers. Loaded within a test, they would count as its leak.
import '@ordermill/eventing/event-sourcing';
import { expect } from 'chai';
import { readRecord, releasesWith, repository } from '../../src/releases/records.js';
import { usageOf } from '../../src/releases/usage.js';

describe('This version', () => {
  let usage: readonly string[];
  before(async () => {
    usage = await usageOf(repository);
  });

  const lostSince = (release: string): readonly string[] =>
    readRecord(release, 'usage.txt')
      .trim()
      .split('\n')
      .filter((line) => !usage.includes(line));

  for (const release of releasesWith('usage.txt').filter((name) => name !== 'c1d40ef')) {
    it(`has the commands, flags and settings of ${release}`, () => {
      expect(lostSince(release)).to.deep.equal([]);
    });
  }

  it('has the commands, flags and settings of c1d40ef', () => {
    expect(lostSince('c1d40ef')).to.have.members([
      // The flag now lists the values that the API accepted.
      ...['discard', 'list', 'redrive'].map((command) => `command ordermill dead-letters ${command} --reason VALUE`),
      // The standalone has them, but no longer exports its settings.
      ...['AMQP_URL', 'DATABASE_URL', 'DATA_DIR'].map((name) => `setting ${name} is optional`),
      'setting DATA_DIR defaults to .data',
      'setting LOG_LEVEL defaults to warn',
      // It depends on NODE_ENV.
      'setting PAYMENT_POLICY defaults to description',
    ]);
  });
});
