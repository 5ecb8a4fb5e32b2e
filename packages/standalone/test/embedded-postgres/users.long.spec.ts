import { skipBecause } from '@ordermill/testbed';
import { expect } from 'chai';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmod, chown, mkdir, readFile, stat, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { findPrograms, startEmbeddedPostgres } from '../../src/embedded-postgres.js';
import { inTemporaryDirectory, Owner, postmasterPid, query, rejection } from './support.js';

const ordinary = 65534;

const reaches = (uid: number, path: string) => spawnSync(path, ['--version'], { uid, gid: uid, cwd: '/' }).status === 0;

/** Only root can run programs as another user, and that user must be able to read them. */
async function skipUnlessUsersCanChange(this: Mocha.Context): Promise<void> {
  const { postgres } = await findPrograms();
  const canChange = process.geteuid?.() === 0 && reaches(ordinary, postgres) && reaches(ordinary, process.execPath);
  if (!canChange) skipBecause(this, 'The tests of other users need root, and a Node and PostgreSQL that every user may run.');
}

const ownerOf = async (dataDir: string) => (await stat(join(dataDir, 'postgres'))).uid;

/** A PATH without unshare, so that there are no user namespaces. */
const withoutNamespaces = async (directory: string) => {
  const path = join(directory, 'bin');
  await mkdir(path);
  for (const program of ['id', 'rm']) {
    await symlink(
      execFileSync('/bin/sh', ['-c', `command -v ${program}`])
        .toString()
        .trim(),
      join(path, program),
    );
  }
  return { env: { PATH: path } };
};

describe('Embedded PostgreSQL started by root', () => {
  before(skipUnlessUsersCanChange);

  it('runs as another user in a directory that all users can enter', () =>
    inTemporaryDirectory(async (directory) => {
      await chmod(directory, 0o755);
      const { stop } = await startEmbeddedPostgres({ dataDir: directory });
      expect(await ownerOf(directory)).not.to.equal(0);
      const status = await readFile(`/proc/${await postmasterPid(directory)}/status`, 'utf8');
      expect(status)
        .to.match(/^CapEff:\t0+$/m)
        .and.not.to.match(/^Uid:\t0/m);
      await stop();
    }));

  it('runs without the rights of root in a directory that only root can enter', () =>
    inTemporaryDirectory(async (directory) => {
      const { stop } = await startEmbeddedPostgres({ dataDir: join(directory, 'data') });
      expect(await ownerOf(join(directory, 'data'))).to.equal(0);
      const status = await readFile(`/proc/${await postmasterPid(join(directory, 'data'))}/status`, 'utf8');
      expect(status).to.match(/^CapEff:\t0+$/m);
      await stop();
      expect((await stat(directory)).mode & 0o777).to.equal(0o700);
    }));

  it('keeps its data when its user must change', () =>
    inTemporaryDirectory(async (directory) => {
      await chmod(directory, 0o755);
      const dataDir = join(directory, 'data');
      const first = await startEmbeddedPostgres({ dataDir });
      await query(first.url, 'CREATE TABLE kept AS SELECT 1 AS value');
      await first.stop();
      expect(await ownerOf(dataDir)).not.to.equal(0);

      await chmod(directory, 0o700);
      const second = await startEmbeddedPostgres({ dataDir });
      expect(await query(second.url, 'SELECT value FROM kept')).to.deep.equal([1]);
      await second.stop();
      expect(await ownerOf(dataDir)).to.equal(0);

      await chmod(directory, 0o755);
      const third = Owner.spawn(dataDir, await withoutNamespaces(directory));
      expect(await query(await third.line(), 'SELECT value FROM kept')).to.deep.equal([1]);
      await third.end();
      expect(await ownerOf(dataDir)).not.to.equal(0);
    }));

  it('reports what to do when no user can run it', () =>
    inTemporaryDirectory(async (directory) => {
      const complaint = await rejection(Owner.spawn(directory, await withoutNamespaces(directory)).line());
      expect(complaint).to.include('as nobody: ').and.include('as root in a user namespace: ');
      expect(complaint).to.include('Choose a DATA_DIR and a checkout that other users can enter, or do not run as root');
    }));

  it('runs as the owner of the parent directory', () =>
    inTemporaryDirectory(async (directory) => {
      const daemon = 1;
      await chown(directory, daemon, daemon);
      const { stop } = await startEmbeddedPostgres({ dataDir: join(directory, 'data') });
      expect(await ownerOf(join(directory, 'data'))).to.equal(daemon);
      await stop();
    }));
});

describe('Embedded PostgreSQL started by another user', () => {
  before(skipUnlessUsersCanChange);

  it('needs only a directory that this user owns', () =>
    inTemporaryDirectory(async (directory) => {
      await chown(directory, ordinary, ordinary);
      const owner = Owner.spawn(directory, { uid: ordinary, gid: ordinary });
      expect(await query(await owner.line(), 'SELECT 1 AS value')).to.deep.equal([1]);
      expect(await ownerOf(directory)).to.equal(ordinary);
      await owner.end();
    }));

  it('reports the owner of a directory that it cannot use', () =>
    inTemporaryDirectory(async (directory) => {
      await chmod(directory, 0o777);
      await (await startEmbeddedPostgres({ dataDir: directory })).stop();
      const complaint = await rejection(Owner.spawn(directory, { uid: ordinary, gid: ordinary }).line());
      expect(complaint).to.match(/belongs to user \d+\. Run as that user/);
    }));
});
