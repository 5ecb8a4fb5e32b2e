import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import sinon from 'sinon';
import { temporaryDirectory } from '../../src/index.js';
import { installDocker, withoutNewServices } from '../../src/programs/install-docker.js';

describe('An install on the system', () => {
  let root: string;

  beforeEach(async () => {
    root = await temporaryDirectory('ordermill-system-');
    mkdirSync(join(root, 'usr/sbin'), { recursive: true });
  });
  afterEach(() => {
    sinon.restore();
    rmSync(root, { recursive: true });
  });

  const enable = (link: string): void => {
    mkdirSync(dirname(join(root, link)), { recursive: true });
    symlinkSync('unit', join(root, link));
  };

  it('starts no service, and leaves only the earlier ones enabled, even if it fails', async () => {
    const policy = join(root, 'usr/sbin/policy-rc.d');
    const wanted = 'etc/systemd/system/multi-user.target.wants';
    enable(`${wanted}/ssh.service`);
    const installing = withoutNewServices(root, () => {
      expect(existsSync(policy)).to.equal(true);
      enable(`${wanted}/docker.service`);
      enable('etc/rc2.d/S01docker');
      return Promise.reject(new Error('the disk is full'));
    });
    expect(await installing.catch(String)).to.contain('the disk is full');
    expect(readdirSync(join(root, wanted))).to.deep.equal(['ssh.service']);
    expect(readdirSync(join(root, 'etc/rc2.d'))).to.deep.equal([]);
    expect(existsSync(policy)).to.equal(false);
  });

  it('is refused unless it was asked for', async () => {
    sinon.stub(process, 'env').value({ PATH: root });
    expect(await installDocker().catch(String)).to.contain('TEST_INSTALL_DOCKER=true');
  });

  it('is refused with NO_SYSTEM_INSTALLS, even in CI', async () => {
    sinon.stub(process, 'env').value({ PATH: root, CI: 'true', NO_SYSTEM_INSTALLS: 'true' });
    expect(await installDocker().catch(String)).to.contain('NO_SYSTEM_INSTALLS forbids');
  });
});
