import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
// TypeORM defines global helpers. Loaded within a test, they would count as its leak.
import '@ordermill/eventing/event-sourcing';
import { expect } from 'chai';
import { archiveOf, entriesOf } from '../../src/releases/checkout.js';
import { exportBreaks } from '../../src/releases/exports.js';
import { recordsDirectory, releasesWith, repository, unpack, unpackRelease } from '../../src/releases/records.js';
import { usageOf } from '../../src/releases/usage.js';

describe('This version', () => {
  let usage: readonly string[];
  before(async () => {
    usage = await usageOf(repository);
  });

  const breaksSince = (release: string) => exportBreaks(entriesOf(unpackRelease(release)), entriesOf(repository));
  const lostSince = (release: string): readonly string[] =>
    readFileSync(join(recordsDirectory, release, 'usage.txt'), 'utf8')
      .trim()
      .split('\n')
      .filter((line) => !usage.includes(line));

  for (const release of releasesWith('usage.txt').filter((name) => name !== 'c1d40ef')) {
    it(`has the commands, flags and settings of ${release}`, () => {
      expect(lostSince(release)).to.deep.equal([]);
    });

    it(`exports the names of ${release}, with compatible types @long`, () => {
      expect(breaksSince(release)).to.deep.equal({ removed: [], changed: [] });
    });
  }

  it('can be loaded from the record that its release would write @long', () => {
    execFileSync(process.execPath, [join(unpack(archiveOf(repository)), 'packages/standalone/dist/src/index.js')]);
  });

  // 7b4b303 broke programs of c1d40ef, and no version can have the types of both.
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

  it('exports the names of c1d40ef, but those that docs/changes-from-the-first-release.md replaces @long', () => {
    const guide = readFileSync(join(repository, 'docs/changes-from-the-first-release.md'), 'utf8');
    const table = /These have no alias:\n\n(.+?)\n\n/s.exec(guide)?.[1] ?? '';
    const replaced = table.split('\n').flatMap((row) => {
      const [, entry = '', names = ''] = row.split('|');
      return [...names.matchAll(/`(\w+)`/g)].map(([, name]) => `@ordermill/${entry.trim()} ${name}`);
    });
    expect(breaksSince('c1d40ef').removed).to.have.members(replaced);
  });
});
