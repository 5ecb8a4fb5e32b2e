import { mkdir, mkdtemp, readlink, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { preparePackage } from '../../src/embedded-postgres/package.js';

describe("PostgreSQL's package, installed without its script", () => {
  let folder: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'ordermill-package-'));
    for (const name of ['bin', 'lib']) await mkdir(join(folder, 'native', name), { recursive: true });
    for (const file of ['bin/initdb', 'bin/postgres', 'lib/libpq.so.5.18']) await writeFile(join(folder, 'native', file), '');
    const links = [{ source: 'native/lib/libpq.so.5.18', target: 'native/lib/libpq.so.5' }];
    await writeFile(join(folder, 'native/pg-symlinks.json'), JSON.stringify(links));
  });
  afterEach(() => rm(folder, { recursive: true }));

  it('gets relative links to its libraries and executable programs, also if two shops start at once', async () => {
    await Promise.all([preparePackage(folder), preparePackage(folder)]);
    expect(await readlink(join(folder, 'native/lib/libpq.so.5'))).to.equal('libpq.so.5.18');
    expect((await stat(join(folder, 'native/bin/initdb'))).mode & 0o111).to.equal(0o111);
  });
});
