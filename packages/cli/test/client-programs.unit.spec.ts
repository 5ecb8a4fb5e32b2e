import { mkdir, rm, writeFile } from 'node:fs/promises';
import { delimiter, join, relative } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { temporaryDirectory } from '@ordermill/testbed';
import { expect } from 'chai';
import { findClient } from '../src/client-programs.js';

describe('findClient', () => {
  /** No machine has a real client of this version. */
  const serverVersion = 77;
  let directory: string;

  /** Searches a PATH that has these versions in this order. */
  const findAmong = async (...versions: number[]) => {
    const PATH = versions.map((version) => join(directory, String(version))).join(delimiter) || directory;
    const stderr = new PassThrough();
    const found = await findClient('pg_dump', serverVersion, { env: { PATH }, stderr }).then(
      (path) => relative(directory, path),
      String,
    );
    return { found, warnings: await text(stderr.end()) };
  };

  before(async () => {
    directory = await temporaryDirectory('ordermill-clients-');
    for (const version of ['76', '77', '78']) {
      await mkdir(join(directory, version));
      await writeFile(join(directory, version, 'pg_dump'), `#!/bin/sh\necho "pg_dump (PostgreSQL) ${version}.1"`, {
        mode: 0o755,
      });
    }
  });
  after(() => rm(directory, { recursive: true }));

  it("prefers the server's version to those that come earlier on the PATH", async () => {
    expect(await findAmong(78, 76, 77)).to.deep.equal({ found: '77/pg_dump', warnings: '' });
  });

  it('accepts a newer version, but warns', async () => {
    const { found, warnings } = await findAmong(76, 78);
    expect(found).to.equal('78/pg_dump');
    expect(warnings).to.match(/pg_dump 78 is newer .* may be unable to restore .* PostgreSQL 77/);
  });

  it('says which client to install', async () => {
    expect((await findAmong()).found).to.match(/pg_dump is missing.* PostgreSQL 77/);
    expect((await findAmong(76)).found).to.match(/pg_dump 76 is older than the server.* PostgreSQL 77/);
  });
});
