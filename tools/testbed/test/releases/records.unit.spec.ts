import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect } from 'chai';
import { addFile, addRecord, changedRecords, recordsDirectory, releasesWith } from '../../src/releases/records.js';

describe('Records of releases', () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'ordermill-records-'));
    addRecord(directory, '1.0.0', { a: 'first', b: 'second', c: 'third' });
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it('are as they were released', () => {
    expect(releasesWith('dumps/shop.sql')).to.include.members([
      'c1d40ef',
      'f4d1485',
      '7b4b303',
      'dc502a1',
      '0.2.0',
      '0.3.0',
      '0.4.0',
      '0.5.0',
      '0.6.0',
      '0.7.0',
      '0.8.0',
      '0.9.0',
      '0.10.0',
      '0.11.0',
    ]);
    expect(changedRecords(recordsDirectory)).to.deep.equal([]);
  });

  it("are replaced by the next release's record, which keeps the dumps and needs them first", () => {
    expect(() => addRecord(directory, '1.1.0', { a: 'other' })).to.throw('Write the dumps of 1.0.0 first');
    addFile(directory, '1.0.0/dumps/shop.sql', 'data');
    addRecord(directory, '1.1.0', { a: 'other' });
    expect(readdirSync(join(directory, '1.0.0'))).to.deep.equal(['dumps']);
    expect(gunzipSync(readFileSync(join(directory, '1.0.0/dumps/shop.sql.gz'))).toString()).to.equal('data');
    expect(changedRecords(directory)).to.deep.equal([]);
  });

  it('stay when the page on upgrading is added beside them', () => {
    writeFileSync(join(directory, '1.0.0/upgrading.md'), '# Upgrading from 1.0.0');
    expect(changedRecords(directory)).to.deep.equal([]);
  });

  it('cannot be written again, even after their folder was deleted', () => {
    expect(() => addRecord(directory, '1.0.0', { a: 'other' })).to.throw('never changes');
    rmSync(join(directory, '1.0.0'), { recursive: true });
    expect(() => addRecord(directory, '1.0.0', { a: 'other' })).to.throw('never changes');
  });

  it('show a changed, a removed and an added file', () => {
    for (const name of ['a.gz', 'd']) writeFileSync(join(directory, '1.0.0', name), gzipSync('other'));
    addFile(directory, '1.0.0/dumps/shop.sql', 'data');
    for (const name of ['b.gz', 'dumps/shop.sql.gz']) rmSync(join(directory, '1.0.0', name));
    expect(changedRecords(directory)).to.have.members(['1.0.0/a.gz', '1.0.0/b.gz', '1.0.0/d', '1.0.0/dumps/shop.sql.gz']);
  });
});
