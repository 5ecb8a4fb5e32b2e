import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect } from 'chai';
import { repository } from '../../src/index.js';

const program = `(await import('./scripts/shared/shop-settings.mjs')).forgetShopSettings();
  console.log(JSON.stringify(process.env));`;

const environmentAfter = async (env: NodeJS.ProcessEnv): Promise<unknown> => {
  const args = ['--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: repository, env });
  return JSON.parse(stdout);
};

describe('The environment of the tests', () => {
  it("has neither the shop's settings nor those that its libraries read", async () => {
    const shell = { PORT: '1', PGHOST: 'db', PGCONNECT_TIMEOUT: '1', OTEL_SERVICE_NAME: 'mine', DEBUG: '*', FORCE_COLOR: '1' };
    expect(await environmentAfter(shell)).not.to.have.any.keys(Object.keys(shell));
  });

  it("keeps the machine's language and time zone", async () => {
    const shell = { LC_ALL: 'de_DE.UTF-8', LANGUAGE: 'sv', TZ: 'Pacific/Chatham' };
    expect(await environmentAfter(shell)).to.include(shell);
  });

  it('keeps a proxy for downloads, but not for the servers of this machine', async () => {
    const proxy = { http_proxy: 'http://proxy.example' };
    const after = await environmentAfter({ ...proxy, NO_PROXY: '.example.org' });
    expect(after).to.include({ ...proxy, no_proxy: '.example.org,localhost,127.0.0.1' });
    expect(await environmentAfter({ ...proxy, no_proxy: '*' })).to.include({ no_proxy: '*' });
  });
});
