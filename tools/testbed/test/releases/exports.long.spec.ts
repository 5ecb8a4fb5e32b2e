import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { archiveOf, entriesOf } from '../../src/releases/checkout.js';
import { type ExportBreaks, prepareComparison } from '../../src/releases/exports.js';
import { releasesWith, repository, unpack, unpackRelease } from '../../src/releases/records.js';

/** Changes to what no manual or example has shown. */
const undocumented = [
  /^@ordermill\/eventing upcast\(definition\)/,
  /^@ordermill\/eventing\/internal (PrecedenceOptions\.|.*\.batchBy: removed$)/,
  /^@ordermill\/event-store-core eventStoreModule\.\w+\(settings\)/,
];

describe('This version', () => {
  const releases = releasesWith('usage.txt');
  let breaksSince: (release: string) => ExportBreaks;

  before(() => {
    const entriesIn = (release: string) => entriesOf(unpackRelease(release));
    const compare = prepareComparison(entriesOf(repository), releases.map(entriesIn));
    breaksSince = (release) => compare(entriesIn(release));
  });

  it('can be loaded from the record that its release would write', () => {
    execFileSync(process.execPath, [join(unpack(archiveOf(repository)), 'packages/standalone/dist/src/index.js')]);
  });

  for (const release of releases.filter((name) => name !== 'c1d40ef'))
    it(`exports the names of ${release}, with compatible types`, () => {
      const { removed, changed } = breaksSince(release);
      const documented = changed.filter((change) => !undocumented.some((pattern) => pattern.test(change)));
      expect({ removed, changed: documented }).to.deep.equal({ removed: [], changed: [] });
    });

  // 7b4b303 broke programs of c1d40ef, and no version can have the types of both.
  it('exports the names of c1d40ef, but those that tools/releases/c1d40ef/upgrading.md replaces', () => {
    const guide = readFileSync(join(repository, 'tools/releases/c1d40ef/upgrading.md'), 'utf8');
    const table = /These have no alias:\n\n(.+?)\n\n/s.exec(guide)?.[1] ?? '';
    const replaced = table.split('\n').flatMap((row) => {
      const [, entry = '', names = ''] = row.split('|');
      return [...names.matchAll(/`(\w+)`/g)].map(([, name]) => `@ordermill/${entry.trim()} ${name}`);
    });
    expect(breaksSince('c1d40ef').removed).to.have.members(replaced);
  });
});
